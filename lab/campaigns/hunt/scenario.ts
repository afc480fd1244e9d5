import { faultsProven } from '../../checks/faults-proven.ts';
import { neverTwoActive } from '../../checks/never-two-active.ts';
import { redundancyRestored } from '../../checks/redundancy-restored.ts';
import { replicasIdentical } from '../../checks/replicas-identical.ts';
import { defaultTtlMs, type Fault } from '../../fault.ts';
import { faultNamed, namedFaults } from '../../faults/parts/catalogue.ts';
import type { FaultSite } from '../../faults/parts/fault-site.ts';
import { powerOff } from '../../faults/power-off.ts';
import { reset } from '../../faults/reset.ts';
import type { EventKind } from '../../results/events/event-kinds.ts';
import { stepInWords, type OwnStep as Step } from '../../results/hunts/hunt-steps.ts';
import { rethrowAsClusterFailure, runWithRetries } from '../../stack/repair-commands.ts';
import type { Scenario, Stage } from '../../scenario.ts';
import type { FaultTargets } from '../../stack/fault-targets.ts';
import { lacksDisk, runningServers, type ClusterState } from '../../results/state/cluster-state.ts';
import { named } from '../../util/input/did-you-mean.ts';
import {
  NotRecoveredError,
  InfrastructureError,
  UsageError,
  messageOf,
  ignoring,
} from '../../util/errors.ts';
import { measurementSound } from '../../checks/measurement-sound.ts';
import { stallWhenOwed } from '../../checks/stall-when-owed.ts';
import { serviceReturns } from '../../checks/service-returns.ts';
import { faultsWindow, repairWindow } from '../../results/clients/final-repair.ts';
import { allowingOutage, servedWhenOwed, stepsTaken } from './checks.ts';
import { slowStart } from './slow-start.ts';
import { restarts } from '../../results/events/fault-effects.ts';
import { serviceStays } from '../../checks/service-stays.ts';
import { faultOptionsOf, targetsOf, type Servers } from './step-targets.ts';
import { stepsOnProject } from './steps-on-project.ts';

const operatorActions = ['heal', 'move', 'reattach', 'run'];
export const actionNames = [...operatorActions, 'slow-start', ...namedFaults.map(({ name }) => name)];

interface NamedSteps {
  name: string;
  title?: string | undefined;
  /**
   * `outage` allows that the service comes back only through the repair. `no-takeover` demands that it stays on
   * its server.
   */
  expect?: 'outage' | 'no-takeover' | undefined;
  steps: readonly Step[];
}

/**
 * Returns the scenario that takes these steps, waits until the cluster has settled, and repairs everything.
 * Every try starts from the healthy cluster: a snapshot in the middle would save time, but it flushes the
 * disks, which changes the run.
 */
export function scenarioOf({ name, title, expect, steps }: NamedSteps): Scenario {
  return {
    name,
    title: title ?? steps.map(stepInWords).join('; '),
    stepsInWords: steps.map(stepInWords),
    question: 'Is data lost, or is the service down although a server could provide it?',
    needs: ['power', 'pause', 'network-rules'],
    // Returns why the steps cannot run on this stack, if so. The faults are built here only to validate their
    // options.
    unsuited: ({ stack, settings }) => {
      const targets = stack.faultTargets(settings);
      const topology = stack.topology(settings);
      const [active = '', standby = ''] = topology.nodes.flatMap((node) =>
        node.role === 'server' ? node.name : [],
      );
      const servers = { active, standby };
      try {
        for (const step of steps)
          for (const node of targetsOf(step, servers)) {
            ensureActionApplies(step.do, named('machine', node, topology.nodes), targets);
            if (!operatorActions.includes(step.do)) faultOf(step, servers, { node, topology, targets });
          }
      } catch (error) {
        return messageOf(error);
      }
      return undefined;
    },
    run: (stage) => runStepsAndRepair(stage, steps),
    onProject: stepsOnProject(steps, expect),
    checks: [
      stepsTaken,
      ...(steps.every((each) => operatorActions.includes(each.do)) ? [] : [faultsProven]),
      measurementSound,
      neverTwoActive,
      ...(expect === 'outage' ? [servedWhenOwed, serviceReturns].map(allowingOutage) : [servedWhenOwed]),
      ...(expect === 'no-takeover' ? [serviceStays] : []),
      stallWhenOwed,
      replicasIdentical,
      redundancyRestored,
    ],
  };
}

/**
 * Throws if an action does not apply to a machine. Only servers are monitored and repaired, so steps on other
 * machines can only run commands. The host of a shared disk also accepts disk faults.
 */
function ensureActionApplies(
  action: string,
  { name, role }: { name: string; role: string },
  { sharedDisk }: FaultTargets,
): void {
  const diskActions = name === sharedDisk ? ['disk-error', 'disk-stall', 'slow-disk', 'heal'] : [];
  const allowed = ['run', ...diskActions];
  if (role !== 'server' && !allowed.includes(action))
    throw new UsageError(`${name} is not a server, so it supports only these actions: ${allowed.join(', ')}`);
}

function faultOf(step: Step, servers: Servers, site: FaultSite): Fault {
  if (step.do === 'slow-start') return slowStart(site.targets.clusterService);
  return faultNamed(step.do).make(faultOptionsOf(step, servers), site, { ttlMs: 4 * defaultTtlMs });
}

async function runStepsAndRepair(stage: Stage, steps: readonly Step[]): Promise<void> {
  const targets = stage.faultTargets();
  const active = await stage.active();
  const servers = { active, standby: stage.peerOf(active) };
  let activeFaults: { fault: Fault; node: string }[] = [];
  const moved = new Set<string>();
  /** The servers that the newest `move` step has moved the service away from. */
  let lastMoved: readonly string[] = [];

  /**
   * Heals the faults on these nodes. Servers are booted together, so that none of them starts alone unless a
   * step says so.
   */
  const heal = async (nodes: readonly string[]): Promise<void> => {
    const toHeal = activeFaults.filter(({ node }) => nodes.includes(node));
    activeFaults = activeFaults.filter((each) => !toHeal.includes(each));
    const stopping = toHeal.filter(({ fault }) => fault.effects?.power !== undefined);
    await Promise.all(stopping.map(({ fault, node }) => stage.heal(fault, node)));
    // Also power on any server that halted itself, or that was fenced and left off.
    const states = stage.state().servers;
    for (const node of nodes.filter((each) => states[each]?.power === 'down'))
      await restart(powerOff(), node);
    if (nodes.some((each) => states[each]?.power === 'booting'))
      await stage.until({
        what: 'the servers to run',
        state: (state) => nodes.every((each) => state.servers[each]?.power === 'up'),
      });
    for (const { fault, node } of toHeal.filter((each) => !stopping.includes(each)))
      await stage.heal(fault, node);
  };
  const restart = async (fault: Fault, node: string): Promise<void> => {
    await stage.inject(fault, node);
    await stage.heal(fault, node);
  };
  const runStep = async (step: Step, node: string): Promise<void> => {
    if (step.command !== undefined)
      await stage.runCommand({
        node,
        title: `the scenario runs a command on ${node}`,
        command: step.command,
        mayFail: step.mayFail,
      });
    else if (step.do === 'reattach') await stage.runCommand(targets.replication.reattach(node));
    else if (step.do === 'move') {
      moved.add(node);
      await stage.runCommand(targets.moves.standby(node));
    } else {
      const fault = faultOf(step, servers, { node, topology: stage.topology, targets });
      // A restart is healed at once, because healing is what makes `lab` monitor that server again.
      if (restarts(fault.effects)) await restart(fault, node);
      else {
        activeFaults.push({ fault, node });
        await stage.inject(fault, node);
        if (step.do === 'slow-start') await restart(reset(), node);
      }
    }
  };
  /**
   * Removes the ban that a `move` step left on a server, unless that server has a fault.
   * @param kept servers whose ban stays
   * @returns true if any was removed
   */
  const removeBans = async (kept: readonly string[] = []): Promise<boolean> => {
    const { forget: removeBan } = targets.moves;
    const nodes = runningServers(stage.state(), ({ faults }) => faults.length === 0).filter(
      (node) => moved.has(node) && !kept.includes(node),
    );
    if (removeBan === undefined) return false;
    for (const node of nodes) {
      await stage.until({ what: `${node} to join`, state: (state) => state.servers[node]?.joining === null });
      await runWithRetries(stage, removeBan(node)).catch(rethrowAsClusterFailure);
      moved.delete(node);
    }
    return nodes.length > 0;
  };

  await stage.baseline(2000);
  const outage = {
    from: active,
    cause: 'none',
    outageMs: stage.timeouts.takeoverMs,
    minOutageMs: 0,
  } as const;
  await stage.window({ name: faultsWindow, title: 'the steps are taken', ...outage }, async () => {
    for (const step of steps) {
      const afterMs = 1000 * (step.wait ?? 0);
      if (step.after !== undefined) await stage.until({ event: step.after as EventKind }, { afterMs });
      else if (afterMs > 0) await stage.observe(afterMs);
      const nodes = targetsOf(step, servers);
      const runOn = (node: string): Promise<void> =>
        runStep(step, node).catch((error: unknown) => rethrowUnlessServerDown(stage, node, error));
      if (step.do === 'move') lastMoved = nodes;
      if (step.do === 'heal') await heal(nodes);
      // A move replaces the earlier ones. Otherwise a move back would leave both servers banned.
      if (step.do === 'move' || step.do === 'heal') await removeBans(lastMoved);
      if (step.do !== 'heal') await Promise.all(nodes.map(runOn));
    }
    // Wait until the cluster is at rest before the repair. Healing at once would hide a cluster that cannot
    // recover without help.
    await stage.rest();
    await stage
      .clientsWrite()
      .catch(async (error: unknown) => {
        if (!(error instanceof NotRecoveredError)) throw error;
        // The clients may be blocked only because a `move` step banned the service from the healthy server.
        // Lift the ban and wait again.
        if (await removeBans()) await stage.clientsWrite();
      })
      .catch(ignoring(NotRecoveredError));
  });
  await stage.window({ name: repairWindow, title: 'everything is repaired', ...outage }, async () => {
    await heal(stage.topology.nodes.flatMap(({ name, role }) => (role === 'helper' ? name : [])));
    await heal(stage.servers);
    for (const node of runningServers(stage.state(), lacksDisk))
      await stage.runCommand(targets.replication.reattach(node)).catch(rethrowAsClusterFailure);
    // After repairing or freeing a disk, an operator would also clear that server's failures in the cluster
    // manager. Failures on other servers are not cleared, and become a finding.
    const repaired = steps.flatMap((step) => (/disk|^busy-/.test(step.do) ? targetsOf(step, servers) : []));
    for (const node of runningServers(stage.state(), ({ failed }) => failed))
      if (targets.clearFailures !== undefined && repaired.includes(node))
        await runWithRetries(stage, targets.clearFailures(node)).catch(rethrowAsClusterFailure);
    await removeBans();
    await stage.clientsWrite({ timeoutMs: stage.timeouts.takeoverMs + targets.bootAlone.waitMs });
    await stage.redundant();
    // heartbeat has no ban that could be removed, and does not fail back after an operator's move. So move
    // the service back explicitly.
    const wasMoved =
      moved.has(active) || steps.some(({ command = '' }) => /hb_(?:standby|takeover)/.test(command));
    if ((await stage.settled()) !== active && wasMoved && stage.failsBack) {
      await stage.runCommand(targets.moves.takeover(active, servers.standby)).catch(rethrowAsClusterFailure);
      await stage.serviceOn(active);
      await stage.clientsWrite();
    }
    await stage.caughtUp();
  });
}

/**
 * Rethrows the error of a step, unless its server went down without a fault (e.g. it was fenced). The step is
 * then skipped.
 */
async function rethrowUnlessServerDown(stage: Stage, node: string, error: unknown): Promise<void> {
  if (!(error instanceof InfrastructureError)) throw error;
  const isGone = ({ servers: { [node]: server } }: ClusterState): boolean =>
    server?.downBy === null && (server.power === 'down' || server.power === 'booting');
  await stage
    .until(
      { what: 'a sign that the server went down during the step', state: isGone, shows: 'step-skipped' },
      { timeoutMs: 10_000 },
    )
    .catch(() => {
      throw error;
    });
}
