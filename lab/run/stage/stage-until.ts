import type { TimelineEvent } from '../../results/events/timeline.ts';
import type { AwaitedEvent, AwaitedState, Stage } from '../../scenario.ts';
import { serversInWords, type ClusterState } from '../../results/state/cluster-state.ts';
import { EventMissedError, NotRecoveredError, TimeoutError } from '../../util/errors.ts';
import { pause } from '../../util/time/wait.ts';
import { abandonedWaitError, type WaitContext } from './cluster-waits.ts';
import type { Journal } from '../observe/journal.ts';
import type { StageLog } from './stage-log.ts';

/** If the scenario resumes more than this long after the requested time, the delay is recorded. */
const lateMs = 10;

/**
 * Creates `stage.until`, which waits without running anything in the guests. Call `forget` before each action
 * to drop earlier events.
 */
export function stageUntil(
  journal: Journal,
  { watch, signal, isOnlyRunningStep }: WaitContext,
  log: StageLog,
  defaultTimeoutMs: number,
): { until: Stage['until']; forget: () => void } {
  let pendingEvents: TimelineEvent[] = [];
  journal.listen((event) => pendingEvents.push(event));

  const takeEvent = ({ event: kind, node, subject }: AwaitedEvent): number | undefined => {
    const found = pendingEvents.findIndex(
      (each) =>
        each.kind === kind && each.node === (node ?? each.node) && each.subject === (subject ?? each.subject),
    );
    const atMs = pendingEvents[found]?.atMs;
    if (atMs !== undefined) pendingEvents = pendingEvents.slice(found + 1);
    return atMs;
  };
  const reachedAt = ({ state }: AwaitedState): number | undefined =>
    state(structuredClone(watch.state)) ? watch.nowMs() : undefined;

  const until: Stage['until'] = (awaited, { timeoutMs = defaultTimeoutMs, afterMs = 0 } = {}) => {
    const what = 'what' in awaited ? awaited.what : eventInWords(awaited);
    const Failure = 'what' in awaited ? NotRecoveredError : EventMissedError;
    const wait = async (): Promise<ClusterState> => {
      const deadlineMs = watch.nowMs() + timeoutMs;
      const find = (): number | undefined => ('what' in awaited ? reachedAt(awaited) : takeEvent(awaited));
      let atMs = find();
      for (; atMs === undefined; atMs = find()) {
        const settlesAtMs = isOnlyRunningStep() ? watch.settlesAtMs(deadlineMs) : Infinity;
        if (watch.nowMs() >= deadlineMs)
          throw new Failure(new TimeoutError(what, timeoutMs, serversInWords(watch.state)).message);
        if (watch.nowMs() >= settlesAtMs)
          throw abandonedWaitError(what, serversInWords(watch.state), watch, Failure);
        await watch.next(Math.min(deadlineMs, settlesAtMs), signal);
      }
      const leftMs = atMs + afterMs - watch.nowMs();
      if (leftMs > 0) await pause(leftMs, signal);
      else if (leftMs < -lateMs)
        log.note(
          `the scenario continues ${Math.round(afterMs - leftMs)} ms after ${what}, instead of ${afterMs} ms`,
        );
      return structuredClone(watch.state);
    };
    const label = 'what' in awaited ? awaited.shows : undefined;
    return log.step(`wait for ${what}`, wait, label);
  };
  return { until, forget: () => (pendingEvents = []) };
}

function eventInWords({ event, node, subject }: AwaitedEvent): string {
  return `the event ${event}${subject === undefined ? '' : ` of ${subject}`}${node === undefined ? '' : ` on ${node}`}`;
}
