import { joinKeepalived } from '../../../lab/own-cluster/formats/keepalived-includes.ts';
import { kindOf, resourcesOf } from '../../../lab/own-cluster/resources.ts';
import { valueOf, type Source } from '../../../lab/own-cluster/source.ts';
import type { PlanStep } from '../../../lab/plans/plan.ts';
import type { Settings } from '../../../lab/stack.ts';
import { file, run } from '../../parts/guest/steps.ts';
import { NoTwinError, plainWord } from '../input.ts';
import type { Layout } from '../layout.ts';
import { vrrpOwner } from '../network-hints.ts';
import { staysAsItIs, unitOf } from '../own-scripts.ts';
import type { Server } from '../servers.ts';
import { tunedText } from '../tuned-files.ts';

/** Returns the server with the higher priority. If only one file was given, that is the server to which it belongs. */
export function masterOf({ servers, configuration }: Layout): Server {
  const priority = ({ configuration: { keepalived } }: Server): number =>
    Number(valueOf(keepalived?.instances[0]?.options, 'priority') ?? 100);
  if (hasOneFile(servers)) return servers[vrrpOwner(configuration)] ?? servers[0];
  return servers[priority(servers[1]) > priority(servers[0]) ? 1 : 0];
}

function hasOneFile([one, other]: Layout['servers']): boolean {
  return one.configuration.keepalived?.source.file === other.configuration.keepalived?.source.file;
}

export function keepalivedSteps(layout: Layout, settings: Settings): PlanStep[] {
  const { servers, nodes, start, standIn } = layout;
  standIn(start, 'DRBD comes up as a secondary at boot, without waiting for its peer.');
  return [
    ...servers.flatMap((server) => [
      file([server.node], '/etc/keepalived/keepalived.conf', confOf(layout, server, settings)),
      ...(server.configuration.keepalived?.scripts ?? []).map(({ text: path, at, source }) => {
        if (source === undefined)
          throw new NoTwinError(at, `the script ${path} is missing`, 'add it to the files');
        return file([server.node], plainWord(path, 'the script', at), source.text, {
          mode: 0o755,
          secret: true,
        });
      }),
    ]),
    ...unitSteps(layout),
    run(nodes, 'Start DRBD and keepalived at every boot', [
      "echo 'drbdadm up all' >>/usr/local/lib/lab/disks.sh",
      ...(layout.configuration.sources.some(({ kind }) => kind === 'fstab') ? layout.storage.mounts : []).map(
        ({ device, directory, type }) => `echo '${device} ${directory} ${type} noauto 0 0' >>/etc/fstab`,
      ),
      'systemctl enable keepalived.service',
    ]),
  ];
}

function confOf(layout: Layout, server: Server, settings: Settings): string {
  const { configuration } = server;
  const source = configuration.keepalived?.source;
  if (source === undefined) return '';
  const tuned = (each: Source): Source => ({
    ...each,
    text: tunedText({ ...each, kind: 'keepalived' }, configuration, settings),
  });
  const copied = configuration.sources.filter(({ kind }) => kind === 'copied');
  const lines = joinKeepalived(tuned(source), copied.map(tuned)).map((line) => line.text);
  const text = `${lines.join('\n').trimEnd()}\n`;
  if (!hasOneFile(layout.servers) || server === masterOf(layout)) return text;
  layout.standIn(
    layout.start,
    `${server.node} gets the same keepalived.conf, as BACKUP with a lower priority.`,
  );
  const options = configuration.keepalived?.instances[0]?.options;
  const [own, peer] = ['unicast_src_ip', 'unicast_peer'].map((name) => valueOf(options, name));
  const master = layout.servers.indexOf(masterOf(layout));
  const mastersAddress =
    own ?? layout.networks.all.find(({ uses }) => uses.includes('heartbeat'))?.addresses[master];
  return text
    .replace(/(\bstate[ \t]+)MASTER/g, '$1BACKUP')
    .replace(/(?<=\bpriority[ \t]+)\d+/g, (priority) => String(Math.max(1, Number(priority) - 10)))
    .replace(
      /\b\d+(?:\.\d+){3}\b/g,
      (address) => (address === own ? peer : address === peer ? mastersAddress : undefined) ?? address,
    );
}

/** Provides the units that the user's scripts start. */
function unitSteps(layout: Layout): PlanStep[] {
  return resourcesOf(layout.configuration).flatMap((resource) => {
    const { type, at } = resource;
    const unit = unitOf(layout, resource);
    if (
      staysAsItIs(layout, resource) ||
      unit === type ||
      (unit === undefined && kindOf(resource) !== 'other')
    )
      return [];
    layout.standIn(
      at,
      unit === undefined
        ? `${type} does nothing, because the twin does not have it.`
        : `${type} starts and stops ${unit}.service.`,
    );
    const commands =
      unit === undefined
        ? 'ExecStart=/bin/true'
        : `ExecStart=/bin/systemctl start ${unit}\nExecStop=/bin/systemctl stop ${unit}`;
    const path = `/etc/systemd/system/${plainWord(type, 'the unit', at)}.service`;
    return [file(layout.nodes, path, `[Service]\nType=oneshot\nRemainAfterExit=yes\n${commands}\n`)];
  });
}
