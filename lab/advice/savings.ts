import { longestLockWait, type LockWait } from '../results/clients/lock-wait.ts';
import { phaseLabel } from '../results/phases.ts';
import { hasLoss, type Losses, type Phase, type RunRecord, type Window } from '../results/record.ts';
import { trialOf, type Trial } from './trials.ts';
import {
  addressLast,
  newerNfs,
  noFailback,
  shorterDetections,
  shorterGrace,
  timeoTuning,
  type Tuning,
} from '../results/advice/tuning.ts';
import { shellQuote } from '../util/programs/shell-quote.ts';
import { highest, sum, shortSeconds } from '../results/figures.ts';
import { savedByDetection } from './estimated-stall.ts';
import { overlapsOf } from '../results/cluster/overlaps.ts';
import { changedLines } from '../results/cluster/twin-facts.ts';
import { isStallUnfinished, expectsNoTakeover } from '../results/clients/window-stall.ts';

/** A change of a setting that would have shortened a wait. */
export interface Change extends Pick<Tuning, 'reason' | 'risk' | 'source'> {
  /** Label of the phase that it shortens. */
  phase: string;
  /** The duration of the phase, summed over all windows. */
  seconds: number;
  /** The setting that determines the phase's length, e.g. `deadtime=10`. */
  governedBy: string | null;
  /** What to do: assignments such as `deadtime=5 keepalive=1`, or advice in words if `option` is null. */
  change: string;
  /** The change as options of `lab scenario`; null if no value is known that would help. */
  option: string | null;
  /**
   * The name of the setting, its current value, and the better value; null if no value is known that would
   * help.
   */
  setting: string | null;
  from: string | null;
  to: string | null;
  /**
   * How much shorter the longest stall in `window` would have been; 0 if only file locks benefit, null if not
   * known.
   */
  savesSeconds: number | null;
  /** How much shorter the time without new file locks would have been. */
  savesLockSeconds: number;
  /**
   * The window whose stall would be shorter; null if only file locks benefit, or if the gain is not known.
   */
  window: string | null;
  /** The runs that tested this advice; null if none did. */
  trial: Trial | null;
  /** For a twin: the lines of the user's files after the change, each with its place. */
  lines?: string[];
}

/** Phases for which there is no advice, by label. */
export interface PhasesWithoutAdvice {
  phases: string[];
  seconds: number;
}

/** Returns true for an automatic failback. A restart of heartbeat after a split brain does not count. */
const isFailback = ({ name, phases }: Window): boolean =>
  ['failback', 'return'].includes(name) && !phases.some((phase) => phase.name === 'manager-restart');

/** Returns what could be changed to shorten the waits of this run, most effective first. */
export function changesOf(record: AdviceInput): Change[] {
  const { windows, twin } = record;
  // What a change saves depends on the clients' retries, which lab does not see in a real cluster.
  if (record.measurement !== undefined) return [];
  const changes = new Map<string, Change>();
  const add = (change: Change): void => {
    const key = change.option ?? `${change.phase} ${change.change}`;
    const known = changes.get(key);
    if (known === undefined) changes.set(key, change);
    else {
      const better = (change.savesSeconds ?? 0) > (known.savesSeconds ?? 0) ? change : known;
      const seconds = known.seconds + change.seconds;
      const savesLockSeconds = known.savesLockSeconds + change.savesLockSeconds;
      changes.set(key, { ...better, seconds, savesLockSeconds });
    }
  };
  // After lost data or two active servers, do not suggest a quicker takeover: it would make a split brain
  // more likely.
  const wasUnsafe =
    hasLoss(record.clients) || overlapsOf(record.tenures ?? []).some(({ of }) => of === 'replica');
  for (const window of windows)
    for (const phase of phasesOf(window)) {
      if (wasUnsafe && ['detect', 'fence'].includes(phase.name)) continue;
      const gain = bestGain(phase, window, record);
      if (gain !== undefined) add(changeFrom(gain.tuning, gain.savesSeconds, phase, window.name));
      else if (!hasCalculatedAdvice(phase) && deservesAdvice(phase, window))
        for (const advice of phase.shorten ?? [])
          add({
            ...adviceDefaults,
            ...aboutPhase(phase),
            ...advice,
            reason: `${phaseLabel(phase.name)} took ${shortSeconds(phase.seconds ?? 0)}`,
          });
    }
  const wait = longestLockWait(record);
  if (wait !== undefined) for (const change of lockChanges(wait, record)) add(change);
  for (const change of errorChanges(record)) add(change);
  return [...changes.values()]
    .map((each) => (twin === undefined ? each : { ...each, lines: changedLines(twin, each.change) }))
    .sort((a, b) => (b.savesSeconds ?? 0) - (a.savesSeconds ?? 0) || b.savesLockSeconds - a.savesLockSeconds);
}

type AdviceInput = Pick<RunRecord, 'windows' | 'settings' | 'locks' | 'events' | 'twin' | 'measurement'> & {
  clients: (Losses & { errors: object })[];
  tenures?: RunRecord['tenures'];
};

/**
 * If writes failed with EACCES, suggests starting the service address after the export, even if that saves no
 * time.
 */
function errorChanges({ clients, settings, windows }: AdviceInput): Change[] {
  const tuning = clients.some(({ errors }) => 'EACCES' in errors) ? addressLast(settings) : undefined;
  const phase = windows.flatMap(({ phases }) => phases).find(({ name }) => name === 'export');
  if (tuning === undefined || phase === undefined) return [];
  return [{ ...changeFrom(tuning, 0, phase, null), savesSeconds: null }];
}

export function phasesWithoutAdvice(record: AdviceInput): PhasesWithoutAdvice {
  const advised = changesOf(record).map(({ phase }) => phase);
  const others = record.windows.flatMap(phasesOf).filter(({ name }) => !advised.includes(phaseLabel(name)));
  return {
    phases: [...new Set(others.map(({ name }) => phaseLabel(name)))],
    seconds: sum(others.map(({ seconds }) => seconds ?? 0)),
  };
}

/** Returns the phases that took time; none if the service was not expected to move. */
function phasesOf(window: Window): Phase[] {
  return expectsNoTakeover(window) ? [] : window.phases.filter(({ seconds }) => (seconds ?? 0) > 0);
}

function wasTakeoverBlocked({ phases }: Window): boolean {
  return phases.some(({ name }) =>
    ['no-server', 'server-boot', 'no-data', 'no-quorum', 'fence-failed'].includes(name),
  );
}

/** Returns false for a short phase, because advice on it would distract from the phases that matter. */
function deservesAdvice({ name, seconds }: Phase, window: Window): boolean {
  // Give no advice on fencing if something else blocked the takeover, because a shorter delay would not have
  // helped.
  if (name === 'fence' && wasTakeoverBlocked(window)) return false;
  return (seconds ?? 0) >= notableSeconds(window);
}

/** Advice is only given for what took this much of a stall, or would save this much. */
const notableSeconds = ({ stallSeconds }: Window): number =>
  Math.max(minGainSeconds, 0.05 * (stallSeconds ?? 0));

/**
 * For these settings, the advice stored in `phase.shorten` is ignored, because in older records it is missing
 * or wrong.
 */
const hasCalculatedAdvice = ({ setting = '' }: Phase): boolean =>
  ['deadtime', 'token', 'autoFailback', 'fencing'].includes(setting);

interface Gain {
  tuning: Tuning;
  savesSeconds: number;
  /** The gain that the shorter timer would give if the client retried immediately. */
  idealSeconds: number;
}

/** Changes that would save less than this are not suggested. */
const minGainSeconds = 0.5;

/** Returns the setting that shortens the stall by shortening this phase; undefined if there is none. */
function bestGain(phase: Phase, window: Window, record: AdviceInput): Gain | undefined {
  // Estimate no gain if the takeover did not succeed, or if the stall has not ended and its length is
  // therefore unknown.
  if (isStallUnfinished(window) || wasTakeoverBlocked(window)) return undefined;
  const gains = allGains(phase, window, record).filter(
    ({ savesSeconds }) => savesSeconds >= notableSeconds(window),
  );
  // The changes are sorted safest first. Take the first that achieves half its ideal saving, or else the one
  // that saves most.
  const safest = gains.find(({ savesSeconds, idealSeconds }) => savesSeconds >= idealSeconds / 2);
  return safest ?? highest(gains, ({ savesSeconds }) => savesSeconds);
}

function allGains(phase: Phase, window: Window, { settings, events }: AdviceInput): Gain[] {
  const seconds = phase.seconds ?? 0;
  const stallSeconds = window.stallSeconds ?? 0;
  if (phase.name === 'detect')
    return shorterDetections(settings).map((tuning) => ({
      tuning,
      savesSeconds: savedByDetection(window, phase, tuning, events),
      idealSeconds: Math.min(seconds, tuning.currentMostSeconds) - tuning.mostSeconds,
    }));
  if (phase.name === 'release' && isFailback(window)) {
    const tuning = noFailback(settings);
    return tuning === undefined ? [] : [{ tuning, savesSeconds: stallSeconds, idealSeconds: 0 }];
  }
  const shorterTimeo = phase.name === 'reconnect' ? timeoTuning(settings) : undefined;
  // A shorter timeo helps only if the client waited for the full timeo.
  if (shorterTimeo === undefined || Math.abs(stallSeconds - shorterTimeo.timeoSeconds) > 2) return [];
  const retrySeconds =
    shorterTimeo.repeatedAfterSeconds.find((at) => at > stallSeconds - seconds) ?? stallSeconds;
  return [{ tuning: shorterTimeo, savesSeconds: stallSeconds - retrySeconds, idealSeconds: 0 }];
}

function aboutPhase({ name, seconds, governedBy }: Phase): Pick<Change, 'phase' | 'seconds' | 'governedBy'> {
  return { phase: phaseLabel(name), seconds: seconds ?? 0, governedBy: governedBy ?? null };
}

const adviceDefaults = {
  option: null,
  setting: null,
  from: null,
  to: null,
  savesSeconds: null,
  savesLockSeconds: 0,
  window: null,
  trial: null,
};

/** @param window the window whose stall becomes shorter; null if only file locks benefit */
function changeFrom(tuning: Tuning, savesSeconds: number, phase: Phase, window: string | null): Change {
  const { setting, from, to, set, reason, risk, source } = tuning;
  return {
    ...aboutPhase(phase),
    change: set.join(' '),
    reason,
    risk,
    source,
    option: set.map((each) => `--set ${shellQuote(each)}`).join(' '),
    setting,
    from,
    to,
    savesSeconds: window === null ? 0 : savesSeconds,
    savesLockSeconds: window === null ? savesSeconds : 0,
    window,
    trial: trialOf(tuning) ?? null,
  };
}

/**
 * Returns changes that let clients take locks again sooner: no failback, a shorter grace period, or a newer
 * NFS version.
 */
function lockChanges({ phases, seconds }: LockWait, { settings, windows }: AdviceInput): Change[] {
  const secondsOf = (name: string): number => phases.find((phase) => phase.name === name)?.seconds ?? 0;
  const changes: Change[] = [];
  const add = (tuning: Tuning | undefined, phase: Phase | undefined, savesSeconds: number): void => {
    if (
      tuning !== undefined &&
      phase !== undefined &&
      savesSeconds >= Math.max(minGainSeconds, 0.05 * seconds)
    )
      changes.push(changeFrom(tuning, savesSeconds, phase, null));
  };
  const downAgain = phases.find(({ name }) => name === 'away-again');
  const graceSeconds = Number(settings['nfs.graceTime'] ?? 90);
  // Without a failback, clients would wait only for the first outage (`away`), one grace period and their own
  // retry.
  const failbackSeconds = seconds - secondsOf('away') - graceSeconds - secondsOf('lock-retry');
  if (windows.some(isFailback)) add(noFailback(settings), downAgain, failbackSeconds);
  const graces = phases.filter(({ name }) => name.startsWith('lock-grace'));
  const longest = highest(graces, (grace) => grace.seconds ?? 0);
  const shorter = shorterGrace(settings);
  add(shorter, longest, sum(graces.map((grace) => Math.max(0, (grace.seconds ?? 0) - Number(shorter?.to)))));
  // With a newer NFS version, locking resumes as soon as writing does.
  const longestStallSeconds = Math.max(...windows.map(({ stallSeconds }) => stallSeconds ?? 0));
  const graceTookSeconds = sum(graces.map((grace) => grace.seconds ?? 0));
  add(
    newerNfs(settings),
    longest,
    Math.min(
      seconds - longestStallSeconds,
      graceTookSeconds + secondsOf('lock-retry') + secondsOf('away-again'),
    ),
  );
  return changes;
}
