import type { HarmCause } from '../../lab/explain/harms/harm.ts';
import { lockCauseOf } from '../../lab/explain/harms/lost-lock.ts';
import { lossCauseOf } from '../../lab/explain/harms/lost-writes.ts';
import { twoActiveOf } from '../../lab/explain/harms/two-active.ts';
import { outagesOf } from '../../lab/explain/outages.ts';
import { sum, shortSeconds } from '../../lab/results/figures.ts';
import { lostOnlyOnDisk, replicaWithLostWrites } from '../../lab/results/clients/missing-writes.ts';
import { hasLoss, type RunRecord } from '../../lab/results/record.ts';
import { counted } from '../../lab/util/text/counted.ts';
import { capitalised } from '../shared/figures.ts';
import { confirmedFindings } from '../../lab/advice/confirmed-findings.ts';
import { isOverLimit } from '../../lab/explain/main-outage.ts';

/**
 * Turns a clause into a sentence. Only common first words are capitalised, so that names of machines and
 * programs keep their case.
 */
export const sentence = (clause: string): string =>
  `${clause.replace(/^(?:the|an?|both|clients|fencing|writes|no|nothing|your|that) /, capitalised)}.`;

/** Returns the longest time in which two servers were primary, or else both had the service address. */
export function twoActiveSeconds(record: RunRecord): number {
  const { fromMs = 0, toMs = 0 } = twoActiveOf(record) ?? {};
  return (toMs - fromMs) / 1000;
}

/**
 * Returns sentences about lost data, two active servers and a lost lock, with their causes if these are
 * known.
 */
export function harmSentences(record: RunRecord): string[] {
  const [loss, ...details] = lossClauses(record);
  const clauses = [
    ...(loss === undefined ? [] : [loss]),
    ...twoActiveClauses(record),
    ...details,
    ...lockClauses(record),
  ];
  return [...clauses, ...(lossCauseOf(record) === undefined ? predictedHarm(record) : [])].map(sentence);
}

function inWords({ because, reason }: HarmCause<string>): string {
  return reason === undefined ? because : `${because} (“${reason}”)`;
}

function lossClauses(record: RunRecord): string[] {
  const { clients } = record;
  if (!hasLoss(clients)) return [];
  const were = (n: number, what: string): string[] =>
    n === 0 ? [] : [`${counted(n, 'acknowledged write')} ${n === 1 ? 'was' : 'were'} ${what}`];
  const missingOnDisk = sum(clients.map(lostOnlyOnDisk));
  const loss = [
    ...were(sum(clients.map(({ lost }) => lost ?? 0)) - missingOnDisk, 'lost'),
    ...were(missingOnDisk, 'still readable but missing on the disk of a server'),
    ...were(sum(clients.map(({ damaged }) => damaged ?? 0)), 'damaged'),
  ].join(', and ');
  const cause = lossCauseOf(record);
  const because = cause?.id === 'both-active' ? splitInWords(record) : cause && inWords(cause);
  const holder = replicaWithLostWrites(clients);
  const emptied = clients.filter(({ lost, acknowledged }) => lost === acknowledged && lost > 0);
  return [
    because === undefined ? `${loss}; lab does not know why` : `${loss}, because ${because}`,
    ...(holder === undefined ? [] : [`the disk of ${holder} still has the lost writes`]),
    ...emptied.map(({ name }) => `the loss includes every write of ${name}`),
  ];
}

function splitInWords(record: RunRecord): string {
  const wasFencingTried = record.events.some(({ kind }) => kind.startsWith('fence'));
  return `both servers were active for ${shortSeconds(twoActiveSeconds(record))}${wasFencingTried ? '' : ', and neither was fenced'}`;
}

function twoActiveClauses(record: RunRecord): string[] {
  const twoActive = twoActiveOf(record);
  if (twoActive === undefined) return [];
  const { of, cause, holders } = twoActive;
  const why =
    cause === undefined
      ? `lab does not know why ${holders[1]} took over`
      : `that happened because ${inWords(cause)}`;
  if (lossCauseOf(record)?.id === 'both-active') return [why];
  const what =
    of === 'replica'
      ? splitInWords(record)
      : `${holders.join(' and ')} both held the service address for ${shortSeconds(twoActiveSeconds(record))}`;
  return of === 'address' && cause !== undefined ? [`${what}, because ${inWords(cause)}`] : [what, why];
}

function lockClauses(record: RunRecord): string[] {
  if (record.locks?.outcome !== 'lost') return [];
  const cause = lockCauseOf(record);
  if (cause === undefined) return ['a file lock was lost; lab does not know why'];
  if (cause.id !== 'not-reclaimed') return [`a file lock was lost, because ${inWords(cause)}`];
  const isPredicted = confirmedFindings(record).some(
    ({ id }) => id === 'server-scope' || id === 'state-stays-behind',
  );
  return [
    `a file lock was lost at the failover: ${inWords(cause)}${isPredicted ? '' : '; lab does not know why'}`,
  ];
}

/** The findings whose harm has a sentence of its own. */
const toldFindings = /^(?:no-fencing|fence-delay|server-scope|state-stays-behind)/;

/** Tells what an audit finding has predicted and a failed run has shown. */
function predictedHarm(record: RunRecord): string[] {
  if (record.verdict !== 'fail') return [];
  const findings = confirmedFindings(record).filter(
    ({ id }) => !toldFindings.test(id) && (id !== 'fails-back' || wasFailbackHarmful(record)),
  );
  const harms = [...new Set(findings.map(({ harm }) => harm))].slice(0, 2);
  return harms.length === 0 ? [] : [harms.join(', and ')];
}

/**
 * Returns true if the service ended up on the wrong server, or if the stall of a failback exceeded its limit.
 */
function wasFailbackHarmful(record: RunRecord): boolean {
  const isMisplaced = record.checks.some(
    ({ name, verdict }) => name === 'service-on-expected-node' && verdict === 'fail',
  );
  return (
    isMisplaced ||
    outagesOf(record).some((each) => isOverLimit(each, record) && each.divided.origin?.id === 'failback')
  );
}
