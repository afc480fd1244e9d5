import type { FaultTargets, Daemon } from '../lab/stack/fault-targets.ts';
import { InfrastructureError } from '../lab/util/errors.ts';
import { killDaemon } from '../lab/faults/kill-daemon.ts';
import type { Scenario, WindowRequest } from '../lab/scenario.ts';
import { skippedWhere } from './parts/skip-reasons.ts';
import { writersRecover } from './parts/recovery.ts';
import { usualScenario } from './parts/usual-checks.ts';

/** One scenario per daemon and signal. */
interface DaemonFailure {
  name: string;
  process: string;
  signal?: 'KILL' | 'STOP';
  /** `node-lost`: the peer declares the node dead. `none`: the service should stay. */
  cause: Extract<WindowRequest['cause'], 'node-lost' | 'none'>;
  title: string;
  question: string;
}

/** Time allowed for the repair to restart the service. An NFS server took 6 s on an emulated machine. */
const restartMs = 10_000;

const daemonFailures: readonly DaemonFailure[] = [
  {
    name: 'kill-heartbeat',
    process: 'heartbeat',
    cause: 'node-lost',
    title: 'Heartbeat on the active server is killed; the services it managed keep running',
    question: 'What happens to a service whose cluster manager dies without releasing it?',
  },
  {
    name: 'hang-heartbeat',
    process: 'heartbeat',
    signal: 'STOP',
    cause: 'node-lost',
    title: 'Heartbeat on the active server hangs (SIGSTOP), and resumes after the time for a takeover',
    question: 'What happens to a service whose cluster manager hangs, then resumes?',
  },
  {
    name: 'kill-corosync',
    process: 'corosync',
    cause: 'node-lost',
    title: 'Corosync on the active server is killed; the services that Pacemaker manages keep running',
    question: 'What happens to a service whose server leaves the membership without warning?',
  },
  {
    name: 'hang-corosync',
    process: 'corosync',
    signal: 'STOP',
    cause: 'node-lost',
    title: 'Corosync on the active server hangs (SIGSTOP), and resumes after the time for a takeover',
    question: 'What happens to a service when Corosync on its server hangs, then resumes?',
  },
  {
    name: 'kill-pacemakerd',
    process: 'pacemakerd',
    cause: 'none',
    title:
      'The process pacemakerd on the active server is killed; the daemons that it supervises keep running',
    question: 'Do clients notice when the main process of Pacemaker dies and comes back?',
  },
  {
    name: 'kill-mountd',
    process: 'rpc.mountd',
    cause: 'none',
    title: 'The daemon rpc.mountd on the active server is killed, and restarted later',
    question: 'Do clients that have already mounted notice that new mounts fail?',
  },
  {
    name: 'kill-apache',
    process: 'apache2',
    cause: 'none',
    title: 'Apache on the active server is killed, and restarted later',
    question: 'Does the cluster notice a dead web server on a healthy node?',
  },
  {
    name: 'kill-tgtd',
    process: 'tgtd',
    cause: 'none',
    title: 'The iSCSI target on the active server is killed, and restarted later',
    question: 'Does the cluster notice a dead iSCSI target on a healthy node?',
  },
];

export const killDaemonScenarios: readonly Scenario[] = daemonFailures.map(scenarioOf);

function scenarioOf({ name, process, signal = 'KILL', cause, title, question }: DaemonFailure): Scenario {
  return usualScenario({
    name,
    title,
    question,
    unsuited: skippedWhere((targets, { stack }) =>
      daemonOf(targets, process) === undefined ? `${stack.name} does not run ${process}` : undefined,
    ),

    async run(stage, server) {
      const daemon = daemonOf(stage.faultTargets(), process);
      if (daemon === undefined) throw new InfrastructureError(`the stack does not run ${process}`);
      const fault = killDaemon(daemon, signal);

      const failure = {
        name: 'failure',
        title: `${process} on ${server} ${signal === 'KILL' ? 'is dead' : 'hangs'}`,
      };
      await stage.window(
        { ...failure, from: server, ...(cause === 'none' ? { cause } : { cause, servesOn: true }) },
        async () => {
          await stage.inject(fault, server);
          await stage.observe(2 * stage.detectionMs);
          if (cause === 'node-lost') await stage.clientsWrite();
        },
      );

      const healedTitle = `${process} on ${server} runs again`;
      await stage.window(
        cause === 'node-lost'
          ? { name: 'return', title: healedTitle, from: stage.peerOf(server), cause: 'planned' }
          : {
              name: 'repair',
              title: healedTitle,
              from: server,
              cause,
              outageMs: restartMs,
              outageEnds: 'service-restarted',
            },
        async () => {
          await stage.heal(fault, server);
          await stage.settled();
          await stage.redundant();
          await writersRecover(stage);
        },
      );
    },
  });
}

function daemonOf({ daemons }: FaultTargets, process: string): Daemon | undefined {
  return daemons.find((each) => each.process === process);
}
