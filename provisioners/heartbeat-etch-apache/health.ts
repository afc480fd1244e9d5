import { flagSetting, textSetting } from '../../lab/stack/settings.ts';
import type { Health, Settings } from '../../lab/stack.ts';
import { tried } from '../parts/guest/conditions.ts';
import { serverHealth } from '../parts/cluster/server-health.ts';
import type { Reachable } from '../parts/cluster/servers.ts';
import { clientsReadEachOther } from '../parts/web/web-clients.ts';
import { layout, links, web } from './layout.ts';
import { active, look, viewOf } from './server-state.ts';

/** Checks the whole cluster. */
export async function health(
  lab: Reachable,
  settings: Settings,
  { thorough, signal }: { thorough: boolean; signal?: AbortSignal },
): Promise<Health> {
  const media = links(textSetting(settings, 'heartbeat.media'));
  const servers = await serverHealth(lab, async (server) => viewOf(await look(lab, server, media, signal)), {
    preferred: layout.preferred,
    failsBack: flagSetting(settings, 'autoFailback'),
  });
  if (!thorough) return servers;
  return [...servers, ...(await clientsReadEachOther(lab, web, signal)), await alertArrived(lab, signal)];
}

/** Checks that the last mail about a takeover names the active server. heartbeat also sends mails when it stops; they do not count. */
async function alertArrived(lab: Reachable, signal: AbortSignal | undefined): Promise<Health[number]> {
  const { mailHost, mailUser, mailbox } = layout;
  const alert = 'the alert about the last takeover';
  const to = `${mailUser}@${mailHost}`;
  return await tried(`${to} received ${alert}`, `${to} did not receive ${alert}`, async () => {
    const [server = 'no server'] = await active(lab);
    const { stdout } = await lab
      .machine(mailHost)
      .exec(`[ ! -r ${mailbox} ] || grep -a '^Subject: .* Takeover in progress at ' ${mailbox} | tail -n 1`, {
        timeoutMs: 30_000,
        signal,
      });
    const last = stdout.trim();
    return / Takeover in progress at .* on (\S+)$/.exec(last)?.[1] === server
      ? []
      : [`${server} is active, but the last alert is ${last === '' ? 'missing' : JSON.stringify(last)}`];
  });
}
