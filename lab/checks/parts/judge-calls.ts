import { combineJudgements, type Judgement } from '../../check.ts';
import {
  callInWords,
  longestGapMs,
  type Application,
  type FailedCall,
} from '../../results/clients/applications.ts';
import { onAndOffPeriods, operationsOf } from '../../results/clients/recovery.ts';
import { inSeconds } from '../../results/figures.ts';
import { maxStallIn, type RunRecord } from '../../results/record.ts';
import { count, counted } from '../../util/text/counted.ts';

type Failure = FailedCall & { client: string };

/**
 * Judges the calls of an application on all clients. The message lists the problems, the longest stall, then
 * `extraFacts`.
 */
export function judgeCalls(
  who: string,
  applications: readonly Application[],
  record: RunRecord,
  { mayFail, problems, extraFacts }: { mayFail: boolean; problems: Judgement[]; extraFacts: string[] },
): Judgement {
  const [worst] = applications.toSorted((a, b) => longestGapMs(b) - longestGapMs(a));
  const ranToTheEnd = applications.some(({ isBack }) => isBack !== undefined);
  if (worst === undefined || !ranToTheEnd)
    return { verdict: 'unknown', message: `${who} did not run to the end` };
  const flood = failuresOf(applications).find(isFlood);
  const parts: Judgement[] = [];
  if (flood) parts.push({ verdict: 'unknown', message: `${who} could not be measured: ${quoted(flood)}` });
  parts.push(...judgeRecovery(who, applications));
  if (mayFail) parts.push(...applications.flatMap((each) => judgeOnAndOff(who, each, record)));
  parts.push(...judgeFailures(who, applications, mayFail));
  if (flood === undefined) {
    const subject = parts.length === 0 ? who : 'it';
    parts.push(judgeStall(subject, worst, applications, maxStallIn(record) ?? Infinity));
  }
  const judgements = [...problems, ...parts];
  const messages = [...judgements.map(({ message }) => message), ...extraFacts];
  return { ...combineJudgements(judgements), message: messages.join('; ') };
}

/** Returns the failed calls of all clients, the earliest first. */
function failuresOf(applications: readonly Application[]): Failure[] {
  return applications
    .flatMap(({ client, failures }) => failures.map((each) => ({ client, ...each })))
    .sort((a, b) => a.atMs - b.atMs);
}

/** Returns true if the call was stopped because it printed too much output. */
function isFlood(call: FailedCall | undefined): boolean {
  return call?.error === 'FLOOD';
}

function quoted(failure: Failure): string {
  return `call ${failure.call} on ${failure.client} ${callInWords(failure)}`;
}

function countCalls(applications: readonly Application[]): { total: number; failed: number } {
  const errors = applications.flatMap(({ samples }) => samples.error);
  return { total: errors.length, failed: errors.filter((error) => error !== null).length };
}

function judgeRecovery(who: string, applications: readonly Application[]): Judgement[] {
  return applications
    .filter(({ isBack, failures }) => isBack === false && !isFlood(failures.at(-1)))
    .map(({ client, unfinished }) => {
      const lastCall = unfinished ? `: call ${unfinished.call} ${callInWords(unfinished)}` : '';
      return { verdict: 'fail', message: `${who} did not recover on ${client}${lastCall}` };
    });
}

/** Nobody waits until the user's client keeps working, so two interruptions at the end prove nothing. */
const fewestInterruptions = 3;

/**
 * On a real cluster, calls that may fail must not keep failing. That does not hold for a client that failed
 * before the fault, too.
 */
function judgeOnAndOff(who: string, { client, samples }: Application, record: RunRecord): Judgement[] {
  const calls = operationsOf(samples);
  const beganMs = record.windows[0]?.startMs ?? Infinity;
  const failedBefore = calls.some(({ error, endMs }) => error !== null && endMs < beganMs);
  if (record.measurement === undefined || failedBefore) return [];
  const limitSeconds = maxStallIn(record) ?? Infinity;
  const periods = onAndOffPeriods(calls, samples.intervalMs).filter(({ hasFailures }) => hasFailures);
  return periods.flatMap(({ startMs, endMs, interruptions }): Judgement[] => {
    const finding = `${who} worked only on and off on ${client}`;
    if (endMs === Infinity && interruptions >= fewestInterruptions)
      return [{ verdict: 'fail', message: `${finding} until the end` }];
    const lastMs = endMs === Infinity ? (calls.findLast(({ error }) => error !== null)?.endMs ?? 0) : endMs;
    const lengthMs = lastMs - startMs - samples.intervalMs;
    if (lengthMs <= 1000 * limitSeconds) return [];
    return [
      { verdict: 'fail', message: `${finding} for ${inSeconds(lengthMs)} (the limit is ${limitSeconds} s)` },
    ];
  });
}

function judgeFailures(who: string, applications: readonly Application[], mayFail: boolean): Judgement[] {
  const first = failuresOf(applications).find((each) => !isFlood(each));
  if (first === undefined) return [];
  const { total, failed } = countCalls(applications);
  const example = failed > 1 ? `first, ${quoted(first)}` : quoted(first);
  const message = `${who} failed in ${count(failed)} of ${counted(total, 'call')}; ${example}`;
  return [{ verdict: mayFail ? 'pass' : 'fail', message }];
}

/** Judges the longest time without a successful call, which the application `worst` had. */
function judgeStall(
  subject: string,
  worst: Application,
  applications: readonly Application[],
  limitSeconds: number,
): Judgement {
  const seconds = longestGapMs(worst) / 1000;
  const isOverLimit = seconds - worst.samples.intervalMs / 1000 > limitSeconds;
  const verdict = isOverLimit ? 'fail' : 'pass';
  const bound = worst.isBack === false || worst.unfinished ? 'at least' : 'up to';
  const detail = isOverLimit ? `${worst.client}; the limit is ${limitSeconds} s` : worst.client;
  const stall = `${subject} went ${bound} ${seconds.toFixed(1)} s without a success (${detail})`;
  const { total, failed } = countCalls(applications);
  if (failed > 0) return { verdict, message: stall };
  return { verdict, message: `${stall}, and none of ${counted(total, 'call')} failed` };
}
