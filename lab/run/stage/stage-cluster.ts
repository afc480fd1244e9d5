import { linkOf, nodeNamed, type Topology } from '../../machines/topology.ts';
import { isRedundant } from '../../results/state/cluster-state.ts';
import type { Stage } from '../../scenario.ts';
import { NotRecoveredError, UsageError } from '../../util/errors.ts';
import type { PollResult } from '../../util/time/wait.ts';
import { waitForCluster } from './cluster-waits.ts';
import { stageActive, type ActiveParts, type StageActive } from './stage-active.ts';
import { stageCommands, type StageCommands } from './stage-commands.ts';

/** The part of the scenario's API (`Stage`) that queries and controls the cluster. */
export type StageCluster = StageActive & StageCommands & Pick<Stage, 'faultTargets' | 'nicsOf' | 'redundant'>;

interface StageClusterParts extends ActiveParts {
  /**
   * Stop waiting for replicas that have refused to connect for this long, because they need manual repair.
   */
  stuckAfterMs?: number;
}

export function stageCluster(parts: StageClusterParts): StageCluster {
  const { spec, lab, waiting, log } = parts;
  const { stack, settings } = spec;
  const timeouts = stack.timeouts(settings);
  return {
    ...stageActive(parts),
    ...stageCommands(lab, timeouts, log, waiting),
    faultTargets: () => stack.faultTargets(settings),
    nicsOf: (node, network) => nicsOf(lab.topology, node, network),
    redundant: ({ timeoutMs = timeouts.redundancyMs } = {}) => untilRedundant(parts, timeoutMs),
  };
}

function nicsOf(topology: Topology, node: string, network: string): string[] {
  const found = nodeNamed(topology.nodes, node);
  const names = found.nics
    // One NIC for each bond.
    .filter((nic) => nic.network === network && linkOf(found, nic.name)[0] === nic.name)
    .map(({ name, guestName = name }) => guestName);
  if (names.length === 0) {
    const networks = [...new Set(found.nics.map((nic) => nic.network))];
    throw new UsageError(`${node} has no NIC on ${network}`, `choose one of ${networks.join(', ')}`);
  }
  return names;
}

async function untilRedundant(
  { spec: { stack }, lab, waiting, log, stuckAfterMs = 5000 }: StageClusterParts,
  timeoutMs: number,
): Promise<void> {
  const { watch } = waiting;
  let giveUpMs: number | undefined;
  const poll = async (): Promise<PollResult<{ ok: boolean; found: string }>> => {
    const { ok, found, stuck = false } = await stack.redundant(lab);
    giveUpMs = stuck ? (giveUpMs ?? watch.nowMs() + stuckAfterMs) : undefined;
    return ok || watch.nowMs() >= (giveUpMs ?? Infinity)
      ? { done: true, value: { ok, found } }
      : { done: false, state: found };
  };
  const what = 'both replicas to be connected and up to date';
  const end = await log.step('wait until both replicas are up to date', () =>
    waitForCluster({ what, timeoutMs, poll, eventsSuggestDone: isRedundant, dueMs: () => giveUpMs }, waiting),
  );
  if (!end.ok) throw new NotRecoveredError(`the replicas refuse to reconnect: ${end.found}`);
}
