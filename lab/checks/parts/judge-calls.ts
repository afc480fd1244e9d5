import { worstFirst, type Judgement } from '../../check.ts';
import { callInWords, longestGapMs, type Application } from '../../results/applications.ts';
import type { RunRecord } from '../../results/record.ts';
import { count, counted } from '../../util/counted.ts';

/**
 * Judges the calls of an application on all clients. The message lists the problems first, then the longest stall.
 * @param options.wrong additional problems that the caller found
 * @param options.more facts to append to the message
 */
export function judgeCalls(
  who: string,
  all: readonly Application[],
  { windows }: RunRecord,
  { mayFail, wrong, more }: { mayFail: boolean; wrong: Judgement[]; more: string[] },
): Judgement {
  const [worst] = all.toSorted((a, b) => longestGapMs(b) - longestGapMs(a));
  if (worst === undefined || all.every(({ isBack }) => isBack === undefined))
    return { verdict: 'unknown', message: `${who} did not run to the end` };
  const errors = all.flatMap(({ samples }) => samples.error);
  const failed = errors.filter((error) => error !== null).length;
  const failures = all
    .flatMap(({ client, failures: own }) => own.map((each) => ({ client, ...each })))
    .sort((a, b) => a.atMs - b.atMs);
  const flood = failures.find(({ error }) => error === 'FLOOD');
  const quoted = (each: (typeof failures)[number]): string =>
    `call ${each.call} on ${each.client} ${callInWords(each)}`;
  const notRecovered = all.filter(
    ({ isBack, failures: own }) => isBack === false && own.at(-1)?.error !== 'FLOOD',
  );
  const stallSeconds = longestGapMs(worst) / 1000;
  const limit =
    windows.find(({ budget }) => budget.terms[0]?.name === 'max-stall')?.budget.seconds ?? Infinity;
  const isOver = stallSeconds - worst.samples.intervalMs / 1000 > limit;
  const first = failures.find(({ error }) => error !== 'FLOOD');
  const parts = [...wrong];
  if (flood) parts.push({ verdict: 'unknown', message: `${who} could not be measured: ${quoted(flood)}` });
  for (const { client, unfinished } of notRecovered) {
    const lastCall = unfinished ? `: call ${unfinished.call} ${callInWords(unfinished)}` : '';
    parts.push({ verdict: 'fail', message: `${who} did not succeed again on ${client}${lastCall}` });
  }
  if (first)
    parts.push({
      verdict: mayFail ? 'pass' : 'fail',
      message: `${who} failed in ${count(failed)} of ${counted(errors.length, 'call')}; ${failed > 1 ? 'first, ' : ''}${quoted(first)}`,
    });
  if (flood === undefined)
    parts.push({
      verdict: isOver ? 'fail' : 'pass',
      message:
        `${parts.length === wrong.length ? who : 'it'} went ${worst.isBack === false ? 'at least' : 'up to'} ` +
        `${stallSeconds.toFixed(1)} s without a success (${worst.client}${isOver ? `; the limit is ${limit} s` : ''})` +
        (failed === 0 ? `, and none of ${counted(errors.length, 'call')} failed` : ''),
    });
  return { ...worstFirst(parts), message: [...parts.map(({ message }) => message), ...more].join('; ') };
}
