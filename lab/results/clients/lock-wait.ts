import { isClientPhase, type PhaseName } from '../phases.ts';
import type { Phase, RunRecord, Window } from '../record.ts';
import { highest } from '../figures.ts';
import type { Period } from '../events/timeline.ts';

/** A time in which no client could lock a file of the service. */
export interface LockWait extends Period {
  /** The client that requested the lock. */
  client: string;
  seconds: number;
  /** True if the client was still waiting at the end of the run. */
  open: boolean;
  /** Like the phases of a stall, except that they may not add up to the whole time. */
  phases: Phase[];
}

/**
 * Returns true if a client uses NFS, but locks were not tested, because `lab` tests them only for the main
 * service.
 */
export const hasUntestedLocks = ({ locks, clients }: Pick<RunRecord, 'locks' | 'clients'>): boolean =>
  locks?.outcome === 'none' && clients.some(({ workload }) => workload === 'nfs-append');

/**
 * An answer may take this long on a slow emulated machine. A slower answer counts as a wait, and so does any
 * error.
 */
const maxNormalReplyMs = 2000;
/** The longest pause between lock requests: clients retry after 5 s (NFSv3) to 15 s (NFSv4). */
const nextAttemptMs = 15_000;
/** nfsd's grace period if nfs.conf does not set one. */
const defaultGraceSeconds = 90;

const calculated = 'calculated from the setting';
const stoppedAgain = 'the service stopped again';

/** A time in which the service was down, as the stalls of the writers show. */
interface Downtime {
  fromMs: number;
  toMs: number;
  governedBy: string | undefined;
  /** The NFS server was restarted, so it grants no new locks during its grace period. */
  restarted: boolean;
  reconnectedMs: number;
}

/**
 * Returns the longest time in which a client asked for a lock and got no answer; undefined if every answer
 * was prompt.
 */
export function longestLockWait(
  record: Pick<RunRecord, 'locks' | 'windows' | 'settings' | 'events'>,
): LockWait | undefined {
  const client = record.locks?.contender ?? undefined;
  if (client === undefined || record.locks?.outcome === 'local') return undefined;
  const longest = highest(unansweredPeriods(record), ({ startMs, endMs }) => endMs - startMs);
  if (longest === undefined) return undefined;
  const phases = phasesOf(longest, downtimesIn(record.windows), record);
  return { client, ...longest, seconds: Math.round(longest.endMs - longest.startMs) / 1000, phases };
}

type WaitPeriod = Pick<LockWait, 'startMs' | 'endMs' | 'open'>;

function unansweredPeriods({ locks, windows }: Pick<RunRecord, 'locks' | 'windows'>): WaitPeriod[] {
  const periods: WaitPeriod[] = [];
  let current: WaitPeriod | undefined;
  let answeredMs = 0;
  for (const { startMs, endMs, result } of locks?.tries ?? []) {
    const answered = ['refused', 'granted', 'disputed'].includes(result);
    if (current === undefined && (!answered || endMs - startMs > maxNormalReplyMs)) {
      current = { startMs: waitStartMs(startMs, answeredMs, windows), endMs, open: true };
      periods.push(current);
    }
    if (current !== undefined) Object.assign(current, { endMs, open: !answered });
    if (!answered) continue;
    current = undefined;
    answeredMs = endMs;
  }
  return periods;
}

/**
 * Returns when a lock wait began. Locks are only requested every 5 s, so the start of an ongoing write stall
 * is used if earlier.
 */
function waitStartMs(askedMs: number, answeredMs: number, windows: readonly Window[]): number {
  const stalled = windows
    .flatMap(({ stalls }) => stalls)
    .filter(({ startMs, endMs }) => startMs > answeredMs && startMs < askedMs && endMs > askedMs)
    .map(({ startMs }) => startMs);
  return Math.min(askedMs, ...stalled);
}

function downtimesIn(windows: readonly Window[]): Downtime[] {
  return windows.flatMap(({ phases }): Downtime[] => {
    const serverPhases = phases.filter(({ name, seconds }) => !isClientPhase(name) && seconds !== null);
    const fromMs = serverPhases[0]?.startMs ?? null;
    const toMs = serverPhases.at(-1)?.endMs ?? null;
    if (fromMs === null || toMs === null) return [];
    const governed = serverPhases.filter(({ governedBy }) => governedBy !== undefined);
    const governing = highest(governed, ({ seconds }) => seconds ?? 0);
    const restarted = phases.some(({ name }) => ['serve', 'start', 'restart', 'export'].includes(name));
    // If NFS was not restarted, extend the downtime until the client reconnects: lock requests wait for that,
    // as writes do.
    const reconnectedMs = Math.max(toMs, phases.findLast(({ name }) => name === 'reconnect')?.endMs ?? 0);
    const governedBy = governing?.governedBy;
    return [{ fromMs, toMs: restarted ? toMs : reconnectedMs, governedBy, restarted, reconnectedMs }];
  });
}

type LockRecord = Pick<RunRecord, 'settings' | 'events' | 'locks'>;

/** A phase of which only the end is known. It begins where the previous one ends, and may be empty. */
interface PhaseEnd {
  name: PhaseName;
  untilMs: number;
  evidence: string;
  governedBy?: string | undefined;
}

/** A downtime, and its place within a lock wait. */
interface Interruption extends Downtime {
  /** False for the first downtime of the wait. */
  isRepeated: boolean;
  /** When the next downtime begins, or else when the wait ends. */
  nextMs: number;
}

function phasesOf(wait: WaitPeriod, downtimes: readonly Downtime[], record: LockRecord): Phase[] {
  const phases: Phase[] = [];
  let reachedMs = wait.startMs;
  const add = (end: PhaseEnd): void => {
    const toMs = Math.min(end.untilMs, wait.endMs);
    if (toMs <= reachedMs) return;
    phases.push(phaseOf(end, { startMs: reachedMs, endMs: toMs }, wait));
    reachedMs = toMs;
  };

  for (const interruption of interruptionsOf(wait, downtimes)) {
    const { fromMs, nextMs } = interruption;
    if (fromMs - reachedMs > maxNormalReplyMs)
      add({ name: 'unexplained', untilMs: fromMs, evidence: 'the service stopped' });
    for (const end of recoveryFrom(interruption, wait, record)) add(end);
    if (nextMs < wait.endMs) {
      const name = nextMs - reachedMs <= nextAttemptMs ? 'lock-retry' : 'unexplained';
      add({ name, untilMs: nextMs, evidence: stoppedAgain });
    }
  }
  if (!wait.open && wait.endMs - reachedMs <= nextAttemptMs)
    add({ name: 'lock-retry', untilMs: wait.endMs, evidence: evidenceOfEnd(wait) });
  return phases;
}

function phaseOf({ name, evidence, governedBy }: PhaseEnd, { startMs, endMs }: Period, wait: Period): Phase {
  return {
    name,
    // Both ends are rounded from the start of the wait, so that rounding errors do not add up.
    seconds: (Math.round(endMs - wait.startMs) - Math.round(startMs - wait.startMs)) / 1000,
    observed: evidence !== calculated,
    startMs,
    endMs,
    includes: [],
    evidence,
    uncertaintyMs: 0,
    ...(governedBy === undefined ? {} : { governedBy }),
  };
}

function interruptionsOf({ startMs, endMs }: Period, downtimes: readonly Downtime[]): Interruption[] {
  const overlapping = downtimes.filter(({ fromMs, toMs }) => toMs > startMs && fromMs < endMs);
  return overlapping.map((downtime, i) => ({
    ...downtime,
    isRepeated: i > 0,
    nextMs: overlapping[i + 1]?.fromMs ?? endMs,
  }));
}

/** Returns the phases from the start of a downtime until the server grants locks again. */
function recoveryFrom(interruption: Interruption, wait: WaitPeriod, record: LockRecord): PhaseEnd[] {
  const { toMs, reconnectedMs, governedBy, isRepeated } = interruption;
  const name = isRepeated ? 'away-again' : 'away';
  const ends: PhaseEnd[] = [
    { name, untilMs: toMs, evidence: 'the writes of the clients stalled', governedBy },
  ];
  // If locks worked as soon as the clients had reconnected, the grace period did not delay them.
  if (!wait.open && wait.endMs < reconnectedMs + 1000)
    ends.push({ name: 'reconnect', untilMs: reconnectedMs, evidence: 'the clients reconnected' });
  if (hasGracePeriod(interruption, record)) ends.push(graceAfter(interruption, wait, record));
  return ends;
}

function hasGracePeriod({ fromMs, toMs, nextMs, restarted }: Interruption, { events }: LockRecord): boolean {
  if (restarted) return true;
  const sawGrace = events.some(({ kind, atMs }) => kind === 'grace-begun' && atMs >= fromMs && atMs < nextMs);
  return sawGrace && nextMs - toMs > nextAttemptMs;
}

function graceAfter(interruption: Interruption, wait: WaitPeriod, record: LockRecord): PhaseEnd {
  const { toMs, nextMs, governedBy, isRepeated } = interruption;
  const { seconds, setting } = gracePeriodOf(record.settings);
  const graceEndMs = Math.min(toMs + seconds * 1000, graceRuledOutMs(toMs, record));
  const isStoppedAgain = nextMs < wait.endMs;
  const isCutShort = isStoppedAgain && nextMs < graceEndMs;
  const observedEnd = isStoppedAgain ? stoppedAgain : evidenceOfEnd(wait);
  return {
    name: gracePhaseName(isRepeated, isCutShort),
    untilMs: Math.min(graceEndMs, nextMs),
    evidence: graceEndMs < nextMs ? calculated : observedEnd,
    governedBy: isRepeated && governedBy !== undefined ? `${governedBy}, ${setting}` : setting,
  };
}

function evidenceOfEnd({ open }: WaitPeriod): string {
  return open ? 'the run ended' : 'a request for the lock was answered';
}

function gracePeriodOf(settings: RunRecord['settings']): { seconds: number; setting: string } {
  const graceTime = settings['nfs.graceTime'];
  const seconds = typeof graceTime === 'number' ? graceTime : defaultGraceSeconds;
  return {
    seconds,
    setting: graceTime === undefined ? `grace-time=${seconds} of nfsd` : `nfs.graceTime=${seconds}`,
  };
}

function gracePhaseName(isRepeated: boolean, isCutShort: boolean): PhaseName {
  if (isRepeated) return 'lock-grace-again';
  return isCutShort ? 'lock-grace-cut' : 'lock-grace';
}

/**
 * Returns from when the grace period cannot be what a client waits for. A request that it delays does not
 * fail with ESTALE. For NFSv4, the kernel also reports its end; that of lockd, which serves NFSv3, is not
 * reported.
 */
function graceRuledOutMs(fromMs: number, { settings, events, locks }: LockRecord): number {
  const stale = locks?.tries.find(({ endMs, result }) => endMs > fromMs && result === 'ESTALE');
  const isReported = Number(settings['nfs.version']) >= 4;
  const last = events.findLast(({ kind, atMs }) => kind.startsWith('grace-') && atMs <= fromMs);
  const ended =
    last?.kind === 'grace-ended'
      ? last
      : events.find(({ kind, atMs }) => kind === 'grace-ended' && atMs > fromMs);
  return Math.min(stale?.startMs ?? Infinity, isReported ? (ended?.atMs ?? Infinity) : Infinity);
}
