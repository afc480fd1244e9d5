import { combineJudgements, type Judgement } from '../../check.ts';
import {
  callInWords,
  longestGapMs,
  type Application,
  type FailedCall,
} from '../../results/clients/applications.ts';
import { drillStallsOf } from '../../results/clients/drill-stalls.ts';
import { isOwnClient, machineOf } from '../../results/clients/own-client.ts';
import { highest } from '../../results/figures.ts';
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
  parts.push(...judgeFailures(who, applications, mayFail));
  if (flood === undefined) {
    const subject = parts.length === 0 ? who : 'it';
    parts.push(
      record.kind === 'built'
        ? judgeStall(subject, worst, applications, maxStallIn(record) ?? Infinity)
        : judgeDrillStall(subject, applications, record),
    );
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

/** On a real cluster, the stall of the user's client counts for the recovery time, so it is that figure. */
function judgeDrillStall(
  subject: string,
  applications: readonly Application[],
  record: RunRecord,
): Judgement {
  const stalls = drillStallsOf(record).filter(({ client }) => isOwnClient(client));
  const longest = highest(stalls, ({ seconds }) => seconds);
  if (longest === undefined) return { verdict: 'unknown', message: `${subject} was not measured` };
  const limitSeconds = maxStallIn(record) ?? Infinity;
  const isOverLimit = longest.seconds > limitSeconds;
  const unended = stalls.find(({ open }) => open);
  const machine = machineOf(longest.client);
  const detail = isOverLimit ? `${machine}; the limit is ${limitSeconds} s` : machine;
  const stall = `${subject} stalled for ${longest.open ? 'at least' : 'up to'} ${longest.seconds.toFixed(1)} s (${detail})`;
  if (unended !== undefined && applications.every(({ isBack }) => isBack === true))
    return {
      verdict: 'fail',
      message: `${stall}, and worked only on and off on ${machineOf(unended.client)} until the end`,
    };
  return { verdict: isOverLimit ? 'fail' : 'pass', message: stall + noFailureClause(applications) };
}

function noFailureClause(applications: readonly Application[]): string {
  const { total, failed } = countCalls(applications);
  return failed > 0 ? '' : `, and none of ${counted(total, 'call')} failed`;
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
  return { verdict, message: stall + noFailureClause(applications) };
}
