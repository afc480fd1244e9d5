import { dividedStallOf } from '../../../lab/explain/phases.ts';
import { isClientTimer } from '../../../lab/results/clients/client-timers.ts';
import { phaseFacts } from '../../../lab/results/phases.ts';
import type { LockWait } from '../../../lab/results/clients/lock-wait.ts';
import type { RunRecord, Window } from '../../../lab/results/record.ts';
import { eventsDuring } from '../../../lab/results/events/timeline.ts';
import type { TimelineEvent } from '../../../lab/results/events/timeline.ts';
import { exactSeconds, listed } from '../../shared/figures.ts';
import { retriesIn } from '../../../lab/advice/estimated-stall.ts';
import { phaseParts, unattributed, type PhasePart } from '../phase-parts.ts';
import { expectsNoTakeover } from '../../../lab/results/clients/window-stall.ts';
import { shortSeconds } from '../../../lab/results/figures.ts';
import { replicationIn } from '../../../lab/software/replications.ts';

/** Frames that follow each other within this time belong to one attempt. */
const sameAttemptSeconds = 0.1;

/** A part of a stall in words. */
export interface ExplainedPart {
  phase: string;
  /** null when its end was not observed. */
  seconds: number | null;
  /** Seconds from the beginning of the stall to the end of this part; null when that was not observed. */
  endsAfterSeconds: number | null;
  /** The event that ended this part, e.g. `the file system is mounted`. */
  event: string;
  governedBy: string | null;
  /** What the length of this part depends on, or what caused it; empty if nothing is known. */
  note: string;
  sentence: string;
  /** What was observed, by whom, and how precisely; empty if nothing was observed. */
  evidence: string;
}

/** Returns the parts of the stall in order. The seconds of the observed parts add up to the stall. */
export function partsOf(window: Window, record: RunRecord): ExplainedPart[] {
  const { events } = record;
  if (window.stallSeconds === null || window.stallSeconds === 0) return [];
  const parts = phaseParts(window);
  const replication = replicationIn(events).title;
  return parts.map((part, i) => {
    const endEvent = events.find(({ kind, atMs }) => kind !== 'log' && atMs === window.phases[i]?.endMs);
    const event = eventOf(part, part === parts.at(-1), window.worst ?? 'the client', endEvent);
    const words = explainPart(part, event.replace('{replication}', replication));
    // Of a real cluster, lab may have seen too little to know that the service stayed.
    if (expectsNoTakeover(window) && record.kind === 'built')
      return { ...words, sentence: `The service did not have to move${causeOf(window, record)}.` };
    if (part.name !== 'reconnect') return words;
    // TCP waits for at least 200 ms, so a shorter phase is no sign of a retry timer.
    if ((part.ms ?? 0) < 200 && isClientTimer(window.phases[i])) return { ...words, note: '' };
    const notes = [attemptNote(window, events), words.note];
    return { ...words, note: notes.filter((note) => note !== '').join('; ') };
  });
}

/** Explains each part of the time in which no client could lock a file. */
export function lockPartsOf({ client, phases, seconds }: LockWait): ExplainedPart[] {
  return phaseParts({ phases, stallSeconds: seconds }).map((part) =>
    explainPart(part, eventOf(part, false, client)),
  );
}

/**
 * Says how long the client paused before its final retry. During that pause, it could not notice that the
 * service was back.
 */
function attemptNote(window: Window, events: RunRecord['events']): string {
  const retries = retriesIn(window, events);
  const last = retries.at(-1) ?? 0;
  const before = retries.findLast((seconds) => last - seconds > sameAttemptSeconds);
  if (before === undefined) return '';
  // An attempt that fails at ARP sends no TCP segment. Ignore the ARP requests that belong to the two known
  // attempts.
  const stallMs = window.stalls.find(({ client }) => client === window.worst)?.startMs ?? 0;
  const pause = { startMs: stallMs + 1000 * (before + 10), endMs: stallMs + 1000 * (last - 3) };
  const hasAsked = eventsDuring(events, pause).some(
    ({ kind, node }) => kind === 'address-asked' && node === window.worst,
  );
  return hasAsked ? '' : `its previous attempt was ${shortSeconds(last - before)} earlier`;
}

function explainPart(part: PhasePart, event: string): ExplainedPart {
  return {
    phase: part.name,
    seconds: part.ms === null ? null : part.ms / 1000,
    endsAfterSeconds: part.endsAfterMs === null ? null : part.endsAfterMs / 1000,
    event,
    governedBy: part.governedBy ?? null,
    note: noteOf(part),
    sentence: sentenceOf(part, event),
    evidence: evidenceOf(part),
  };
}

function noteOf({ name, governedBy, setting }: PhasePart): string {
  if (name === 'unexplained') return 'no event explains this time';
  if (governedBy === undefined) return '';
  if (name !== 'detect') return governedBy;
  return `${governedBy}, ${setting === 'token' ? 'then consensus' : 'counted from the last heartbeat'}`;
}

/** A stall shorter than this is treated as normal write latency, and is not explained. */
export const ordinaryWriteSeconds = 0.1;

/** Returns a clause with the cause of a stall in which the service did not move. */
function causeOf({ stalls, worst }: Window, record: RunRecord): string {
  const stall = stalls.find(({ client }) => client === worst);
  const because =
    stall && dividedStallOf(stall, record).parts.find(({ claim }) => claim?.because)?.claim?.because;
  if (because !== undefined) return `; ${because}`;
  return stall !== undefined && stall.seconds < ordinaryWriteSeconds
    ? ''
    : '; the cause of the stall is not known';
}

function eventOf(part: PhasePart, isLast: boolean, client: string, endEvent?: TimelineEvent): string {
  const { name, label, cause } = part;
  if (name === unattributed) return 'no event explains this time';
  if (isLast && name !== 'open') return `${client} writes again`;
  const interruption = endEvent && interruptionBy(endEvent, name);
  if (interruption !== undefined) return interruption;
  if (cause === 'lasting-fault') return 'the fault ends';
  const usualEnd = phaseFacts(name)?.endsWhen.replace('the client', client) ?? `${label} ends`;
  return (endEvent && endInWords(endEvent, name)) ?? usualEnd;
}

/** Tells an event that cut a phase short; undefined for any other. */
function interruptionBy({ kind, text, node = '' }: TimelineEvent, phase: string): string | undefined {
  if (kind === 'window-closed') return 'the window ends';
  if (kind === 'fault-injected' || kind === 'node-lost') return text;
  const isWaitForReplica = kind === 'replication-lost' && ['outage', 'trouble'].includes(phase);
  return isWaitForReplica ? `{replication} on ${node} is disconnected` : undefined;
}

/** Tells the normal end of a phase with the names of its machines; undefined if the event lacks them. */
function endInWords({ kind, node, subject }: TimelineEvent, phase: string): string | undefined {
  if (phase === 'server-boot' && kind === 'peer-active') return 'the servers are up and see each other';
  const template = phaseFacts(phase)?.happens;
  if (template === undefined || node === undefined) return undefined;
  if (template.includes('{subject}') && subject === undefined) return undefined;
  return template.replace('{node}', node).replace('{subject}', subject ?? '');
}

function sentenceOf(part: PhasePart, event: string): string {
  if (part.ms === null) {
    const where = part.insideOf === undefined ? '' : `; its time is part of ${part.insideOf}`;
    return `${part.label}: end not observed${where}.`;
  }
  const setting = part.governedBy === undefined ? '' : ` (${part.governedBy})`;
  const included = part.includes.length === 0 ? '' : `; includes ${listed(part.includes)}`;
  const until = part.name === unattributed ? event : `until ${event}`;
  return `${part.label}: ${shortSeconds(part.ms / 1000)}, ${until}${setting}${included}.`;
}

function evidenceOf(part: PhasePart): string {
  if (part.name === unattributed || part.evidence === '') return '';
  if (part.ms === null) return `${part.evidence}.`;
  const uncertainty = part.uncertaintyMs > 0 ? ` ±${part.uncertaintyMs.toFixed(1)} ms` : '';
  return `${exactSeconds(part.ms / 1000)}${uncertainty}: ${part.evidence}.`;
}
