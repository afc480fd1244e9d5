import type { TimelineEvent } from '../../results/events/timeline.ts';
import { before, between, faultOrCommand } from './events.ts';
import type { Run } from './run.ts';
import { nextDownMs, serverAt } from './states.ts';

/** A server was declared dead because it had paused. */
export interface FalseAlarm {
  declared: TimelineEvent;
  pauseMs: number;
  /** The server had woken already, but was not heard in time. */
  isAfterPause: boolean;
}

/** A manager logs its verdict up to this long after its timer has expired. */
const lagMs = 500;

/**
 * Returns the false alarm that this declaration was; undefined if the timer began to run after the pause, or if
 * anything else happened until `untilMs`.
 */
export function falseAlarmOf(
  run: Run,
  declared: TimelineEvent,
  untilMs = declared.atMs,
): FalseAlarm | undefined {
  const { subject } = declared;
  const isPause = (kind: string) => (event: TimelineEvent) =>
    event.kind === kind && event.node === subject && event.effects?.power === 'frozen';
  const paused = before(run, declared.atMs, isPause('fault-injected'));
  if (subject === undefined || paused === undefined) return undefined;
  const [resumed] = between(run, paused.atMs, untilMs, isPause('fault-lifted'));
  if (resumed === undefined) return undefined;
  const isAfterPause = resumed.atMs < declared.atMs;
  if (isAfterPause && declared.atMs - paused.atMs > (run.cluster.detectionMs ?? 0) + lagMs) return undefined;
  const victim = serverAt(run, subject, untilMs);
  const hasRunSince =
    victim?.power === 'up' && !victim.failed && nextDownMs(run, subject, resumed.atMs) >= untilMs;
  const others = between(run, paused.atMs, untilMs, faultOrCommand, {
    kind: 'fence-confirmed',
    subject,
  }).filter((event) => event !== paused && event.atMs < untilMs);
  if (!hasRunSince || others.length > 0) return undefined;
  return { declared, pauseMs: resumed.atMs - paused.atMs, isAfterPause };
}

/** Returns the false alarm behind the fencing of a server that has woken; undefined if there may be another reason. */
export function falseAlarmBefore(run: Run, { node, subject, atMs }: TimelineEvent): FalseAlarm | undefined {
  const declared = before(run, atMs, { kind: 'peer-dead', node, subject });
  return declared && falseAlarmOf(run, declared, atMs);
}
