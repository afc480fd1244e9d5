import { noTakeoverBudget } from './analysis/outage.ts';
import { tightBudget } from './analysis/tight-budget.ts';
import type { Window } from '../results/record.ts';
import type { TimelineEvent } from '../results/timeline.ts';
import type { Budget, MeasuredService } from '../stack.ts';
import { timingOf } from './predict-window.ts';
import type { LabSpec } from './spec.ts';
import type { OpenedWindow } from './stage.ts';

/** Returns the longest stall that passes. @param phases the measured phases of the stall; given only in virtual time */
export function budgetOf(
  window: OpenedWindow,
  { stack, settings, maxStallSeconds = stack.maxStallSeconds }: LabSpec,
  phases?: Window['phases'],
): Budget {
  if (maxStallSeconds !== undefined)
    return {
      seconds: maxStallSeconds,
      terms: [{ name: 'max-stall', seconds: maxStallSeconds, from: 'set by the user' }],
    };
  const budget =
    window.cause === 'none'
      ? noTakeoverBudget(window)
      : withTakeoverDelay(stack.budget(window.takeover, settings), window.heldUpMs);
  if (phases === undefined) return budget;
  // Even if no takeover is expected, the service may restart, and its clients then wait as they would after a crash.
  const restartTimings =
    window.cause === 'none' ? [stack.timing({ ...window.takeover, cause: 'node-lost' }, settings)] : [];
  return tightBudget({ budget, phases }, [timingOf(window, stack, settings), ...restartTimings]);
}

/**
 * Returns the budget of an additional service. The scenario cannot say whether that service will move, so the events decide.
 * The default is the first service's budget. If the address moved, the service's own takeover budget is used if it is larger.
 * @param events the events of the window
 */
export function additionalServiceBudget(
  service: MeasuredService,
  window: OpenedWindow,
  spec: LabSpec,
  events: readonly TimelineEvent[],
): Budget {
  const firstServiceBudget = budgetOf(window, spec);
  const hasEvent = (wanted: string, about?: string): boolean =>
    events.some(({ kind, subject }) => kind === wanted && subject === (about ?? subject));
  if (!hasEvent('address-added', service.address) || firstServiceBudget.terms[0]?.name === 'max-stall')
    return firstServiceBudget;
  const own = service.budget({ ...window.takeover, cause: hasEvent('peer-dead') ? 'node-lost' : 'planned' });
  return own.seconds > firstServiceBudget.seconds ? own : firstServiceBudget;
}

function withTakeoverDelay(budget: Budget, heldUpMs: number | undefined): Budget {
  if (heldUpMs === undefined) return budget;
  const seconds = Math.ceil(heldUpMs / 1000);
  const from = 'the scenario keeps the cluster from taking over for this long';
  const backoff = 'TCP doubles the time between retries';
  return {
    seconds: budget.seconds + 2 * seconds,
    terms: [
      { name: 'held up', seconds, from, phases: ['no-quorum', 'fence-failed', 'fence'] },
      ...budget.terms,
      { name: 'retransmission', seconds, from: backoff, phases: ['reconnect'] },
    ],
  };
}
