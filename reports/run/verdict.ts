import { toleratedProblemsOf } from '../../lab/results/health.ts';
import {
  lostOnlyOnDisk,
  replicaWithLostWrites,
  unreadReplicas,
  whyUnchecked,
} from '../../lab/results/missing-writes.ts';
import { splitsOf } from '../../lab/results/overlaps.ts';
import { hasUntestedLocks, longestLockWait } from '../../lab/results/lock-wait.ts';
import {
  hasLoss,
  worstOf,
  type CheckResult,
  type ClientResult,
  type RunRecord,
  type Verdict,
  type Window,
} from '../../lab/results/record.ts';
import { historyOf } from '../../lab/results/state/history.ts';
import { secondsWithoutSafeServer } from '../../lab/results/state/owed-service.ts';
import { isLostInSplitBrain, isLostInStaleTakeover } from '../../lab/results/state/loss-causes.ts';
import { isTrouble } from '../../lab/results/state/story/story-line.ts';
import { storyLinesOf } from '../../lab/results/state/story/story-lines.ts';
import { outagesOf } from '../../lab/results/state/story/outages.ts';
import { sum } from '../../lab/results/figures.ts';
import { capitalised, listed, shortSeconds } from '../shared/figures.ts';
import { counted } from '../../lab/util/counted.ts';
import { sumByName } from '../../lab/util/statistics.ts';
import { loopSentences, steppedInSentence } from './repair-sentences.ts';
import { storiesOf } from './story.ts';
import { confirmedFindings } from './findings.ts';
import {
  isOverLimit,
  failedStallCheck,
  limitSentence,
  mainOutage,
  stallChecks,
  stallSentences,
} from './stall-sentences.ts';
import { settingOf } from '../../lab/results/state/story/name-settings.ts';
import { lostByCrash, factsOf } from './finding-evidence.ts';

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

/** Sums up a run in a few sentences, starting with the worst result and its cause. Gives no figures if the test setup broke. */
export function verdictSentence(record: RunRecord): string {
  return verdictSentences(record).join(' ');
}

export function verdictSentences(record: RunRecord): string[] {
  if (record.broken !== null)
    return [
      ...loopSentences(record),
      ...incidentSentences(record, ''),
      `The run could not be judged: ${record.broken.split('\n')[0] ?? ''}`,
    ];
  const harms = harmSentences(record);
  const stalls = [...stallSentences(record), steppedInSentence(record)];
  const incidents = incidentSentences(record, [...harms, ...stalls].join(' '));
  const check = leadingCheck(record);
  const main = mainOutage(record);
  // Unless data is in danger, begin with the stall if it failed the run, or if its sentence gives the cause.
  const hasCause = main?.isClean === false && main.causes.length > 0;
  const isDataSafe = !hasLoss(record.clients) && twoPrimariesSeconds(record) === 0;
  const isStallFirst =
    check === undefined
      ? harms.length === 0 || (isDataSafe && (failedStallCheck(record) || hasCause))
      : hasCause && ['no-failed-operation', 'served-when-owed', 'service-returns'].includes(check.name);
  const results = [...harms, ...incidents, ...(check ? [sentence(check.message)] : [])];
  const unchecked = uncheckedSentence(record);
  const isFailed = record.verdict === 'fail';
  const loops = loopSentences(record);
  const isLoopFirst = isDataSafe && record.verdict !== 'pass';
  const applications = record.checks.filter(isApplicationCheck);
  const leading = applications.filter(
    ({ verdict }) =>
      verdict !== 'pass' && harms.length === 0 && check === undefined && !failedStallCheck(record),
  );
  return [
    ...leading.map(({ message }) => sentence(message)),
    isFailed ? '' : unchecked,
    ...(isLoopFirst ? loops : []),
    ...(isStallFirst ? [...stalls, ...results] : [...results, ...stalls]),
    ...(isLoopFirst ? [] : loops),
    neverWroteSentence(record.clients),
    record.checks.some(({ name, verdict }) => name === 'no-failed-operation' && verdict === 'fail')
      ? ''
      : failedWritesSentence(record.clients),
    unchecked === '' ? noLossSentence(record) : isFailed ? unchecked : '',
    hasUntestedLocks(record) ? 'File locks were not tested, because NFS is not the main service.' : '',
    ...toleratedProblemsOf(record.final?.health ?? []).map(sentence),
    limitSentence(record),
    ...applications.filter((each) => !leading.includes(each)).map(({ message }) => sentence(message)),
  ].filter((each) => each !== '');
}

/** Returns true for a check of the user's own client or load. The summary always includes the whole message of such a check. */
const isApplicationCheck = ({ name }: CheckResult): boolean =>
  name === 'own-client-works' || name === 'load-works';

/** Turns a clause into a sentence. Only common first words are capitalised, so that names of machines and programs keep their case. */
const sentence = (clause: string): string =>
  `${clause.replace(/^(?:the|an?|both|fencing|writes|no|nothing|your) /, capitalised)}.`;

/** Returns the failed check that a summary begins with, if neither a stall nor a loss explains the verdict. */
function leadingCheck(record: RunRecord): CheckResult | undefined {
  if (record.broken !== null || failedStallCheck(record) || harmSentences(record).length > 0)
    return undefined;
  const failed = record.checks.filter((each) => each.verdict === 'fail' && !isApplicationCheck(each));
  return failed.find(({ name }) => name === 'no-failed-operation') ?? failed[0];
}

/** Returns the checks that did not pass. `isInSummary` is true if the summary already explains the result of that check. */
export function checksNotPassed(record: RunRecord): (CheckResult & { isInSummary: boolean })[] {
  const explained = new Map<string | undefined, boolean>([
    ...stallChecks.map(
      (name) => [name, outagesOf(record).some((each) => isOverLimit(each, record))] as const,
    ),
    ['no-acknowledged-write-lost', record.clients.some(({ acknowledged }) => acknowledged > 0)],
    ['never-two-active', twoPrimariesSeconds(record) > 0],
    ['locks-kept', record.locks?.outcome === 'lost'],
    [leadingCheck(record)?.name, true],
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

/**
 * Returns up to two sentences about serious events, and about fencing that the story does not show. If no other sentence
 * gives a cause, the first problem of the run counts as serious, too.
 */
function incidentSentences(record: RunRecord, summarySoFar: string): string[] {
  const needsFirstProblem =
    (record.verdict !== 'pass' && summarySoFar === '') ||
    leadingCheck(record) !== undefined ||
    mainOutage(record) === undefined;
  const { storyLines } = storyLinesOf(record);
  const first = needsFirstProblem ? storyLines.find(isTrouble) : undefined;
  const shown = storiesOf(record).find(({ isMain }) => isMain)?.rows ?? [];
  const texts = [
    ...storyLines.filter((each) => each.category === 'serious' || each === first),
    ...storyLines.filter(
      ({ endsRunningServer, text }) =>
        endsRunningServer && !shown.some(({ event }) => event.startsWith(text)),
    ),
  ].map(({ text }) => text);
  return [...new Set(texts)]
    .filter((text) => !summarySoFar.includes(text))
    .slice(0, 2)
    .map(sentence);
}

/** Returns sentences about lost data, two active servers and a lost lock, with their causes if these are known. */
function harmSentences(record: RunRecord): string[] {
  const were = (n: number, what: string): string[] =>
    n === 0 ? [] : [`${counted(n, 'acknowledged write')} ${n === 1 ? 'was' : 'were'} ${what}`];
  const missingOnDisk = sum(record.clients.map(lostOnlyOnDisk));
  const loss = [
    ...were(sum(record.clients.map(({ lost }) => lost ?? 0)) - missingOnDisk, 'lost'),
    ...were(missingOnDisk, 'still readable but missing on the disk of a server'),
    ...were(sum(record.clients.map(({ damaged }) => damaged ?? 0)), 'damaged'),
  ].join(', and ');
  const seconds = twoPrimariesSeconds(record);
  const wasFencingTried = record.events.some(({ kind }) => kind.startsWith('fence'));
  const split = `both servers were active for ${shortSeconds(seconds)}${wasFencingTried ? '' : ', and neither was fenced'}`;
  const holder = replicaWithLostWrites(record.clients);
  const staleNodes = historyOf(record)
    .filter((each) => isLostInStaleTakeover(record, each) && each.event.node !== holder)
    .map(({ event }) => event.node);
  const stale =
    staleNodes.length === 0
      ? undefined
      : `${[...new Set(staleNodes)].join(' and then ')} took over with old data`;
  const findings =
    record.verdict === 'fail'
      ? confirmedFindings(record).filter(({ id }) => id !== 'fails-back' || wasFailbackHarmful(record))
      : [];
  const asyncCause = findings.find(({ id }) => id === 'async-export' || id === 'async-replication')?.harm;
  const isSplitToBlame = loss === '' ? seconds > 0 : isLostInSplitBrain(record);
  const cause =
    isSplitToBlame && (stale === undefined || wroteDuringSplit(record)) ? split : (stale ?? asyncCause);
  const why =
    cause === undefined ? (findings.length > 0 ? '' : `; ${lossHint(record)}`) : `, because ${cause}`;
  // `harm` is the consequence of an audit finding that this run showed. Skip a failed fencing, which has its own sentence.
  const predicted = findings.flatMap(({ id, harm }) => (/^(?:no-fencing|fence-delay)/.test(id) ? [] : harm));
  return [
    ...(loss === '' ? [] : [loss + why]),
    ...(holder === undefined ? [] : [`the disk of ${holder} still has these writes`]),
    ...record.clients
      .filter(({ lost, acknowledged }) => lost === acknowledged && lost > 0)
      .map(({ name }) => `the loss includes every write of ${name}`),
    ...(seconds > 0 && (loss === '' || cause !== split) ? [split] : []),
    ...(record.locks?.outcome === 'lost' &&
    !findings.some(({ id }) => id === 'server-scope' || id === 'state-stays-behind')
      ? ['a file lock was lost']
      : []),
    ...(cause === undefined && predicted.length > 0
      ? [[...new Set(predicted)].slice(0, 2).join(', and ')]
      : []),
  ].map(sentence);
}

const unsafeSetting = /protocol=A|(?:fsync|synchronous.commit|flush[\w-]*)=(?:off|no|[02])\b|nobarrier/;

/** Says where to look for a loss that no event explains. */
function lossHint(record: RunRecord): string {
  const protocol = record.settings['drbd.protocol'];
  if (protocol === 'A' && lostByCrash(factsOf(record)))
    return `${settingOf(record, ['drbd.protocol']) ?? ''} acknowledges writes before the peer has them`;
  const [unsafe] = Object.entries(record.settings).find((each) => unsafeSetting.test(each.join('='))) ?? [];
  if (unsafe !== undefined) return `the events do not show why. See ${settingOf(record, [unsafe]) ?? ''}`;
  const isNfs = 'nfs.mountOptions' in record.settings;
  const suspect = isNfs ? 'a cache, such as an async export' : 'a cache, or a script that replaces data';
  const hint =
    protocol === 'C' && lostByCrash(factsOf(record))
      ? `. No takeover with old data explains it, so look for ${suspect}`
      : '';
  return `the events do not show why${hint}`;
}

/** Returns true if the service ended up on the wrong server, or if the stall of a failback exceeded its limit. */
const wasFailbackHarmful = (record: RunRecord): boolean =>
  record.checks.some(({ name, verdict }) => name === 'service-on-expected-node' && verdict === 'fail') ||
  outagesOf(record).some(
    (each) => isOverLimit(each, record) && each.story.some(({ isFailback }) => isFailback),
  );

/** Says for how long during a stall no server could have served safely, which is not the cluster's fault; empty if under a second. */
export function unavoidableStallSentence(window: Window, record: Pick<RunRecord, 'events'>): string {
  const stall = window.stalls.find(({ client }) => client === window.worst);
  const seconds = stall === undefined ? 0 : secondsWithoutSafeServer(historyOf(record), stall);
  return seconds < 1 ? '' : `For ${shortSeconds(seconds)} of it, no server could have served safely.`;
}

/** Returns the lines after the first one of an infrastructure failure's message, such as the last lines of a console log. */
export function brokenDetail(record: RunRecord): string[] {
  return (record.broken ?? '').split('\n').slice(1);
}

/** Returns true if the client with the longest stall had not resumed writing when the window ended. */
export function isStallUnfinished(window: Window): boolean {
  return window.stalls.some((stall) => stall.client === window.worst && stall.open);
}

/** Says how long no client could lock a file, and why; empty unless that wait was over 1 s longer than the longest stall. */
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

function failedWritesSentence(clients: readonly ClientResult[]): string {
  const errors = sumByName(clients.map((client) => client.errors));
  const failed = sum(Object.values(errors));
  return failed === 0 ? '' : `${counted(failed, 'write')} failed with ${Object.keys(errors).join(', ')}.`;
}

function twoPrimariesSeconds(record: RunRecord): number {
  return Math.max(0, ...splitsOf(record).map(({ fromMs, toMs }) => toMs - fromMs)) / 1000;
}

function wroteDuringSplit(record: RunRecord): boolean {
  return splitsOf(record).some(({ fromMs, toMs }) =>
    record.clients.some(({ samples }) =>
      samples.endMs.some((ms, n) => ms > fromMs && ms < toMs && samples.error[n] === null),
    ),
  );
}

/** Says why lost writes may have gone undetected; empty if all acknowledged writes were read back. */
function uncheckedSentence(record: RunRecord): string {
  if (record.twin?.writes === false) return 'These clients only send requests; no data was checked.';
  const clients = record.clients.filter(({ acknowledged }) => acknowledged > 0);
  if (clients.length === 0) return '';
  const unread = clients.filter(({ lost, damaged }) => lost === null || damaged === null);
  if (unread.length > 0)
    return `The data was not checked: the writes of ${listed(unread.map(({ name }) => name))} could not be read back.`;
  const [why] = [...clients.flatMap((client) => whyUnchecked(client) ?? []), ...unreadReplicas(record)];
  // Leave out the output of a failed command, because the message of the check already has it.
  return why === undefined ? '' : `The data was not fully checked: ${why.split(': ')[0] ?? ''}.`;
}

function noLossSentence({ clients, unseenLoss, applications }: RunRecord): string {
  if (hasLoss(clients) || clients.every(({ acknowledged }) => acknowledged === 0)) return '';
  if (applications !== undefined) return 'The built-in writers lost no data.';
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
