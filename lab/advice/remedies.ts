import { twoActiveOf } from '../explain/harms/two-active.ts';
import type { RunRecord } from '../results/record.ts';
import { commandToTry } from './command-to-try.ts';
import { mainOutage } from '../explain/main-outage.ts';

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
