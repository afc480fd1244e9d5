import { maxStallIn, type RunRecord } from '../results/record.ts';
import { shellQuote } from '../util/programs/shell-quote.ts';

/**
 * Returns the command that repeats a run with other settings; undefined if its record does not show how
 * it was started.
 * @param changes arguments of `--set`, which replace those of the run
 * @param otherScenario replaces the scenario of the run
 */
export function commandToTry(
  record: RunRecord,
  changes: readonly string[],
  otherScenario?: string,
): string | undefined {
  if (record.rerun === undefined) return undefined;
  const { scenario, stack, set } = record.rerun;
  const settings = new Map([...set, ...changes].map((each) => [each.replace(/=.*/s, ''), each]));
  const limit = maxStallIn(record);
  // `blow` is the stored name for the timing of the first fault. It is kept, so that the two runs are
  // comparable.
  const { seed, of: runCount = 1 } = record.blow ?? {};
  const args = [
    otherScenario ?? scenario,
    '--stack',
    stack,
    ...(limit === undefined ? [] : ['--max-stall', String(limit)]),
    ...[...settings.values()].flatMap((each) => ['--set', each]),
    ...(seed === undefined ? [] : ['--seed', String(seed)]),
    ...(runCount === 1 ? [] : ['--repeat', String(runCount)]),
  ];
  return `lab scenario ${args.map(shellQuote).join(' ')}`;
}
