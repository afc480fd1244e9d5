import { noTakeoverBudget } from '../analysis/no-takeover-budget.ts';
import { tightBudget } from '../analysis/tight-budget.ts';
import type { Window } from '../../results/record.ts';
import type { TimelineEvent } from '../../results/events/timeline.ts';
import type { Budget, MeasuredService } from '../../stack.ts';
import { timingOf } from './window-timing.ts';
import type { LabSpec } from '../cluster/spec.ts';
import type { OpenedWindow } from '../stage/stage-windows.ts';

/**
 * Returns the longest stall that passes. In virtual time, the measured `phases` give a second limit, and the
 * lower one applies.
 */
export function budgetOf(
  window: OpenedWindow,
  { stack, settings, maxStallSeconds = stack.maxStallSeconds }: LabSpec,
  phases?: Window['phases'],
): Budget {
  if (maxStallSeconds !== undefined) return maxStallBudget(maxStallSeconds);
  const budget =
    window.cause === 'none'
      ? noTakeoverBudget(window)
      : withTakeoverDelay(stack.budget(window.takeover, settings), window.heldUpMs);
  if (phases === undefined) return budget;
  // Even if no takeover is expected, the service may restart, and its clients then wait as they would after a
  // crash.
  const restartTimings =
    window.cause === 'none' ? [stack.timing({ ...window.takeover, cause: 'node-lost' }, settings)] : [];
  return tightBudget({ budget, phases }, [timingOf(window, stack, settings), ...restartTimings]);
}

/**
 * Returns the budget of a service other than the main one. It gets the main service's calculated budget,
 * unless the events show that its address moved. In that case it gets its own budget for a takeover, if that
 * is larger.
 * @param events the events of the window
 */
export function additionalServiceBudget(
  service: MeasuredService,
  window: OpenedWindow,
  spec: LabSpec,
  events: readonly TimelineEvent[],
): Budget {
  const mainBudget = budgetOf(window, spec);
  const hasEvent = (wanted: string, about?: string): boolean =>
    events.some(({ kind, subject }) => kind === wanted && subject === (about ?? subject));
  if (!hasEvent('address-added', service.address) || mainBudget.terms[0]?.name === 'max-stall')
    return mainBudget;
  const own = service.budget({ ...window.takeover, cause: hasEvent('peer-dead') ? 'node-lost' : 'planned' });
  return own.seconds > mainBudget.seconds ? own : mainBudget;
}

/**
 * Adds the time for which a scenario blocks the takeover. It counts twice, because TCP's back-off can make
 * clients wait as long again.
 */
function withTakeoverDelay(budget: Budget, heldUpMs: number | undefined): Budget {
  if (heldUpMs === undefined) return budget;
  const seconds = Math.ceil(heldUpMs / 1000);
  const reason = 'the scenario keeps the cluster from taking over for this long';
  const backoff = 'TCP doubles the time between retries';
  return {
    seconds: budget.seconds + 2 * seconds,
    terms: [
      { name: 'held up', seconds, from: reason, phases: ['no-quorum', 'fence-failed', 'fence'] },
      ...budget.terms,
      { name: 'retransmission', seconds, from: backoff, phases: ['reconnect'] },
    ],
  };
}

export function maxStallBudget(seconds: number): Budget {
  return { seconds, terms: [{ name: 'max-stall', seconds, from: 'set by the user' }] };
}
