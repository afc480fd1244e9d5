import { messageOf } from '../../lab/util/errors.ts';
import { flagSetting } from '../../lab/stack/settings.ts';
import type { Health, Settings } from '../../lab/stack.ts';
import { clientsOf } from '../../lab/machines/topology.ts';
import { condition, tried, unlessWrong } from '../parts/guest/conditions.ts';
import { serverHealth } from '../parts/cluster/server-health.ts';
import { onReplica, whileFrozen } from '../parts/cluster/replicas.ts';
import { serverNames } from '../parts/cluster/servers.ts';
import type { Reachable } from '../parts/cluster/servers.ts';
import { checkDisk, diskProblem } from '../parts/vm/vm-disk.ts';
import { bootReport } from '../parts/vm/vm-guest.ts';
import { clientsReadEachOther, httpRequest } from '../parts/web/web-clients.ts';
import { layout, web } from './layout.ts';
import { diskOnReplica, replicated } from './read-back.ts';
import { active, look, viewOf } from './server-state.ts';

/** Checks the whole cluster. */
export async function health(
  lab: Reachable,
  settings: Settings,
  { thorough, signal }: { thorough: boolean; signal?: AbortSignal },
): Promise<Health> {
  const servers = await serverHealth(lab, async (server) => viewOf(await look(lab, server, signal)), {
    preferred: layout.preferred,
    failsBack: flagSetting(settings, 'autoFailback'),
  });
  const boot = await checkedAtBoot(lab, signal);
  if (!thorough) return [...servers, boot];
  return [
    ...servers,
    boot,
    ...(await clientsReadEachOther(lab, web, signal)),
    ...(await soundOnReplicas(lab, signal ?? new AbortController().signal)),
  ];
}

/** Asks the virtual machine for the result of the file system check at its boot. */
async function checkedAtBoot(lab: Reachable, signal: AbortSignal | undefined): Promise<Health[number]> {
  const what = `${layout.vm} responds, and its file system was clean at boot`;
  const client = clientsOf(lab.topology)[0]?.name ?? '';
  try {
    const { stdout } = await lab
      .machine(client)
      .exec(httpRequest({ address: layout.service, port: layout.port }, 'GET', bootReport), {
        timeoutMs: 40_000,
        signal,
      });
    const report = Buffer.from(stdout.trim(), 'base64').toString('utf8').trim().replaceAll('\n', ', ');
    const problem = `the file system of ${layout.vm} was not clean at boot: ${report}`;
    return condition(what, report, !report.startsWith('status 0,') && problem);
  } catch (error) {
    return unlessWrong(what, `${layout.vm} does not respond`, [messageOf(error)]);
  }
}

/** Checks the file system of the virtual machine on both replicas. */
async function soundOnReplicas(lab: Reachable, signal: AbortSignal): Promise<Health> {
  const [server, ...more] = await active(lab);
  const what = `the file system of ${layout.vm} is clean on both replicas`;
  const failure = `the check of the file system of ${layout.vm} failed`;
  if (server === undefined || more.length > 0)
    return [unlessWrong(what, failure, ['none or both of the servers are active'])];
  const check = async (node: string): Promise<string[]> => {
    const problem = diskProblem(await onReplica(lab, node, replicated, checkDisk(diskOnReplica), signal));
    return problem === undefined ? [] : [`on ${node} ${problem}`];
  };
  const onBoth = async (): Promise<string[]> => (await Promise.all(serverNames(lab).map(check))).flat();
  return [await tried(what, failure, () => whileFrozen(lab, server, replicated, onBoth, signal))];
}
