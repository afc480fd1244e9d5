import { twoActiveOf } from '../../lab/explain/harms/two-active.ts';
import type { RunRecord } from '../../lab/results/record.ts';
import { printable } from '../../lab/util/text/printable.ts';
import { wrap } from '../shared/terminal-text.ts';
import { commandToTry } from './command-to-try.ts';
import { mainOutage } from './stall-sentences.ts';

/** What to do about a cause of the main outage, or of two active servers. */
export interface ShownRemedy {
  text: string;
  /** The command for a server that the text announces. */
  command?: string;
  /** A command that repeats the run with the remedy, if a setting provides it. */
  tryIt?: string;
}

export function remediesOf(record: RunRecord): ShownRemedy[] {
  const main = mainOutage(record);
  const causes = [twoActiveOf(record)?.cause, ...(main === undefined || main.isClean ? [] : main.causes)];
  return causes
    .flatMap((cause) => cause?.remedy ?? [])
    .map(({ set, ...remedy }) => {
      const tryIt = set && commandToTry(record, set);
      return { ...remedy, ...(tryIt !== undefined && { tryIt }) };
    });
}

/** A command is not wrapped, so that it can be copied. */
export function remedyLines(remedies: readonly ShownRemedy[], width: number): string[] {
  return remedies.flatMap(({ text, command, tryIt }) => [
    ...wrap(text, width),
    ...(command === undefined ? [] : [`  ${printable(command)}`]),
    ...(tryIt === undefined ? [] : [`Try it: ${printable(tryIt)}`]),
  ]);
}
