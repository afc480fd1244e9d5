import { reasonOf, templateOf, type Quote } from '../../software/log-lines.ts';
import { reportsTrouble } from '../../software/trouble.ts';
import type { TimelineEvent } from '../../results/events/timeline.ts';
import { actionsOf, ownLinesOf, type Action } from './actions.ts';
import type { Run } from './run.ts';
import { lengthOf } from './states.ts';

/** Why an action that has timed out may only have been slow. */
export type Progress = { line: Quote } | { tookMs: number; server: string };

/**
 * Returns evidence that an action was getting somewhere when it timed out: in the second half of its time, it
 * logged a further position, or a further step and no problem. Or else it did finish on another occasion, but only just in time.
 */
export function progressOf(action: Action, run: Run): Progress | undefined {
  const halfMs = action.fromMs + lengthOf(action) / 2;
  const lines = ownLinesOf(action, run);
  const isInTrouble = lines.some((line) => line.atMs >= halfMs && reportsTrouble(line));
  const steps = [...Map.groupBy(lines, ({ text }) => templateOf(text)).values()].flatMap((same) => {
    const last = lastAdvanceIn(same);
    // A database turns its agent away with errors while it recovers, so a position that advances counts anyway.
    return last !== undefined && (!isInTrouble || last !== same[0]) ? last : [];
  });
  // An agent also logs something when it is killed.
  const step = steps.findLast(({ atMs }) => atMs >= halfMs && atMs < action.toMs - 1000);
  if (step !== undefined && !reportsTrouble(step)) return { line: reasonOf(step) };
  if (isInTrouble) return undefined;
  const finished = actionsOf(run).find(
    (each) =>
      each.resource === action.resource &&
      each.operation === action.operation &&
      each.end !== undefined &&
      !each.hasFailed &&
      lengthOf(each) >= 0.75 * lengthOf(action),
  );
  return finished && { tookMs: lengthOf(finished), server: finished.server };
}

/**
 * Returns the last of several similar lines that says something new. A counter alone does not, because
 * programs also count their attempts and the seconds that they have waited.
 */
function lastAdvanceIn(similar: readonly TimelineEvent[]): TimelineEvent | undefined {
  const positions = similar.map(({ text }) => positionIn(text));
  return similar.findLast((_, n) => positions.indexOf(positions[n]) === n);
}

/** Returns how far a program says it has come: a percentage, an amount of data, or the LSN of a database. */
function positionIn(text: string): string | undefined {
  return /[\d.]+ ?(?:%|[KMGT]i?B\b|(?:bytes|pages|rows|records|files)\b)|\bLSN[:= ]+\S+/i.exec(text)?.[0];
}
