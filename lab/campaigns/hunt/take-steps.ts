// The interpreter of steps in YAML.
import type { Fault } from '../../fault.ts';
import type { FaultSite } from '../../faults/parts/fault-site.ts';
import { reset } from '../../faults/reset.ts';
import { faultsWindow, repairWindow } from '../../results/clients/final-repair.ts';
import type { EventKind } from '../../results/events/event-kinds.ts';
import { restarts } from '../../results/events/fault-effects.ts';
import type { OwnStep as Step } from '../../results/hunts/hunt-steps.ts';
import type { ClusterState } from '../../results/state/cluster-state.ts';
import { hasModel, type BasicStage, type Roles } from '../../scenario.ts';
import { InfrastructureError } from '../../util/errors.ts';
import { knowingOperator, restart } from './operator.ts';
import { commandsFor, faultOf, isFault, targetsOf } from './step-faults.ts';

interface FaultOn {
  fault: Fault;
  node: string;
}

/** @param mayBlock true if the service may come back only through the repair */
export async function takeStepsAndRepair(
  stage: BasicStage,
  steps: readonly Step[],
  mayBlock: boolean,
): Promise<void> {
  const active = await stage.active();
  const roles: Roles = { active, standby: stage.peerOf(active) };
  const siteOf = (node: string): FaultSite => ({
    node,
    topology: stage.topology,
    targets: stage.faultTargets?.(),
  });
  const operator = hasModel(stage) ? knowingOperator(stage, steps, roles) : undefined;
  let lasting: FaultOn[] = [];

  // Only the first step can be prepared before the window, because a reboot would undo that for a later one.
  const [firstStep] = steps;
  const prepared =
    firstStep !== undefined && isFault(firstStep)
      ? targetsOf(firstStep, roles).map((node) => ({ fault: faultOf(firstStep, roles, siteOf(node)), node }))
      : [];

  /**
   * Heals the faults on these nodes. Servers are booted together, so that none of them starts alone unless a
   * step says so.
   */
  async function heal(nodes: readonly string[]): Promise<void> {
    const toHeal = lasting.filter(({ node }) => nodes.includes(node));
    lasting = lasting.filter((each) => !toHeal.includes(each));
    const stopping = toHeal.filter(({ fault }) => fault.effects?.power !== undefined);
    await Promise.all(stopping.map(({ fault, node }) => stage.heal(fault, node)));
    await operator?.switchOn(nodes);
    const others = toHeal.filter((each) => !stopping.includes(each));
    // In a project, a later fault may have cut the cable over which lab heals an earlier one.
    for (const { fault, node } of hasModel(stage) ? others : others.toReversed())
      await stage.heal(fault, node);
  }

  async function take(step: Step, node: string): Promise<void> {
    const { command, mayFail } = step;
    if (command !== undefined)
      await stage.runCommand({ node, title: `the scenario runs a command on ${node}`, command, mayFail });
    else if (step.do === 'reattach')
      await stage.runCommand(commandsFor(step, siteOf(node)).replication.reattach(node));
    else if (step.do === 'move') await operator?.moveAway(node);
    else await inject(step, node);
  }

  async function inject(step: Step, node: string): Promise<void> {
    const early = step === firstStep ? prepared.find((each) => each.node === node) : undefined;
    const fault = early?.fault ?? faultOf(step, roles, siteOf(node));
    // A restart is healed at once, because healing is what makes `lab` monitor that server again.
    if (restarts(fault.effects)) return restart(stage, fault, node);
    lasting.push({ fault, node });
    await stage.inject(fault, node);
    if (step.do === 'slow-start') await restart(stage, reset(), node);
  }

  await stage.baseline(2000);
  await stage.prepare?.(prepared);
  const outageMs = stage.timeouts?.takeoverMs ?? 0;
  const outage = { from: active, cause: 'none', outageMs, minOutageMs: 0 } as const;
  // Without a model, the checks allow an outage until the repair only in a window of another name.
  const name = mayBlock && !hasModel(stage) ? 'outage' : faultsWindow;
  await stage.window({ name, title: 'the steps are taken', ...outage }, async () => {
    for (const step of steps) {
      const afterMs = 1000 * (step.wait ?? 0);
      if (step.after !== undefined) await stage.until({ event: step.after as EventKind }, { afterMs });
      else if (afterMs > 0) await stage.observe(afterMs);
      const nodes = targetsOf(step, roles);
      const takeOn = (node: string): Promise<void> =>
        take(step, node).catch((error: unknown) => rethrowUnlessServerDown(stage, node, error));
      if (step.do === 'heal') await heal(nodes);
      await operator?.removeOlderBans(step, nodes);
      if (step.do !== 'heal') await Promise.all(nodes.map(takeOn));
    }
    // Wait until the cluster is at rest before the repair. Healing at once would hide a cluster that cannot
    // recover without help.
    await stage.rest();
    await operator?.awaitClients();
  });
  await stage.window({ name: repairWindow, title: 'everything is repaired', ...outage }, async () => {
    await heal(stage.topology.nodes.flatMap((node) => (node.role === 'helper' ? node.name : [])));
    await heal(stage.servers);
    await (operator?.completeRepair() ?? stage.redundant());
  });
}

/**
 * Rethrows the error of a step, unless its server went down without a fault (e.g. it was fenced). The step is
 * then skipped.
 */
async function rethrowUnlessServerDown(stage: BasicStage, node: string, error: unknown): Promise<void> {
  if (!(error instanceof InfrastructureError) || !hasModel(stage)) throw error;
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
