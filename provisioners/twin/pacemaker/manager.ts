import { dirname } from 'node:path/posix';
import type { Cib } from '../../../lab/own-cluster/formats/cib.ts';
import { secondsOf, valueOf } from '../../../lab/own-cluster/source.ts';
import type { PlanStep } from '../../../lab/plans/plan.ts';
import type { Secrets, Settings } from '../../../lab/stack.ts';
import { phase } from '../../../lab/stack/phase-marker.ts';
import { shellQuote } from '../../../lab/util/shell-quote.ts';
import { file, run, wait } from '../../parts/guest/steps.ts';
import { fenceAgentSteps } from '../../parts/pacemaker/fencing.ts';
import { dcDeadtimeSeconds, pacemaker } from '../../parts/pacemaker/manager.ts';
import { idleCommand, membersStep, noFailedStartCommand } from '../../parts/pacemaker/pacemaker-steps.ts';
import { startUnit } from '../boot-script.ts';
import { plainWord } from '../input.ts';
import type { Layout } from '../layout.ts';
import { clusterLog, type ManagerDesign } from '../manager.ts';
import { cibOf, drbdIds, firstPlace } from './cib.ts';
import { corosyncConfOf } from './corosync.ts';
import { fenceDelays, fences } from './fence-devices.ts';
import { leasePhases, leaseTerms } from './lease-wait.ts';
import { preferenceOf, stickinessOf } from './preference.ts';

const cibFile = '/root/lab-cib.xml';

export function pacemakerManager(layout: Layout, cib: Cib): ManagerDesign {
  const { server: preferred, score } = preferenceOf(layout, cib);
  const first = [preferred.node];
  const drbd = drbdIds(layout, layout.storage.resources[0].name);
  return {
    title: 'Pacemaker',
    preferred,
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
    started: ({ id }) => [['resource-started', id]],
    model: (settings) => {
      const longest = (names: RegExp): number => Math.max(0, ...timesOf(settings, names));
      const usual = pacemaker(settings, {
        networks: layout.networks.all
          .filter(({ uses }) => uses.includes('heartbeat'))
          .map(({ name }) => name),
        log: clusterLog,
        files: [],
        drbd: drbd.primitive,
        promotable: plainWord(drbd.clone, 'the id', layout.start),
        fences: fences(settings),
        fenceDelays: (victim) => fenceDelays(layout, victim, settings),
        failsBack: score > stickinessOf(layout, settings),
        monitors: {
          intervalSeconds: longest(/\.monitor[\w-]*\.interval$/) + longest(/\.dampen$/),
          timeoutSeconds: longest(/\.monitor[\w-]*\.timeout$|^op_defaults\.timeout$/),
        },
        servers: layout.nodes,
        failureTimeouts: timesOf(settings, /\.failure-timeout$/),
        joinDelaySeconds: dcDeadtimeSeconds,
        timerSettings: 'consensus' in settings ? ['consensus'] : [],
        memberOf: (name) => layout.servers.find(({ node }) => node === name)?.member ?? name,
      });
      return {
        ...usual,
        phases: (takeover) => [
          ...(takeover.cause === 'planned' ? leasePhases(layout, takeover, settings) : []),
          ...usual.phases(takeover),
          ...(drbd.isAdded ? [phase('promote', { on: takeover.to })] : []),
        ],
        terms: (takeover, starts) => [
          ...usual.terms(takeover, [...new Set(['promote', ...starts])]),
          ...(takeover.cause === 'planned' ? leaseTerms(layout, settings) : []),
        ],
      };
    },
  };
}

/** Returns the seconds of all settings with such names. */
function timesOf(settings: Settings, names: RegExp): number[] {
  return Object.entries(settings).flatMap(([name, value]) =>
    names.test(name) ? [secondsOf(String(value)) || 0] : [],
  );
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
