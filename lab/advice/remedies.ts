import { twoActiveOf } from '../explain/harms/two-active.ts';
import type { RunRecord } from '../results/record.ts';
import { commandToTry } from './command-to-try.ts';
import { mainOutage } from '../explain/main-outage.ts';
import type { Advice } from '../results/advice.ts';

/** Returns what to do about the causes of two active servers, and of the main outage. */
export function remediesOf(record: RunRecord): Advice[] {
  const main = mainOutage(record);
  const causes = [twoActiveOf(record)?.cause, ...(main === undefined || main.isClean ? [] : main.causes)];
  return causes
    .flatMap((cause) => cause?.remedy ?? [])
    .map((advice) => ({ ...advice, tryIt: advice.set && commandToTry(record, advice.set) }));
}
