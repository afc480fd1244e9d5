import { toleratedProblemsOf } from '../../lab/results/cluster/health.ts';
import { unreadReplicas, whyUnchecked } from '../../lab/results/clients/missing-writes.ts';
import { traitsOf } from '../../lab/results/harms.ts';
import { isOwnClient } from '../../lab/results/clients/own-client.ts';
import { hasUntestedLocks, longestLockWait } from '../../lab/results/clients/lock-wait.ts';
import {
  hasLoss,
  onlyConnects,
  worstOf,
  writesData,
  type CheckResult,
  type ClientResult,
  type RunRecord,
  type Verdict,
  type Window,
} from '../../lab/results/record.ts';
import { historyOf } from '../../lab/explain/history/history.ts';
import { secondsWithoutSafeServer } from '../../lab/explain/history/owed-service.ts';
import { runOf } from '../../lab/explain/evidence/run.ts';
import { outagesOf } from '../../lab/explain/outages.ts';
import { happeningsOf } from '../../lab/explain/story/happenings.ts';
import { isTrouble, topicOf, type StoryLine } from '../../lab/explain/story/story-line.ts';
import { sum, shortSeconds } from '../../lab/results/figures.ts';
import { listed } from '../shared/figures.ts';
import { loopSentences, steppedInSentence } from './repair-sentences.ts';
import { storiesOf } from './story.ts';
import { harmSentences, sentence, twoActiveSeconds } from './harm-sentences.ts';
import { failedWritesSentence, healthyStatusSentence, onAndOffSentence } from './client-answers.ts';
import { loadSentences } from './load.ts';
import { objectiveSentences } from './objectives.ts';
import { provisoSentences } from './provisos.ts';
import { limitSentence, stallSentences } from './stall-sentences.ts';
import { doubtSentences, nameChangeSentences, takeoverSentence } from './measurement.ts';
import { isOverLimit, failedStallCheck, mainOutage, stallChecks } from '../../lab/explain/main-outage.ts';
import { troubleSentences } from './trouble-sentences.ts';

type Judged = Pick<RunRecord, 'verdict' | 'broken'>;

/** Returns the verdict to show, which is always `unknown` after an infrastructure failure. */
export function shownVerdict({ verdict, broken }: Judged): Verdict {
  return broken === null ? verdict : 'unknown';
}

export function countVerdicts(records: readonly Judged[]): Record<Verdict, number> {
  const counts = { pass: 0, fail: 0, unknown: 0 };
  for (const record of records) counts[shownVerdict(record)] += 1;
  return counts;
}

/**
 * Sums up a run in a few sentences, starting with the worst result and its cause. Gives no figures if the
 * test setup broke.
 */
export function verdictSentence(record: RunRecord): string {
  const { lead, rest } = summarySentences(record);
  return [...lead, ...rest, ...provisoSentences(record), ...loadSentences(record)].join(' ');
}

interface Summary {
  /** What the clients suffered, and what led to that. */
  lead: string[];
  /** The health of the cluster, lab's own repair, what went well, and remarks. */
  rest: string[];
}

/**
 * Returns the sentences of the summary. The first one must tell why the run did not pass, so they come in
 * this order: a failure of the user's client or load, if nothing else failed; what could not be checked,
 * unless the run failed anyway; the stalls and the harm; and then whatever went well or is only a remark.
 */
export function summarySentences(record: RunRecord): Summary {
  if (record.broken !== null) {
    const reason = `The run could not be judged: ${record.broken.split('\n')[0] ?? ''}`;
    const told = [...loopSentences(record), ...incidentSentences(record)];
    return { lead: [...told, ...troubleSentences(record, told), reason], rest: [] };
  }
  const applications = record.checks.filter(isApplicationCheck);
  const hasOtherResult =
    harmSentences(record).length > 0 || decidingCheck(record) !== undefined || failedStallCheck(record);
  const soleFailures = applications.filter(({ verdict }) => verdict !== 'pass' && !hasOtherResult);
  const unchecked = uncheckedSentence(record);
  const isFailed = record.verdict === 'fail';
  const hasFailedWrites = record.checks.some(({ harm }) => harm === 'failed-writes');
  const results = resultSentences(record);
  const lead = [
    ...soleFailures.map(({ message }) => sentence(message)),
    ...(isFailed ? [] : [...doubtSentences(record), unchecked]),
    ...results.lead,
  ];
  const rest = [
    ...results.rest,
    ...(isFailed ? doubtSentences(record) : []),
    takeoverSentence(record),
    ...nameChangeSentences(record),
    neverWroteSentence(record.clients),
    hasFailedWrites ? '' : failedWritesSentence(record),
    healthyStatusSentence(record),
    unchecked === '' ? noLossSentence(record) : '',
    isFailed ? unchecked : '',
    hasUntestedLocks(record) ? 'File locks were not tested, because NFS is not the main service.' : '',
    ...toleratedProblemsOf(record.final?.health ?? []).map(sentence),
    ...(record.kind === 'built' ? [limitSentence(record)] : objectiveSentences(record)),
    ...applications.filter((each) => !soleFailures.includes(each)).map(({ message }) => sentence(message)),
  ];
  return { lead: lead.filter((each) => each !== ''), rest: rest.filter((each) => each !== '') };
}

/** Tells the stalls, the harm and any loop, with the most important first. */
function resultSentences(record: RunRecord): Summary {
  const check = decidingCheck(record);
  const main = mainOutage(record);
  const harms = harmSentences(record);
  const incidents = incidentSentences(record);
  const failure = check ? sentence(check.message) : '';
  const { main: stalls, others: otherStalls = [] } = stallSentences(record);
  const isLoopTold = main?.causes.some(({ id }) => id === 'restart-loop') === true;
  const loops = loopSentences(record).slice(isLoopTold ? 1 : 0);
  const troubles = troubleSentences(record, [...stalls, ...harms, ...incidents, failure]);
  const moreStalls = [...otherStalls, onAndOffSentence(record)];
  const repair = steppedInSentence(record);
  if (isStallFirst(record))
    return {
      lead: [...stalls, ...troubles, ...harms, ...incidents],
      rest: [...moreStalls, ...loops, repair, failure],
    };
  // The trouble says more than a check that has failed in consequence.
  if (main === undefined && check !== undefined && followsOutage(check) && troubles.length > 0) {
    const opening = `${stalls.join(' ').replace(/\.$/, '')}, but the check ${check.name} fails.`;
    return { lead: [opening, ...troubles], rest: [...incidents, ...loops, ...moreStalls, repair, failure] };
  }
  const isLoopFirst = isDataSafe(record) && record.verdict !== 'pass' && !isLoopTold;
  const lead = [...(isLoopFirst ? loops : []), ...harms, ...incidents, failure, ...stalls, ...troubles];
  return { lead, rest: [...moreStalls, repair, ...(isLoopFirst ? [] : loops)] };
}

const isDataSafe = (record: RunRecord): boolean => !hasLoss(record.clients) && twoActiveSeconds(record) === 0;

const followsOutage = (check: CheckResult): boolean => traitsOf(check).followsOutage === true;

/**
 * Unless data is in danger, a summary begins with the stall if that has failed the run, or if its sentence
 * gives the cause.
 */
function isStallFirst(record: RunRecord): boolean {
  const main = mainOutage(record);
  const hasCause = main?.isClean === false && main.causes.length > 0;
  const check = decidingCheck(record);
  if (check !== undefined) return (hasCause || (main?.unexplainedSeconds ?? 0) > 0) && followsOutage(check);
  // A run that passes has lost no more than its objective allows.
  if (record.kind !== 'built' && record.verdict === 'pass') return true;
  return harmSentences(record).length === 0 || (isDataSafe(record) && (failedStallCheck(record) || hasCause));
}

/**
 * Returns true for a check of the user's own client or load. The summary always includes the whole message of
 * such a check.
 */
const isApplicationCheck = ({ name }: CheckResult): boolean =>
  name === 'own-client-works' || name === 'load-works';

/**
 * Returns the failed check that explains the verdict, if neither a stall nor harm to the data does.
 */
function decidingCheck(record: RunRecord): CheckResult | undefined {
  if (record.broken !== null || failedStallCheck(record) || harmSentences(record).length > 0)
    return undefined;
  // The sentence about the stall already says what `clients-resume` has found.
  const failed = record.checks.filter(
    (each) => each.verdict === 'fail' && !isApplicationCheck(each) && each.name !== 'clients-resume',
  );
  // A fault that could not be healed is only a consequence if the cluster has failed too.
  const ofCluster = failed.find(({ name }) => name !== 'faults-proven');
  return failed.find(({ harm }) => harm === 'failed-writes') ?? ofCluster ?? failed[0];
}

/**
 * Returns the checks that did not pass. `isInSummary` is true if the summary already explains the result of
 * that check.
 */
export function checksNotPassed(record: RunRecord): (CheckResult & { isInSummary: boolean })[] {
  const explained = new Map<string | undefined, boolean>([
    ...stallChecks.map(
      (name) => [name, outagesOf(record).some((each) => isOverLimit(each, record))] as const,
    ),
    ['no-acknowledged-write-lost', record.clients.some(({ acknowledged }) => acknowledged > 0)],
    ['never-two-active', twoActiveSeconds(record) > 0],
    [
      'loss-within-rpo',
      record.checks.some(({ name, verdict }) => name === 'loss-within-rpo' && verdict === 'fail'),
    ],
    ['locks-kept', record.locks?.outcome === 'lost'],
    ['failover-seen', true],
    ['not-cut-short', true],
    ['clients-resume', true],
    [decidingCheck(record)?.name, true],
  ]);
  const isInSummary = (check: CheckResult): boolean =>
    record.broken === null
      ? explained.get(check.name) === true || isApplicationCheck(check)
      : check.verdict === 'unknown';
  return record.checks
    .filter(({ verdict }) => verdict !== 'pass')
    .map((check) => ({ ...check, isInSummary: isInSummary(check) }))
    .sort((a, b) => a.verdict.localeCompare(b.verdict));
}

/** A summary tells no more incidents than this. The story has all of them. */
const maxIncidents = 2;

/**
 * Tells serious events that are not among the causes of the main outage, and fencing that the story does not
 * show. If nothing else gives a cause, the first problem of the run counts as serious, too.
 */
function incidentSentences(record: RunRecord): string[] {
  const main = record.broken === null ? mainOutage(record) : undefined;
  const lines = happeningsOf(runOf(record));
  const needsFirstProblem = main === undefined || (main.isClean && decidingCheck(record) !== undefined);
  const first = needsFirstProblem && twoActiveSeconds(record) === 0 ? lines.find(isTrouble) : undefined;
  const hasStory = storiesOf(record).some(({ isMain }) => isMain);
  const incidents = lines.filter(
    (line) => line.category === 'serious' || line === first || (line.endsRunningServer === true && !hasStory),
  );
  const isCause = ({ event }: StoryLine): boolean =>
    main?.causes.some(
      (cause) => cause.event?.kind === event?.kind && cause.event?.subject === event?.subject,
    ) === true;
  const distinct = new Map(incidents.filter((line) => !isCause(line)).map((line) => [topicOf(line), line]));
  return [...distinct.values()].slice(0, maxIncidents).map(({ text }) => sentence(text));
}

/**
 * Says for how long during a stall no server could have served safely, which is not the cluster's fault;
 * empty if under a second.
 */
export function unavoidableStallSentence(window: Window, record: Pick<RunRecord, 'events'>): string {
  const stall = window.stalls.find(({ client }) => client === window.worst);
  const seconds = stall === undefined ? 0 : secondsWithoutSafeServer(historyOf(record), stall);
  return seconds < 1 ? '' : `For ${shortSeconds(seconds)} of it, no server could have served safely.`;
}

/**
 * Returns the lines after the first one of an infrastructure failure's message, such as the last lines of a
 * console log.
 */
export function brokenDetail(record: RunRecord): string[] {
  return (record.broken ?? '').split('\n').slice(1);
}

/**
 * Says how long no client could lock a file, and why; empty unless that wait was over 1 s longer than the
 * longest stall.
 */
export function lockWaitSentence(record: RunRecord): string {
  const wait = longestLockWait(record);
  if (wait === undefined || wait.seconds <= (worstOf(record.windows)?.stallSeconds ?? 0) + 1) return '';
  const graces = wait.phases.filter(({ name }) => name.startsWith('lock-grace'));
  const isMostlyGrace = sum(graces.map(({ seconds }) => seconds ?? 0)) > wait.seconds / 2;
  const settings = graces.map(({ governedBy = '' }) => governedBy).toSorted((a, b) => b.length - a.length)[0];
  const why = isMostlyGrace ? `, most of it the grace period of the NFS server (${settings ?? ''})` : '';
  return `File locks were unavailable for ${wait.open ? 'at least ' : ''}${shortSeconds(wait.seconds)}${why}.`;
}

function neverWroteSentence(clients: readonly ClientResult[]): string {
  const silent = clients.filter((client) => client.acknowledged === 0).map((client) => client.name);
  if (silent.length === 0 || silent.length === clients.length) return '';
  return `${listed(silent)} could not write at all.`;
}

const trialSentence =
  'This run was a trial of a tuning: lab ended it early, measured only the stall, and read no data back.';

/** Says why lost writes may have gone undetected; empty if all acknowledged writes were read back. */
function uncheckedSentence(record: RunRecord): string {
  if (record.isTrial === true) return trialSentence;
  if (record.clients.length > 0 && record.clients.every(({ name }) => isOwnClient(name))) return '';
  if (onlyConnects(record)) return 'These clients only send requests; no data was checked.';
  const clients = record.clients.filter((client) => client.acknowledged > 0 && writesData(client, record));
  if (clients.length === 0) return '';
  const unread = clients.filter(({ lost, damaged }) => lost === null || damaged === null);
  if (unread.length > 0)
    return `The data was not checked: the writes of ${listed(unread.map(({ name }) => name))} could not be read back.`;
  const [why] = [...clients.flatMap((client) => whyUnchecked(client) ?? []), ...unreadReplicas(record)];
  // Leave out the output of a failed command, because the message of the check already has it.
  return why === undefined ? '' : `The data was not fully checked: ${why.split(': ')[0] ?? ''}.`;
}

function noLossSentence(record: RunRecord): string {
  const { unseenLoss, applications, measurement, locks } = record;
  const clients = record.clients.filter(({ name }) => !isOwnClient(name));
  if (hasLoss(clients) || clients.every(({ acknowledged }) => acknowledged === 0)) return '';
  // A client that lab has lost may have lost writes, too.
  if (measurement?.targets.some(({ whyLost }) => whyLost !== undefined) === true)
    return `${listed(clients.map(({ name }) => name))} lost no data.`;
  if (applications !== undefined) return 'The built-in writers lost no data.';
  if (measurement !== undefined && locks?.outcome === 'kept')
    return 'No data was lost, and the file lock was kept.';
  return unseenLoss === undefined
    ? 'No data was lost.'
    : `No loss was found, but the NFS writer of this older run may have missed small losses (up to ${unseenLoss} writes per client).`;
}

/** Failed operations by errno name, as `EIO 34, EACCES 2`; empty when there were none. */
export function errorList(errors: Readonly<Record<string, number>>): string {
  return Object.entries(errors)
    .map(([name, operations]) => `${name} ${operations}`)
    .join(', ');
}
