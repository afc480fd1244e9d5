import { isRedundant } from '../../results/state/cluster-state.ts';
import type { Stage } from '../../scenario.ts';
import { NotRecoveredError } from '../../util/errors.ts';
import type { PollResult } from '../../util/time/wait.ts';
import { waitForCluster } from './cluster-waits.ts';
import { stageActive, type ActiveParts, type StageActive } from './stage-active.ts';

/** The part of the scenario's API (`Stage`) that asks the model of the cluster. */
export type StageCluster = StageActive & Pick<Stage, 'faultTargets' | 'redundant'>;

interface StageClusterParts extends ActiveParts {
  /**
   * Stop waiting for replicas that have refused to connect for this long, because they need manual repair.
   */
  stuckAfterMs?: number;
}

export function stageCluster(parts: StageClusterParts): StageCluster {
  const { stack, settings } = parts.spec;
  const timeouts = stack.timeouts(settings);
  return {
    ...stageActive(parts),
    faultTargets: () => stack.faultTargets(settings),
    redundant: ({ timeoutMs = timeouts.redundancyMs } = {}) => untilRedundant(parts, timeoutMs),
  };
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
