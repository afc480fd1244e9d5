import type { ConfirmedFinding } from '../../lab/advice/confirmed-findings.ts';
import { printable } from '../../lab/util/text/printable.ts';
import { hanging, wrap } from '../shared/terminal-text.ts';
import type { Advice } from '../../lab/results/advice.ts';
import { trialOf } from '../../lab/advice/trials.ts';
import { shellQuote } from '../../lab/util/programs/shell-quote.ts';
import { figureFor, type SavedRange, type Saving, inWholeSeconds } from '../../lab/advice/saving.ts';
import { aboutSeconds } from '../shared/figures.ts';
import { maxStallIn, worstOf, type RunRecord } from '../../lab/results/record.ts';
import { failedStallCheck } from '../../lab/explain/main-outage.ts';
import { isFromSteps } from './heading.ts';
import { commandToTry } from '../../lab/advice/command-to-try.ts';

/** A command is not wrapped, so that it can be copied. */
export function remedyLines(remedies: readonly Advice[], width: number): string[] {
  return remedies.flatMap(({ change, command, tryIt }) => [
    ...wrap(change, width),
    ...(command === undefined ? [] : [`  ${printable(command)}`]),
    ...(tryIt === undefined ? [] : [`Try it: ${printable(tryIt)}`]),
  ]);
}

/**
 * Renders findings for a terminal. The "Try it" command comes last, and is not wrapped, so that it can be
 * copied.
 */
export function findingLines(found: readonly ConfirmedFinding[], width: number): string[] {
  const indent = ' '.repeat(Math.max(0, ...found.map(({ place }) => printable(place).length)) + 2);
  return [
    ...found.flatMap(({ id, place, advice: { reason = '', change } }) => [
      ...hanging(printable(place).padEnd(indent.length), `${id}: ${reason}`, width),
      ...hanging(indent, change, width),
    ]),
    ...found.flatMap(({ advice: { tryIt } }) =>
      tryIt === undefined ? [] : `${indent}Try it: ${printable(tryIt)}`,
    ),
  ];
}

/** Says how a piece of advice was tested, or that it was not. */
export function testedOnSentence(advice: Advice): string {
  const trial = trialOf(advice);
  if (trial === undefined) return 'Not tested.';
  const { stack, measure, before, after, set } = trial;
  const figures =
    measure === 'EACCES errors' ? `${before} to ${after}` : `${before.toFixed(1)} to ${after.toFixed(1)} s`;
  const otherValues = set.join(' ') === advice.change ? '' : ` with ${set.join(' ')}`;
  return `Tested on ${stack}${otherValues}: ${measure} from ${figures}.`;
}

/** Returns assignments as options of `lab scenario`. */
export function setOptions(set: readonly string[]): string {
  return set.map((each) => `--set ${shellQuote(each)}`).join(' ');
}

/** Returns what a change takes off a stall: `5 s`, or `3 to 7 s` if the clients' retries decide. */
export function gainInFigures(range: SavedRange): string {
  const figure = figureFor(range);
  if (figure !== undefined) return aboutSeconds(figure);
  const { leastSeconds, mostSeconds } = inWholeSeconds(range);
  return `${leastSeconds} to ${mostSeconds} s`;
}

/** Like `gainInFigures`, for a sentence that begins with "saves". */
export function gainInWords(range: SavedRange): string {
  if (figureFor(range) !== undefined) return `about ${gainInFigures(range)}`;
  const { leastSeconds, mostSeconds } = inWholeSeconds(range);
  if (leastSeconds > 0) return gainInFigures(range);
  return `up to ${mostSeconds} s in some runs, and little or nothing in others`;
}

/** Renders the one change that a short report suggests, with its risk. */
export function savingLines({ advice, range }: Saving, record: RunRecord, width: number): string[] {
  const { change, risk, set, lines = [] } = advice;
  const text = set && range ? `${setOptions(set)} saves ${gainInWords(range)}` : change;
  const shortestSeconds = (worstOf(record.windows)?.stallSeconds ?? 0) - (range?.mostSeconds ?? Infinity);
  const missesLimit = failedStallCheck(record) && shortestSeconds > (maxStallIn(record) ?? Infinity);
  const tryIt = set && isFromSteps(record) ? commandToTry(record, set) : undefined;
  return [
    ...hanging('To shorten it: ', missesLimit ? `${text}, which is not enough for the limit` : text, width),
    ...lines.flatMap((line) => hanging('  ', line, width)),
    ...(risk === undefined ? [] : hanging('  Risk: ', risk, width)),
    ...(tryIt === undefined ? [] : [`Try it: ${printable(tryIt)}`]),
  ];
}
