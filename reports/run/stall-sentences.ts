import { highest, sum, shortSeconds } from '../../lab/results/figures.ts';
import { secondsUntilRepair } from '../../lab/results/clients/final-repair.ts';
import { phaseLabel } from '../../lab/results/phases.ts';
import { maxStallIn, worstOf, type RunRecord, type Window } from '../../lab/results/record.ts';
import { toleratedSeconds } from '../../lab/results/clients/stalls-outside-windows.ts';
import { becauseOf, causeKey, outagesOf, type Outage } from '../../lab/explain/outages.ts';
import { phaseNameOf } from '../../lab/explain/phases.ts';
import type { StallPart } from '../../lab/explain/divide-stall.ts';
import { counted } from '../../lab/util/text/counted.ts';
import { listed, moment } from '../shared/figures.ts';
import { seesOnlyClients, whatStalls } from './measurement.ts';
import { failedStallCheck, mainOutage, budgetOf } from '../../lab/explain/main-outage.ts';
import { confirmedFindings } from '../../lab/advice/confirmed-findings.ts';

/**
 * Returns the length of an outage. If the outage never ended, or lab had to step in, that is only a lower
 * bound.
 */
export function lengthOf(outage: Outage, record: RunRecord): string {
  const untilRepair = secondsUntilRepair(record, outage);
  if (untilRepair !== undefined) return `at least ${shortSeconds(untilRepair)}`;
  return `${outage.open ? 'at least ' : ''}${shortSeconds(outage.seconds)}`;
}

export function stallSentences(record: RunRecord): { main: string[]; others?: string[] } {
  const outages = outagesOf(record);
  const main = mainOutage(record);
  if (main === undefined) {
    if (record.clients.every(({ acknowledged }) => acknowledged === 0))
      return { main: ['No write was acknowledged.'] };
    if (worstOf(record.windows) === undefined) return { main: ['No stall was measured.'] };
    const clients = record.clients.map(({ name }) => name);
    return { main: [`${whatStalls(record, clients)} stall for less than a second.`] };
  }
  const subjectOf = (some: readonly Outage[]): string =>
    whatStalls(
      record,
      some.map(({ client }) => client),
    );
  const length = (outage: Outage): string => lengthOf(outage, record);
  const hasSteppedIn = (outage: Outage): boolean => secondsUntilRepair(record, outage) !== undefined;
  const clauses = (toList: readonly Outage[]): string =>
    listed(toList.slice(0, 3).map((each, n) => length(each) + whenClause(each, toList[n - 1], record))) +
    (toList.length > 3
      ? `, and ${counted(toList.length - 3, 'more time')} (the longest: ${length(highest(toList.slice(3), ({ seconds }) => seconds) ?? main)})`
      : '');
  const needsNoCause = (each: Outage): boolean => (seesOnlyClients(record) ? !each.open : each.isClean);
  if (outages.every((each) => needsNoCause(each) && !hasSteppedIn(each)) && !failedStallCheck(record))
    return {
      main: [
        `${subjectOf(outages)} stall for ${outages[0]?.open === true ? '' : 'up to '}${clauses(outages)}.`,
      ],
    };
  const others = outages.filter((each) => each !== main);
  const services = [...new Set(others.flatMap(({ service }) => service ?? []))];
  const toOthers = services.length === 0 ? '' : ` to ${services.join(' or ')}`;
  const keysOf = ({ causes }: Outage): string => causes.map(causeKey).join();
  const sameCause = main.causes.length > 0 && others.every((each) => keysOf(each) === keysOf(main));
  const toMain = main.service === undefined ? '' : ` to ${main.service}`;
  const opening = `${subjectOf([main])}${toMain} stall for ${clauses([main])}`;
  const sameReason = sameCause ? ', for the same reason' : '';
  return {
    main: [
      ...causeSentences(opening, main, record),
      ...(main.open && !hasSteppedIn(main) ? ['They are still stalled at the end of the run.'] : []),
    ],
    others:
      others.length === 0
        ? []
        : [`${subjectOf(others)}${toOthers} also stall for ${clauses(others)}${sameReason}.`],
  };
}

/**
 * Returns a clause such as ` when nfs01 is halted`. Uses the window's title if it names a machine, else an
 * event or a time.
 */
function whenClause(outage: Outage, previous: Outage | undefined, record: RunRecord): string {
  const { windows, trigger, startMs, isClean, causes } = outage;
  if (record.kind === 'real') return whenMeasured(outage, record);
  const [window] = windows;
  const [subject = '', ...rest] = window?.title.split(' ') ?? [];
  const machines = ['both', ...Object.keys(record.versions), ...record.faults.map(({ node }) => node)];
  const titleNamesMachine =
    rest.length > 0 && [subject, ...rest].some((word) => machines.includes(word) || /[a-z]\d+$/.test(word));
  const isSameNode = /\d$/.test(subject) && previous?.windows[0]?.title.startsWith(`${subject} `) === true;
  if (titleNamesMachine && window !== previous?.windows[0])
    return ` when ${[isSameNode ? 'it' : subject, ...rest].join(' ')}`;
  if (trigger !== undefined) return ` when ${trigger.text}`;
  const failback = causes.find(({ id }) => id === 'failback');
  const isOnlyCause = isClean || causes.length > 1 || outage !== mainOutage(record);
  return failback !== undefined && isOnlyCause
    ? ` when ${failback.because}`
    : ` starting ${moment(startMs)} into the run`;
}

/** Completes the opening with the first cause of an outage, and gives each further cause a sentence. */
function causeSentences(opening: string, outage: Outage, record: RunRecord): string[] {
  // With other causes beside it, or in a clean outage, the failback is what `whenClause` names.
  const isFailbackTold =
    !seesOnlyClients(record) && outage.trigger === undefined && (outage.isClean || outage.causes.length > 1);
  const causes = outage.causes.filter(({ id }) => id !== 'failback' || !isFailbackTold);
  const clauses = [
    opening + becauseOf(causes.slice(0, 1)),
    ...causes.slice(1).map((cause) => `They also wait${becauseOf([cause]).slice(1)}`),
  ];
  const remark = seesOnlyClients(record) ? '' : remarkOn({ ...outage, causes }, record);
  return clauses.map((clause, n) => `${clause}${n === clauses.length - 1 ? remark : ''}.`);
}

/** Returns a clause about what the causes leave open or, if none is known, about the longest phase; may be empty. */
function remarkOn(outage: Outage, record: RunRecord): string {
  const seconds = secondsUntilRepair(record, outage) ?? outage.seconds;
  // The finding, which follows the summary, says why nothing took over.
  const isPredicted =
    outage.unexplainedSeconds === 0 && confirmedFindings(record).some(({ id }) => id === 'no-takeover');
  const unknown = isPredicted ? '' : unknownClause({ ...outage, seconds });
  if (outage.causes.length > 0)
    return unknown + (seconds < outage.seconds || record.measurement ? '' : retriesClause(outage));
  if (unknown !== '') return unknown;
  // The service may have been waiting for what the scenario did meanwhile, so no step can be blamed.
  return outage.isInterrupted || seconds < outage.seconds
    ? '; lab does not know why it lasted so long'
    : longestPhaseClause(outage);
}

function unknownClause({ causes, unexplainedSeconds, seconds }: Outage): string {
  if (unexplainedSeconds === 0)
    return causes.some(({ strength }) => strength === 'symptom') ? '; lab does not know why' : '';
  if (unexplainedSeconds <= seconds - 1)
    return `; lab cannot explain ${shortSeconds(unexplainedSeconds)} of it`;
  return causes.length > 0 ? '; lab cannot explain why it lasted so long' : '; lab cannot explain it';
}

const secondsOf = (parts: readonly StallPart[]): number =>
  sum(parts.map(({ fromMs, toMs }) => toMs - fromMs)) / 1000;

function retriesClause({ divided: { parts }, seconds }: Outage): string {
  const last = parts.slice(parts.findLastIndex(({ claim }) => claim?.id !== 'client-waits') + 1);
  const retrySeconds = secondsOf(last.filter(({ claim }) => claim?.phase === 'reconnect'));
  if (retrySeconds <= Math.max(seconds / 4, toleratedSeconds)) return '';
  return `; the last ${shortSeconds(retrySeconds)} are spent waiting for the clients to retry`;
}

function longestPhaseClause({ divided, seconds }: Outage): string {
  const byPhase = [...Map.groupBy(divided.parts, (part) => phaseNameOf(part, divided))];
  const [name = 'write', parts = []] = highest(byPhase, ([, each]) => secondsOf(each)) ?? [];
  if (['write', 'trouble', 'unexplained'].includes(name)) return '';
  const share = secondsOf(parts) > seconds / 2 ? 'most of it' : 'the longest part';
  // A remark after the timer, such as one on portblock, is for the table of phases. Here it would read as advice.
  const setting = parts[0]?.phaseClaim?.setting?.split('; ')[0];
  return `; ${share} is the phase “${phaseLabel(name)}”${setting === undefined ? '' : `, which depends on ${setting}`}`;
}

/** States the longest stall that passes, and where that figure comes from. */
export function limitSentence(record: RunRecord): string {
  const main = mainOutage(record);
  const budget = main === undefined ? worstOf(record.windows)?.budget : budgetOf(main, record);
  if (record.windows.length === 0 || (main === undefined && budget === undefined)) return '';
  const maxStall = maxStallIn(record);
  if (!hasCheck(record, 'stall-within-budget')) return limitWithoutBudget(record, maxStall);
  if (maxStall !== undefined && (budget !== undefined || maxStall < toleratedSeconds))
    return `The limit for a stall is ${shortSeconds(maxStall)} (--max-stall).`;
  if (budget === undefined)
    return `The scenario expected no stall at that point of the run, so the limit is ${toleratedSeconds} s.`;
  const source =
    budget.terms[0]?.name === 'no takeover'
      ? 'because the scenario expects no takeover'
      : 'calculated from the settings and the scenario';
  return `The limit for ${nameOfMainStall(record)} is ${shortSeconds(budget.seconds)}, ${source}.`;
}

const hasCheck = ({ checks }: RunRecord, name: string): boolean => checks.some((each) => each.name === name);

function limitWithoutBudget(record: RunRecord, maxStall: number | undefined): string {
  const canHaveLimit = hasCheck(record, 'stall-when-owed');
  if (canHaveLimit && maxStall !== undefined)
    return `The limit for a stall is ${shortSeconds(maxStall)} (--max-stall), not counting time when no server could safely run the service.`;
  if (record.verdict === 'fail') return '';
  return canHaveLimit
    ? 'This scenario has no limit for a stall; --max-stall sets one.'
    : 'This scenario has no limit for a stall; to set one, add the check stallWithinBudget.';
}

function nameOfMainStall(record: RunRecord): string {
  const main = mainOutage(record);
  if (main === undefined || outagesOf(record).length < 2) return 'this stall';
  return `the ${shortSeconds(secondsUntilRepair(record, main) ?? main.seconds)} stall`;
}

/** Returns the stall of a client as a cell of a table. */
export function stallIn({ stalls, without: excludedClient }: Window, client: string): string {
  const stall = stalls.find((each) => each.client === client);
  if (stall === undefined && client === excludedClient) return 'not measured';
  return stall === undefined ? 'no writes' : `${stall.open ? '> ' : ''}${shortSeconds(stall.seconds)}`;
}

const maxCommandLength = 80;

/**
 * lab does not know what the operator's command does, so it only says that the first outage came after it.
 */
function whenMeasured(outage: Outage, record: RunRecord): string {
  const { command = null } = record.measurement ?? {};
  const first = outagesOf(record).find(({ startMs }) => startMs > (command?.startedMs ?? Infinity) - 1000);
  if (command === null || outage !== first) return ` starting ${moment(outage.startMs)} into the run`;
  const { text } = command;
  return ` after “${text.length > maxCommandLength ? `${text.slice(0, maxCommandLength)}…` : text}”`;
}
