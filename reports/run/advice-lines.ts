import type { ConfirmedFinding } from '../../lab/advice/confirmed-findings.ts';
import { printable } from '../../lab/util/text/printable.ts';
import { hanging, wrap } from '../shared/terminal-text.ts';
import type { Advice } from '../../lab/results/advice.ts';
import { trialOf } from '../../lab/advice/trials.ts';
import { shellQuote } from '../../lab/util/programs/shell-quote.ts';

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
