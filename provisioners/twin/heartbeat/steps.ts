import { dirname } from 'node:path/posix';
import { wordsOf } from '../../../lab/own-cluster/formats/heartbeat.ts';
import { kindOf, resourcesOf } from '../../../lab/own-cluster/resources.ts';
import { optionOf, valueOf, sourcesOf, type Option } from '../../../lab/own-cluster/source.ts';
import type { PlanStep } from '../../../lab/stack/plans/plan.ts';
import type { Secrets, Settings } from '../../../lab/stack.ts';
import { guestProgram } from '../../../lab/util/guest-program.ts';
import { shellQuote } from '../../../lab/util/shell-quote.ts';
import { file, run } from '../../parts/guest/steps.ts';
import { serialPort } from '../../parts/heartbeat/heartbeat-media.ts';
import {
  authKeysStep,
  startClusterSteps,
  startHeartbeatStep,
} from '../../parts/heartbeat/heartbeat-steps.ts';
import { dopdSteps } from '../../parts/heartbeat/safeguards.ts';
import { nfsResourceScript } from '../../parts/nfs/nfs-server.ts';
import { fenceAgentSteps } from '../../parts/pacemaker/fencing.ts';
import { correctsAgents } from '../corrections.ts';
import { NoTwinError } from '../input.ts';
import type { Layout } from '../layout.ts';
import { unitOf, reportIfReplaced, runsUnchanged } from '../own-scripts.ts';
import { heartbeatScripts } from '../real-agents.ts';
import type { Server } from '../servers.ts';
import { changedTunables, tunedText } from '../tuned-files.ts';

const program = (name: string, values?: Record<string, string>): string =>
  guestProgram(new URL(name, import.meta.url), values);

export function hasFenceDevice({ configuration }: Layout): boolean {
  return optionOf(configuration.haCf, 'stonith', 'stonith_host') !== undefined;
}

export function heartbeatSteps(layout: Layout, settings: Settings, secrets: Secrets): PlanStep[] {
  const { servers, nodes } = layout;
  const { haCf } = layout.configuration;
  const plugins = servers.map(({ node }, n) =>
    file(
      [node],
      '/usr/lib/stonith/plugins/external/lab',
      program('stonith-plugin.sh', { peer: servers[n === 0 ? 1 : 0].host.toLowerCase() }),
      { mode: 0o755 },
    ),
  );
  return [
    ...servers.flatMap((server) => [
      file([server.node], '/etc/ha.d/ha.cf', haCfOf(layout, server, settings)),
      file(
        [server.node],
        '/etc/ha.d/haresources',
        `${sourcesOf(server.configuration, 'haresources')[0]?.text.trimEnd() ?? ''}\n`,
      ),
    ]),
    authKeysStep(nodes, secrets),
    run(nodes, 'Provide the paths that other systems have', [
      'mkdir -p /usr/lib64/heartbeat',
      'for folder in lib lib64; do for name in ipfail dopd drbd-peer-outdater; do ln -sf /usr/libexec/heartbeat/$name /usr/$folder/heartbeat/; done; done',
      ...wordsOf(haCf, 'logfile', 'debugfile').map(({ value }) => `mkdir -p ${shellQuote(dirname(value))}`),
      ...wordsOf(haCf, 'watchdog').map(
        () => 'modprobe softdog; echo "modprobe softdog" >>/usr/local/lib/lab/disks.sh',
      ),
    ]),
    ...dopdSteps(nodes, {
      'heartbeat.dopd': wordsOf(haCf, 'respawn').some(({ value }) => value.endsWith('/dopd')),
    }),
    ...(hasFenceDevice(layout) ? [...fenceAgentSteps(nodes), ...plugins] : []),
    ...scriptSteps(layout, settings),
    ...(correctsAgents(settings) ? startClusterSteps(nodes) : [startHeartbeatStep(nodes)]),
  ];
}

/** Returns the ha.cf of a server: the user's file, with the few changes that a twin needs. */
function haCfOf(layout: Layout, server: Server, settings: Settings): string {
  const { servers, networks, addCaveat, mainFile } = layout;
  const { configuration } = server;
  const { haCf = [] } = configuration;
  const other = server === servers[0] ? 1 : 0;
  const [source] = sourcesOf(configuration, 'ha.cf');
  const lines =
    source === undefined
      ? [`bcast ${networks.all[0].nic}`]
      : tunedText(source, configuration, settings).trimEnd().split('\n');
  if (source === undefined) addCaveat(mainFile, 'There is no ha.cf; heartbeat uses its defaults.');
  const replace = ({ at }: Option, line: string, why: string): void => {
    lines[at.line - 1] = line;
    addCaveat(at, why);
  };
  for (const option of haCf) {
    const { name, value } = option;
    const [first = '', second = ''] = value.split(' ');
    const peer = networks.all.find(({ nic }) => nic === first)?.addresses[other] ?? '';
    if (name === 'ucast' && !haCf.some((each) => each.name === name && each.value === `${first} ${peer}`))
      replace(
        option,
        `ucast ${first} ${peer}`,
        `On ${server.node}, this line is changed to point to the peer: ${peer}.`,
      );
    if (name === 'serial' && value !== serialPort)
      replace(option, `serial ${serialPort}`, `The serial line is ${serialPort}.`);
    if (name === 'watchdog') addCaveat(option.at, "The watchdog is the kernel's softdog.");
    if (name === 'respawn' && !/\/(?:ipfail|dopd)$/.test(second))
      replace(option, '', `The twin does not run ${second}.`);
    if (name === 'logfacility' && value === 'none') replace(option, '', 'heartbeat also logs to syslog.');
    if (name.startsWith('stonith')) replace(option, '', "The lab's power switch is the fence device.");
  }
  const namesThisServer = (value: string): boolean =>
    ['*', server.host.toLowerCase()].includes(value.toLowerCase().replace(/ .*/, ''));
  if (
    haCf.some(({ name, value }) => name === 'stonith' || (name === 'stonith_host' && namesThisServer(value)))
  )
    lines.push(`stonith_host * external/lab ${servers[other].node}`);
  if (optionOf(haCf, 'node') === undefined) lines.push(...servers.map(({ host }) => `node ${host}`));
  if ((valueOf(haCf, 'logfacility') ?? 'none') === 'none') {
    lines.push('logfacility local0');
    addCaveat(optionOf(haCf, 'logfacility', 'logfile')?.at ?? mainFile, 'heartbeat also logs to syslog.');
  }
  const failback = optionOf(haCf, 'auto_failback');
  const changed = changedTunables(configuration, settings);
  const isLegacy = (failback?.value ?? 'legacy') === 'legacy' && settings['autoFailback'] === true;
  if (isLegacy && !changed.some(({ setting }) => setting.name === 'autoFailback')) {
    lines[failback === undefined ? lines.length : failback.at.line - 1] = 'auto_failback on';
    addCaveat(
      failback?.at ?? mainFile,
      'auto_failback is on instead of legacy, because heartbeat ignores hb_standby in legacy mode.',
    );
  }
  // Append changed settings that have no line in the user's ha.cf. Names with a dot belong to other files.
  for (const { setting, written, text } of changed)
    if (written.length === 0 && !setting.name.includes('.'))
      lines.push(`${setting.name.replace('autoFailback', 'auto_failback')} ${text}`);
  return `${lines.join('\n')}\n`;
}

function scriptSteps(layout: Layout, settings: Settings): PlanStep[] {
  return resourcesOf(layout.configuration).flatMap((resource) => {
    const { type } = resource;
    const unit = unitOf(layout, resource);
    const hasScript = heartbeatScripts.includes(type) || runsUnchanged(layout, resource);
    if (!hasScript && unit === undefined && kindOf(resource) !== 'other')
      throw new NoTwinError(
        resource.at,
        `twins have no script ${type} for heartbeat`,
        'add yours to the files as etc/ha.d/resource.d/<name>, and list the resource in twin.keep in lab.yaml',
      );
    const script = (text: string): PlanStep =>
      file(layout.nodes, `/etc/ha.d/resource.d/${type}`, text, { mode: 0o755 });
    const hasInitScript = ['nfs-kernel-server', 'apache2', 'nginx', 'mariadb', 'tgt'].includes(type);
    if ((hasInitScript && !correctsAgents(settings)) || !reportIfReplaced(layout, resource)) return [];
    if (unit === undefined) return script(program('idle-resource.sh'));
    return script(kindOf(resource) === 'nfs' ? nfsResourceScript() : program('unit-resource.sh', { unit }));
  });
}
