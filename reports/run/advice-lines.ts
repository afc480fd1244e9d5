import type { ShownRemedy } from '../../lab/advice/remedies.ts';
import type { ConfirmedFinding } from '../../lab/advice/confirmed-findings.ts';
import type { Change } from '../../lab/advice/savings.ts';
import { printable } from '../../lab/util/text/printable.ts';
import { hanging, wrap } from '../shared/terminal-text.ts';

/** A command is not wrapped, so that it can be copied. */
export function remedyLines(remedies: readonly ShownRemedy[], width: number): string[] {
  return remedies.flatMap(({ text, command, tryIt }) => [
    ...wrap(text, width),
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
    ...found.flatMap(({ id, place, message, remedy }) => [
      ...hanging(printable(place).padEnd(indent.length), `${id}: ${message}`, width),
      ...hanging(indent, remedy, width),
    ]),
    ...found.flatMap(({ tryIt }) => (tryIt === undefined ? [] : `${indent}Try it: ${printable(tryIt)}`)),
  ];
}

/** Says how a piece of advice was tested, or that it was not. */
export function testedOnSentence({ trial, change }: Pick<Change, 'trial' | 'change'>): string {
  if (trial === null) return 'Not tested.';
  const { stack, measure, before, after, set } = trial;
  const figures =
    measure === 'EACCES errors' ? `${before} to ${after}` : `${before.toFixed(1)} to ${after.toFixed(1)} s`;
  const otherValues = set.join(' ') === change ? '' : ` with ${set.join(' ')}`;
  return `Tested on ${stack}${otherValues}: ${measure} from ${figures}.`;
}
