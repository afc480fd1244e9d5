import { unreadReplicas, whyUnchecked } from '../../lab/results/missing-writes.ts';
import { overlapsOf } from '../../lab/results/overlaps.ts';
import { longestLockWait, type LockWait } from '../../lab/results/lock-wait.ts';
import { worstOf } from '../../lab/results/record.ts';
import type { ClientResult, RunRecord, Verdict, Window } from '../../lab/results/record.ts';
import { stallsOutside } from '../../lab/results/stalls-outside-windows.ts';
import { historyOf, promotesOldData, secondsWithoutSafeServer } from '../../lab/state/history.ts';
import { incidentsOf } from '../../lab/state/incidents.ts';
import { capitalised, shortSeconds } from '../shared/figures.ts';
import { counted } from '../../lab/util/counted.ts';
import { sumByName } from '../../lab/util/statistics.ts';
import { listed } from './explain/words.ts';

/** The verdict to show: a run whose rig broke is never anything but `unknown`. */
export function shownVerdict(record: RunRecord): Verdict {
  return record.broken === null ? record.verdict : 'unknown';
}

/** Sums up a run in a few short sentences. Of a broken run it gives no figures. */
export function verdictSentence(record: RunRecord): string {
  if (record.broken !== null)
    return [
      ...incidentSentences(record),
      `The run could not be judged: ${record.broken.split('\n')[0] ?? ''}`,
    ].join(' ');
  const unchecked = uncheckedSentence(record);
  return [
    ...incidentSentences(record),
    unchecked,
    stallSentence(record),
    ...record.windows.filter(stillOpen).map((window) => openSentence(window, record)),
    outsideSentence(record),
    silenceSentence(record.clients),
    failureSentence(record.clients),
    splitSentence(record),
    lossSentence(record, unchecked === ''),
    record.locks?.outcome === 'lost' ? 'A file lock was lost.' : '',
  ]
    .filter((sentence) => sentence !== '')
    .join(' ');
}

/** What went wrong first, if the run did not pass, and whatever is serious in any run. */
function incidentSentences(record: RunRecord): string[] {
  return incidentsOf(record)
    .filter(({ isSerious }, n) => isSerious || (n === 0 && record.verdict !== 'pass'))
    .slice(0, 3)
    .map(({ text }) => `${text.replace(/^(?:the|fencing) /, capitalised)}.`);
}

/** Says for how much of a stall the cluster is not to blame; empty if that is no noticeable part. */
export function blamelessSentence(
  window: Window | undefined,
  record: Pick<RunRecord, 'events' | 'faults'>,
): string {
  const stall = window?.stalls.find(({ client }) => client === window.worst);
  const seconds = stall === undefined ? 0 : secondsWithoutSafeServer(historyOf(record), stall);
  return seconds < notableSeconds
    ? ''
    : `For ${shortSeconds(seconds)} of it, no server could have served safely.`;
}

/** The other lines of the reason why a run broke, such as the end of a console. */
export function brokenDetail(record: RunRecord): string[] {
  return (record.broken ?? '').split('\n').slice(1);
}

/** True when the clients had not written again when the window ended. */
export function stillOpen(window: Window): boolean {
  return window.stalls.some((stall) => stall.client === window.worst && stall.open);
}

/** How long the worst stall of a window lasted that was still open at its end; null where it never ended. */
export function wholeStallSeconds(window: Window, record: RunRecord): number | null {
  const whole = stallsOutside(record).find(
    (stall) => stall.window === window.name && stall.client === window.worst,
  );
  return whole === undefined || whole.open ? null : whole.seconds;
}

/** Shorter stalls are mentioned only where there is no longer one. */
const notableSeconds = 1;

function stallSentence({ windows, stallSeconds, clients }: RunRecord): string {
  const worst = worstOf(windows);
  if (worst === undefined)
    return stallSeconds === null
      ? clients.some(({ acknowledged }) => acknowledged > 0)
        ? 'No stall was measured.'
        : 'No write was acknowledged.'
      : `Writes stall for up to ${shortSeconds(stallSeconds)}.`;
  if (worst.stallSeconds === 0) return 'No write stalls.';
  const notable = windows.filter((window) => (window.stallSeconds ?? 0) >= notableSeconds);
  const told = notable.length === 0 ? [worst] : notable;
  return `Writes stall for ${listed(told.map((window, i) => stallClause(window, told[i - 1])))}.`;
}

/** The longest time without new locks, if it was longer than any stall of the writes. */
function notableLockWait(record: RunRecord): LockWait | undefined {
  const wait = longestLockWait(record);
  return wait !== undefined && wait.seconds > (worstOf(record.windows)?.stallSeconds ?? 0) + notableSeconds
    ? wait
    : undefined;
}

/** How long no client could lock a file, and the settings behind most of that time; empty if writes waited longer. */
export function lockWaitSentence(record: RunRecord): string {
  const wait = notableLockWait(record);
  if (wait === undefined) return '';
  const graces = wait.phases.filter(({ name }) => name.startsWith('lock-grace'));
  const isMost = sum(graces.map(({ seconds }) => seconds ?? 0)) > wait.seconds / 2;
  const settings = new Set(graces.flatMap(({ governedBy }) => governedBy?.split(', ') ?? []));
  const why = isMost ? `, most of it the grace period of the NFS server (${[...settings].join(', ')})` : '';
  return `File locks were unavailable for ${wait.open ? 'at least ' : ''}${shortSeconds(wait.seconds)}${why}.`;
}

/** `up to 16.9 s when nfs01 is halted`; a second clause about the same server calls it `it`. */
function stallClause(window: Window, previous: Window | undefined): string {
  const [who = '', ...rest] = window.title.split(' ');
  const isSame = /\d$/.test(who) && previous?.title.startsWith(`${who} `) === true;
  const title = isSame ? ['it', ...rest].join(' ') : window.title;
  const atLeast = stillOpen(window) ? 'at least ' : previous === undefined ? 'up to ' : '';
  return `${atLeast}${shortSeconds(window.stallSeconds ?? 0)} when ${title}`;
}

function openSentence(window: Window, record: RunRecord): string {
  const seconds = wholeStallSeconds(window, record);
  const later = seconds === null ? '' : `, and writes again after ${shortSeconds(seconds)}`;
  return `${window.worst ?? 'A client'} is still blocked at the end of ${window.name}${later}.`;
}

function outsideSentence(record: RunRecord): string {
  const stall = stallsOutside(record).find(({ window }) => window === null);
  return stall === undefined
    ? ''
    : `Outside the measured windows, ${stall.client} stalls for ${shortSeconds(stall.seconds)}.`;
}

function silenceSentence(clients: readonly ClientResult[]): string {
  const silent = clients.filter((client) => client.acknowledged === 0).map((client) => client.name);
  if (silent.length === 0 || silent.length === clients.length) return '';
  return `${listed(silent)} could not write at all.`;
}

function failureSentence(clients: readonly ClientResult[]): string {
  const errors = errorsOf(clients);
  const failed = sum(Object.values(errors));
  return failed === 0 ? '' : `${counted(failed, 'write')} failed with ${Object.keys(errors).join(', ')}.`;
}

/** Both servers were active, and why that was possible. */
function splitSentence(record: RunRecord): string {
  const seconds = splitSeconds(record);
  if (seconds === 0) return '';
  const why = isFenced(record) ? '' : ', because no server was fenced';
  return `Both servers were active for ${shortSeconds(seconds)}${why}.`;
}

/** How to prevent two active servers, or a takeover with old data; empty if neither happened. */
export function preventionSentence(record: RunRecord): string {
  if (splitSeconds(record) > 0)
    return isFenced(record) ? '' : 'Fencing prevents two active servers: --stack pacemaker-nfs';
  const hasLoss = record.clients.some(({ lost }) => (lost ?? 0) > 0);
  const stale = hasLoss ? historyOf(record).find(promotesOldData)?.event.node : undefined;
  return stale === undefined
    ? ''
    : `${stale} took over with old data. A fencing policy in DRBD prevents that: --stack pacemaker-nfs`;
}

function splitSeconds({ tenures }: RunRecord): number {
  const splits = overlapsOf(tenures.filter(({ of }) => of === 'replica'));
  return Math.max(0, ...splits.map(({ fromMs, toMs }) => toMs - fromMs)) / 1000;
}

function isFenced({ events }: RunRecord): boolean {
  return events.some(({ kind }) =>
    ['fence-asked', 'fence-failed', 'fenced', 'fence-confirmed'].includes(kind),
  );
}

/** Why acknowledged writes may be lost without being counted; empty if all were read back. */
function uncheckedSentence(record: RunRecord): string {
  if (record.twin?.writes === false) return 'These clients only send requests; no data was checked.';
  const clients = record.clients.filter(({ acknowledged }) => acknowledged > 0);
  if (clients.length === 0) return '';
  const unread = clients.filter(({ lost, damaged }) => lost === null || damaged === null);
  if (unread.length > 0)
    return `The data was not checked: the writes of ${listed(unread.map(({ name }) => name))} could not be read back.`;
  const [why] = [...clients.flatMap((client) => whyUnchecked(client) ?? []), ...unreadReplicas(record)];
  // What a failed command printed is in the message of the check.
  return why === undefined ? '' : `The data was not fully checked: ${why.split(': ')[0] ?? ''}.`;
}

function lossSentence({ clients, unseenLoss }: RunRecord, isChecked: boolean): string {
  const were = (n: number, what: string): string[] =>
    n === 0 ? [] : [`${counted(n, 'acknowledged write')} ${n === 1 ? 'was' : 'were'} ${what}.`];
  const sentences = [
    ...were(sum(clients.map(({ lost }) => lost ?? 0)), 'lost'),
    ...were(sum(clients.map(({ damaged }) => damaged ?? 0)), 'damaged'),
  ];
  if (sentences.length > 0 || !isChecked || clients.every(({ acknowledged }) => acknowledged === 0))
    return sentences.join(' ');
  return unseenLoss === undefined
    ? 'No data was lost.'
    : `No loss was found, but the NFS writer of this older run could not see small losses (up to ${unseenLoss} writes of each client).`;
}

/** Failed operations of all clients together, by errno or HTTP status. */
export function errorsOf(clients: readonly ClientResult[]): Record<string, number> {
  return sumByName(clients.map(({ errors }) => errors));
}

/** Failed operations by errno name, as `EIO 34, EACCES 2`; empty when there were none. */
export function errorList(errors: Readonly<Record<string, number>>): string {
  return Object.entries(errors)
    .map(([name, operations]) => `${name} ${operations}`)
    .join(', ');
}

export function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}
