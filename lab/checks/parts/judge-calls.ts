import { combineJudgements, type Judgement } from '../../check.ts';
import { callInWords, longestGapMs, type Application } from '../../results/clients/applications.ts';
import { maxStallIn, type RunRecord } from '../../results/record.ts';
import { count, counted } from '../../util/text/counted.ts';

/**
 * Judges the calls of an application on all clients. The message lists the problems, the longest stall, then
 * `extraFacts`.
 */
export function judgeCalls(
  who: string,
  applications: readonly Application[],
  { windows }: RunRecord,
  { mayFail, problems, extraFacts }: { mayFail: boolean; problems: Judgement[]; extraFacts: string[] },
): Judgement {
  // `isBack` says whether the application was working again at the end of the run.
  const [worst] = applications.toSorted((a, b) => longestGapMs(b) - longestGapMs(a));
  if (worst === undefined || applications.every(({ isBack }) => isBack === undefined))
    return { verdict: 'unknown', message: `${who} did not run to the end` };
  const errors = applications.flatMap(({ samples }) => samples.error);
  const failed = errors.filter((error) => error !== null).length;
  const failures = applications
    .flatMap(({ client, failures: own }) => own.map((each) => ({ client, ...each })))
    .sort((a, b) => a.atMs - b.atMs);
  const flood = failures.find(({ error }) => error === 'FLOOD'); // The program printed too much output.
  const quoted = (each: (typeof failures)[number]): string =>
    `call ${each.call} on ${each.client} ${callInWords(each)}`;
  const notRecovered = applications.filter(
    ({ isBack, failures: own }) => isBack === false && own.at(-1)?.error !== 'FLOOD',
  );
  const stallSeconds = longestGapMs(worst) / 1000;
  const limit = maxStallIn({ windows }) ?? Infinity;
  const isOverLimit = stallSeconds - worst.samples.intervalMs / 1000 > limit;
  const firstFailure = failures.find(({ error }) => error !== 'FLOOD');
  const parts = [...problems];
  if (flood) parts.push({ verdict: 'unknown', message: `${who} could not be measured: ${quoted(flood)}` });
  for (const { client, unfinished } of notRecovered) {
    const lastCall = unfinished ? `: call ${unfinished.call} ${callInWords(unfinished)}` : '';
    parts.push({ verdict: 'fail', message: `${who} did not recover on ${client}${lastCall}` });
  }
  if (firstFailure)
    parts.push({
      verdict: mayFail ? 'pass' : 'fail',
      message: `${who} failed in ${count(failed)} of ${counted(errors.length, 'call')}; ${failed > 1 ? 'first, ' : ''}${quoted(firstFailure)}`,
    });
  if (flood === undefined)
    parts.push({
      verdict: isOverLimit ? 'fail' : 'pass',
      message:
        `${parts.length === problems.length ? who : 'it'} went ${worst.isBack === false || worst.unfinished ? 'at least' : 'up to'} ` +
        `${stallSeconds.toFixed(1)} s without a success (${worst.client}${isOverLimit ? `; the limit is ${limit} s` : ''})` +
        (failed === 0 ? `, and none of ${counted(errors.length, 'call')} failed` : ''),
    });
  const messages = [...parts.map(({ message }) => message), ...extraFacts];
  return { ...combineJudgements(parts), message: messages.join('; ') };
}
