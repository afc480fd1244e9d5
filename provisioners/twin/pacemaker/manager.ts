import { dirname } from 'node:path/posix';
import type { Cib } from '../../../lab/own-cluster/formats/cib.ts';
import { valueOf } from '../../../lab/own-cluster/source.ts';
import type { PlanStep } from '../../../lab/plans/plan.ts';
import type { PhaseMarker, Secrets, Settings, Takeover } from '../../../lab/stack.ts';
import { phase } from '../../../lab/stack/phase-marker.ts';
import { numberSetting } from '../../../lab/stack/settings.ts';
import { shellQuote } from '../../../lab/util/shell-quote.ts';
import { soonerDead } from '../../parts/cluster/advice.ts';
import { file, run, wait } from '../../parts/guest/steps.ts';
import { clusterServiceAnatomy, pacemakerBootAlone, pacemakerMoves } from '../../parts/heartbeat/anatomy.ts';
import { tokenRetransmitMs } from '../../parts/pacemaker/corosync.ts';
import { fenceAgentSteps } from '../../parts/pacemaker/fencing.ts';
import { parsePacemakerLine } from '../../parts/pacemaker/pacemaker-log.ts';
import { parseStatus, statusCommand } from '../../parts/pacemaker/pacemaker-status.ts';
import { idleCommand, membersStep, noFailedStartCommand } from '../../parts/pacemaker/pacemaker-steps.ts';
import { awayTerms, detectionMs, takeoverTimers } from '../../parts/pacemaker/pacemaker-takeover.ts';
import { startUnit } from '../boot-script.ts';
import { plainWord } from '../input.ts';
import type { Layout } from '../layout.ts';
import type { Manager } from '../manager.ts';
import { cibOf, drbdIds, firstPlace } from './cib.ts';
import { corosyncConfOf } from './corosync.ts';
import { fenceDelays, fences } from './fence-devices.ts';
import { leasePhases, leaseTerms } from './lease-wait.ts';
import { preferenceOf, stickinessOf } from './preference.ts';

const cibFile = '/root/lab-cib.xml';

export function pacemakerManager(layout: Layout, cib: Cib): Manager {
  const { server: preferred, score } = preferenceOf(layout, cib);
  const first = [preferred.node];
  const drbd = drbdIds(layout, layout.storage.resources[0].name);
  const delays = ({ cause, from }: Takeover, settings: Settings) =>
    cause === 'node-lost' && fences(settings) ? fenceDelays(layout, from, settings) : [];
  return {
    title: 'Pacemaker',
    preferred,
    detectionMs,
    heartbeatIntervalMs: (settings) => tokenRetransmitMs(numberSetting(settings, 'token')),
    failsBack: (settings) => score > stickinessOf(layout, settings),
    validate: () => [],
    section: (settings, secrets, serves) => ({
      title: 'Pacemaker',
      steps: [
        ...corosyncSteps(layout, settings, secrets),
        file(first, cibFile, cibOf(layout, cib, preferred, settings)),
        run(first, 'Load the configuration', [
          `cibadmin --replace --scope configuration --xml-file ${cibFile}`,
        ]),
        wait(first, 'the service to run', `${serves} || { sleep 2; crm_mon -1r; ss -ltn; false; }`, {
          timeoutMs: 180_000,
        }),
        wait(first, 'Pacemaker to be idle', idleCommand),
        run(first, 'Check that every resource could start', [noFailedStartCommand]),
        run(first, 'Remove the constraint that chose the first server', [
          `cibadmin --delete --xml-text '<rsc_location id="${firstPlace}"/>'`,
        ]),
        wait(first, 'Pacemaker to be idle', idleCommand),
      ],
    }),
    anatomy: (settings) => ({
      ...clusterServiceAnatomy('pacemaker'),
      daemons: ['corosync', 'pacemakerd'].map((process) => ({ process, service: 'pacemaker' })),
      fences: fences(settings),
      bootAlone: pacemakerBootAlone,
      moves: pacemakerMoves(
        plainWord(drbd.clone, 'the id', layout.start),
        (name) => layout.servers.find(({ node }) => node === name)?.member ?? name,
      ),
    }),
    parse: parsePacemakerLine,
    statusCommand: () => statusCommand,
    problems: (text) => {
      const status = parseStatus(text);
      if (status === undefined) return ['Pacemaker does not respond'];
      const absent = layout.servers.filter(({ member }) => !status.online.includes(member));
      return [
        ...(status.quorate ? [] : ['no quorum']),
        ...absent.map(({ node }) => `${node} is not online`),
        ...status.ill,
      ];
    },
    begins: (takeover, settings) => {
      const { from, to: on } = takeover;
      const ends = [['resource-starting', drbd.primitive]] as const;
      const promote = drbd.isAdded ? [phase('promote', { on })] : [];
      if (takeover.cause === 'planned')
        return [...leasePhases(layout, takeover, settings), phase('release', { on, ends }), ...promote];
      return [
        phase('detect', { on, about: from, settings, shorten: soonerDead(settings) }),
        ...(fences(settings)
          ? [
              phase('fence', {
                on,
                about: from,
                ...governedByDelay(delays(takeover, settings)[0]?.setting, settings),
              }),
            ]
          : []),
        phase('decide', { on, ends }),
        ...promote,
      ];
    },
    started: ({ id }) => [['resource-started', id]],
    awayTerms: (takeover, settings, starts) => [
      ...awayTerms(takeover, settings, { fences: fences(settings), starts }),
      ...delays(takeover, settings).map(({ setting, seconds }) => ({
        name: 'fencing delay',
        seconds,
        from: setting,
        phases: ['fence'],
      })),
      ...(takeover.cause === 'planned' ? leaseTerms(layout, settings) : []),
    ],
    timing: (takeover, settings, clients) => ({
      timers: takeoverTimers(takeover, settings, { fences: fences(settings), starts: [] }),
      clients,
      settings: ['token', 'consensus'],
    }),
  };
}

function governedByDelay(
  setting: string | undefined,
  settings: Settings,
): Pick<PhaseMarker, 'governedBy' | 'shorten'> {
  if (setting === undefined) return {};
  return {
    governedBy: `${setting}=${String(settings[setting] ?? '')}`,
    shorten: [
      {
        change: `a smaller ${setting}: the standby takes over sooner`,
        risk: 'if the servers lose each other, the standby may be faster, and the service moves without need',
        source: 'pacemaker-fenced(7)',
      },
    ],
  };
}

function corosyncSteps(layout: Layout, settings: Settings, secrets: Secrets): PlanStep[] {
  const { nodes, servers, configuration } = layout;
  const options = configuration.corosync?.options;
  return [
    ...fenceAgentSteps(nodes),
    ...servers.map((server) =>
      file([server.node], '/etc/corosync/corosync.conf', corosyncConfOf(layout, server, settings)),
    ),
    // A key has at least 128 bytes.
    file(
      nodes,
      valueOf(options, 'totem.keyfile') ?? '/etc/corosync/authkey',
      (secrets['authkeys'] ?? '').repeat(8),
      { mode: 0o400, secret: true },
    ),
    run(nodes, 'Start Pacemaker, now and at every boot', [
      'drbdadm down all',
      `mkdir -p ${shellQuote(dirname(valueOf(options, 'logging.logfile') ?? '/var/log/corosync/log'))}`,
      'systemctl enable pacemaker.service',
      startUnit('pacemaker.service'),
    ]),
    membersStep(nodes),
  ];
}
