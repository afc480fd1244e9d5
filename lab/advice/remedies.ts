import { runOf } from '../explain/evidence/run.ts';
import { twoActiveOf } from '../explain/harms/two-active.ts';
import type { RunRecord } from '../results/record.ts';
import { commandToTry } from './command-to-try.ts';
import { falseAlarmAdvice } from './false-alarm.ts';
import { mainOutage } from '../explain/main-outage.ts';
import type { Advice } from '../results/advice.ts';

/** Returns what to do about the causes of two active servers, of the main outage, of a needless fencing, and of a failed rejoin. */
export function remediesOf(record: RunRecord): Advice[] {
  const main = mainOutage(record);
  const causes = [twoActiveOf(record)?.cause, ...(main === undefined || main.isClean ? [] : main.causes)];
  return [...causes.map((cause) => cause?.remedy), falseAlarmAdvice(record), rejoinAdvice(record)]
    .filter((advice) => advice !== undefined)
    .map((advice) => ({ ...advice, tryIt: advice.set && commandToTry(record, advice.set) }));
}

function rejoinAdvice(record: RunRecord): Advice | undefined {
  const isRefused = record.events.some(({ shows }) => shows === 'incompatible-with-dc');
  return isRefused ? runOf(record).manager.remedies.incompatibleVersion : undefined;
}
