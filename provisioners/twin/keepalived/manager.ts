import { kindOf, resourcesOf, type ResourceKind } from '../../../lab/own-cluster/resources.ts';
import {
  isOn,
  optionOf,
  placeText,
  valueOf,
  type Option,
  type Source,
} from '../../../lab/own-cluster/source.ts';
import type { Hopeless, PlanStep } from '../../../lab/stack/plans/plan.ts';
import type { EventKind } from '../../../lab/results/event-kinds.ts';
import { syslogLine } from '../../../lab/results/log-lines.ts';
import type { Ending } from '../../../lab/results/phases.ts';
import type { MonitorEvent, Settings } from '../../../lab/stack.ts';
import type { OperatorCommand } from '../../../lab/stack/fault-targets.ts';
import { phase } from '../../../lab/stack/phase-marker.ts';
import { termsOf } from '../../model/budget.ts';
import type { Manager, Timer } from '../../model/cluster-model.ts';
import { commandOn } from '../../model/fault-targets.ts';
import { drbdSilenceMs } from '../../parts/cluster/drbd.ts';
import { condition } from '../../parts/guest/conditions.ts';
import { file, run, wait } from '../../parts/guest/steps.ts';
import { startUnit } from '../boot-script.ts';
import { keepsNoData } from '../helpers.ts';
import { NoTwinError, plainWord } from '../input.ts';
import { foldersOf, type Layout } from '../layout.ts';
import { clusterLog, type ManagerDesign } from '../manager.ts';
import { vrrpOwner } from '../network-hints.ts';
import { staysAsItIs, unitOf } from '../own-scripts.ts';
import type { Server } from '../servers.ts';
import { tunedText } from '../tuned-files.ts';
import { weightedChecks } from '../../../lab/own-cluster/formats/keepalived.ts';
import { joinKeepalived } from '../../../lab/own-cluster/formats/keepalived-includes.ts';

/** keepalived does not log what its scripts do, so the kernel and the network show it. */
const endings: Partial<Record<ResourceKind, Ending[]>> = {
  address: [['address-added']],
  drbd: [['promoted']],
  filesystem: [['mounted']],
};

/** By how much the priority of the second server is lower, if the files have only that of the first. */
const backupGap = 10;

export function keepalivedManager(layout: Layout): ManagerDesign {
  const preferred = masterOf(layout);
  return {
    title: 'keepalived',
    preferred,
    validate: (settings) =>
      Number(settings['advert_int'] ?? 1) > 0 ? [] : ['advert_int must be a number of seconds'],
    section: (settings, _secrets, serves) => ({
      title: 'keepalived',
      steps: [
        ...keepalivedSteps(layout, settings),
        run([preferred.node], 'Start keepalived', [startUnit('keepalived.service')]),
        wait([preferred.node], 'the service to run', `${serves} || { tail ${clusterLog}; false; }`, {
          hopeless: givenUp(layout, preferred.node),
        }),
        run(layout.nodes, 'Start it on the other server', [startUnit('keepalived.service')]),
      ],
    }),
    started: (resource) => endings[kindOf(resource)] ?? [['connection-accepted'], ['service-holder']],
    model: (settings) => modelOf(layout, settings),
  };
}

/** Returns the server with the higher priority. If only one file was given, that is the server to which it belongs. */
function masterOf({ servers, configuration }: Layout): Server {
  if (hasOneFile(servers)) return servers[vrrpOwner(configuration)] ?? servers[0];
  return servers[priorityOf(servers[1]) > priorityOf(servers[0]) ? 1 : 0];
}

function priorityOf({ configuration: { keepalived } }: Server): number {
  return Number(valueOf(keepalived?.instances[0]?.options, 'priority') ?? 100);
}

/** A check for what only the master has fails on a server that returns. Its weight can cost that server its lead. */
function returnsWithLead(layout: Layout): boolean {
  const master = masterOf(layout);
  const { keepalived } = master.configuration;
  const started = resourcesOf(layout.configuration).filter((each) => kindOf(each) !== 'address');
  const ofMaster = [
    ...foldersOf(layout),
    ...started.map((each) => (kindOf(each) === 'drbd' ? 'Primary' : each.type)),
  ];
  const lost = weightedChecks(keepalived, keepalived?.instances[0]?.options)
    .filter(({ text }) => ofMaster.some((word) => text.includes(word)))
    .map(({ weight }) => Math.abs(weight));
  const lead = hasOneFile(layout.servers)
    ? backupGap
    : Math.abs(priorityOf(layout.servers[0]) - priorityOf(layout.servers[1]));
  return lost.length === 0 || lead > lost.reduce((a, b) => a + b);
}

function hasOneFile([one, other]: Layout['servers']): boolean {
  return one.configuration.keepalived?.source.file === other.configuration.keepalived?.source.file;
}

function keepalivedSteps(layout: Layout, settings: Settings): PlanStep[] {
  const { servers, nodes, start, standIn } = layout;
  const hasDrbd = layout.storage.resources.length > 0;
  if (hasDrbd) standIn(start, 'DRBD comes up as a secondary at boot, without waiting for its peer.');
  return [
    ...servers.flatMap((server) => [
      file([server.node], '/etc/keepalived/keepalived.conf', confOf(layout, server, settings)),
      ...(server.configuration.keepalived?.scripts ?? []).flatMap(({ text: path, at, source }) => {
        if (replacedChecks(layout, server).some((each) => each.at === at)) return [];
        if (source === undefined)
          throw new NoTwinError(at, `the script ${path} is missing`, 'add it to the files');
        return file([server.node], plainWord(path, 'the script', at), source.text, {
          mode: 0o755,
          secret: true,
        });
      }),
    ]),
    ...unitSteps(layout),
    run(nodes, `Start ${hasDrbd ? 'DRBD and ' : ''}keepalived at every boot`, [
      ...(hasDrbd ? ["echo 'drbdadm up all' >>/usr/local/lib/lab/disks.sh"] : []),
      ...(layout.configuration.sources.some(({ kind }) => kind === 'fstab') ? layout.storage.mounts : []).map(
        ({ device, directory, type }) => `echo '${device} ${directory} ${type} noauto 0 0' >>/etc/fstab`,
      ),
      'systemctl enable keepalived.service',
    ]),
  ];
}

/** The checks of a service that the twin does not run would always fail. They ask for the lab's server instead. */
function replacedChecks({ configuration, offer }: Layout, server: Server): Option[] {
  if (offer.use !== 'records' || !keepsNoData(configuration)) return [];
  return (server.configuration.keepalived?.checks ?? []).flatMap(
    ({ options }) => optionOf(options, 'script') ?? [],
  );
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
  const checks = replacedChecks(layout, server);
  for (const { at } of checks)
    layout.standIn(at, `This check asks for the lab's server instead (${placeText(at)}).`);
  const lines = joinKeepalived(tuned(source), copied.map(tuned)).map((line) =>
    checks.some(({ at }) => placeText(at) === placeText(line.at))
      ? line.text.replace(/\bscript\s+(?:"[^"]*"|[^{}\n]*)/, `script "/usr/bin/pgrep -f [r]ecord-server" `)
      : line.text,
  );
  const text = `${lines.join('\n').trimEnd()}\n`;
  if (!hasOneFile(layout.servers) || server === masterOf(layout)) return text;
  layout.standIn(
    layout.start,
    `${server.node} gets the same keepalived.conf, as BACKUP with a lower priority.`,
  );
  const options = configuration.keepalived?.instances[0]?.options;
  const [own, peer] = ['unicast_src_ip', 'unicast_peer'].map((name) => valueOf(options, name));
  const master = layout.servers.indexOf(masterOf(layout));
  const mastersAddress = own ?? layout.networks.heartbeat[0]?.addresses[master];
  const withPriority =
    valueOf(options, 'priority') === undefined
      ? text.replace(/^[ \t]*vrrp_instance\s+\S+\s*\{/m, '$&\n    priority 100')
      : text;
  return withPriority
    .replace(/(\bstate[ \t]+)MASTER/g, '$1BACKUP')
    .replace(/(?<=\bpriority[ \t]+)\d+/g, (priority) => String(Math.max(1, Number(priority) - backupGap)))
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

/** keepalived runs its scripts once when it becomes master. Units and programs that they have started may still be on their way. */
export function givenUp(layout: Layout, node: string): Hopeless {
  const command = [
    `[ -n "$(ip -o address show to ${layout.networks.service})" ]`,
    '! ps -e -o unit=,comm= | grep -v " keepalived$" | grep -q "^keepalived.service"',
    '[ -z "$(systemctl list-jobs --no-legend; systemctl list-units --no-legend --state=activating)" ]',
    `{ ${['systemctl is-failed -q "*.service"', ...foldersOf(layout).map((folder) => `! grep -q ' ${folder} ' /proc/mounts`)].join(' || ')}; }`,
  ].join(' && ');
  return async ({ sameForMs, ask }) =>
    sameForMs >= 20_000 && (await ask(command)) !== undefined
      ? {
          reason: `${node} is the master, but the scripts of keepalived have ended without starting the service`,
        }
      : undefined;
}

function modelOf(layout: Layout, settings: Settings): Manager {
  const options = masterOf(layout).configuration.keepalived?.instances[0]?.options;
  const interval = Number(settings['advert_int'] ?? 1);
  // RFC 5798, 6.1: three intervals, and a skew of less than one more.
  const most = 4 * interval;
  const advertisements: Timer = {
    name: 'advertisements',
    phase: 'detect',
    leastSeconds: 2 * interval,
    likelySeconds: 3 * interval,
    mostSeconds: most,
    from: `advert_int=${interval}: the standby takes over after three missing advertisements, and a skew by its priority`,
  };
  const replication = {
    name: 'replication',
    seconds: drbdSilenceMs / 1000,
    from: 'DRBD refuses the promotion until it has given up its peer',
    phases: ['promote'],
  };
  const preemptSeconds = Number(settings['preempt_delay'] ?? valueOf(options, 'preempt_delay') ?? 0);
  const [start, stop] = ['systemctl start keepalived', 'systemctl stop keepalived'];
  const peerOf = (node: string): string => layout.nodes.find((each) => each !== node) ?? node;
  const revive = (node: string): OperatorCommand =>
    commandOn(node, `${node} is a part of the cluster again`, start);
  return {
    packages: ['keepalived'],
    logs: [clusterLog],
    parse: parseKeepalivedLine,
    files: [clusterLog, '/etc/keepalived/keepalived.conf'],
    status: (server) => ({
      commands: { cluster: 'systemctl is-active keepalived' },
      read: (output) => [
        condition(
          `${server} runs keepalived`,
          output('cluster'),
          output('cluster') !== 'active' && `keepalived does not run on ${server}`,
        ),
      ],
    }),
    networks: { heartbeat: layout.networks.heartbeat.map(({ name }) => name) },
    targets: {
      clusterService: 'keepalived',
      revive,
      daemons: [{ process: 'keepalived', service: 'keepalived' }],
      fences: false,
      bootAlone: { waitMs: 1000 * most, from: `advert_int=${interval}` },
      // VRRP has no command for a move, so keepalived is stopped for long enough.
      moves: {
        standby: (node) => commandOn(node, `${node} leaves the service to ${peerOf(node)}`, stop),
        takeover: (to, node) => ({
          ...commandOn(node, `${node} leaves the service to ${to}`, `${stop}; sleep ${2 * most}; ${start}`),
          before: revive(to),
        }),
        forget: revive,
      },
    },
    detectionMs: 1000 * most,
    heartbeatIntervalMs: 1000 * interval,
    failsBack:
      returnsWithLead(layout) &&
      (optionOf(options, 'nopreempt') === undefined
        ? !isOn(String(settings['nopreempt']))
        : valueOf(options, 'state') === 'MASTER'),
    joinSeconds: most + preemptSeconds,
    waits: {
      quietMs: 1000 * most + drbdSilenceMs,
      faultyMs: 60_000,
      startMs: 1000 * (most + preemptSeconds),
      retryMs: { resource: [], fencing: [] },
      governedBy: {},
    },
    phases: ({ cause, to }) => [
      phase(cause === 'planned' ? 'release' : 'detect', { on: to, ends: [['became-master']], settings }),
    ],
    delays: ({ cause, emulated }, starts) => [
      // A planned takeover has no timers, but the same budget.
      ...(cause === 'planned' ? termsOf([{ ...advertisements, phase: 'release' }]) : [advertisements]),
      ...(layout.storage.resources.length === 0 ? [] : [replication]),
      {
        name: 'takeover',
        seconds: emulated ? 20 : 10,
        from: 'allowance for your scripts',
        phases: [...starts],
      },
    ],
    timerSettings: ['advert_int'],
  };
}

function parseKeepalivedLine(line: string): MonitorEvent<EventKind> | undefined {
  const parsed = syslogLine(line);
  if (parsed?.tag.startsWith('Keepalived') !== true) return undefined;
  const state = /\bEntering (MASTER|BACKUP|FAULT) STATE/.exec(parsed.text)?.[1];
  const kind = state === undefined ? 'log' : state === 'MASTER' ? 'became-master' : 'became-backup';
  return { source: 'cluster', kind, text: parsed.text.trim(), guestMs: parsed.guestMs };
}
