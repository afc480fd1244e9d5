import { longestLockWait } from '../results/clients/lock-wait.ts';
import { overlapsOf } from '../results/cluster/overlaps.ts';
import { changedLines } from '../results/cluster/twin-facts.ts';
import { sum } from '../results/figures.ts';
import { phaseLabel } from '../results/phases.ts';
import { hasLoss, type Losses, type RunRecord, type Window } from '../results/record.ts';
import { addressLast } from '../software/pacemaker/advice.ts';
import { lockSavings } from './lock-savings.ts';
import { unknownSaving, type Saving } from './saving.ts';
import { phaseSavings, phasesOf } from './stall-savings.ts';

type AdviceInput = Pick<RunRecord, 'windows' | 'settings' | 'locks' | 'events' | 'twin' | 'measurement'> & {
  clients: (Losses & { errors: object })[];
  cluster?: RunRecord['cluster'];
  tenures?: RunRecord['tenures'];
  faults?: RunRecord['faults'];
};

/** Returns what could be changed to shorten the waits of this run, most effective first. */
export function savingsOf(record: AdviceInput): Saving[] {
  // What a change saves depends on the clients' retries, which lab does not see in a real cluster.
  if (record.measurement !== undefined) return [];
  const lockWait = longestLockWait(record);
  const all = [
    ...stallSavings(record),
    ...(lockWait === undefined ? [] : lockSavings(lockWait, record)),
    ...fewerErrors(record),
  ];
  const sameChange = ({ advice, phase }: Saving): string => advice.set?.join() ?? `${phase} ${advice.change}`;
  return [...Map.groupBy(all, sameChange).values()]
    .map((savings) => withLines(savings.reduce(merged), record))
    .sort((a, b) => (b.savesSeconds ?? 0) - (a.savesSeconds ?? 0) || b.savesLockSeconds - a.savesLockSeconds);
}

function stallSavings(record: AdviceInput): Saving[] {
  // After lost data or two active servers, do not suggest a quicker takeover: it would make a split brain
  // more likely.
  const wasUnsafe =
    hasLoss(record.clients) || overlapsOf(record.tenures ?? []).some(({ of }) => of === 'replica');
  // The user has named a pause that the cluster must ride out, and the detection was chosen for that.
  const mustRideOut = 'pause.seconds' in record.settings;
  return record.windows.flatMap((window) =>
    phasesOf(window)
      .filter(({ name }) => !(wasUnsafe && ['detect', 'fence'].includes(name)))
      .filter(({ name }) => !(name === 'detect' && (mustRideOut || hasPassedByItself(window, record))))
      .flatMap((phase) => phaseSavings(phase, window, record)),
  );
}

/**
 * Returns true if a fault that left its server running, such as a pause, was over before the stall ended. The
 * takeover was then a false alarm, and a shorter detection would cause more of those.
 */
function hasPassedByItself({ startMs, stalls }: Window, { faults = [] }: AdviceInput): boolean {
  const stallEndMs = Math.max(...stalls.map(({ endMs }) => endMs));
  return faults
    .filter(({ effects }) => effects?.power === undefined || effects.power === 'frozen')
    .some(({ healedMs }) => healedMs !== null && healedMs > startMs && healedMs < stallEndMs);
}

/**
 * If writes failed with EACCES, suggests starting the service address after the export, even if that saves no
 * time.
 */
function fewerErrors({ clients, settings, windows }: AdviceInput): Saving[] {
  const advice = clients.some(({ errors }) => 'EACCES' in errors) ? addressLast(settings) : undefined;
  const phase = windows.flatMap(({ phases }) => phases).find(({ name }) => name === 'export');
  return advice === undefined || phase === undefined ? [] : [unknownSaving(advice, phase)];
}

/** Combines two savings of the same change. The stall that gains most stands for both. */
function merged(first: Saving, second: Saving): Saving {
  const better = (second.savesSeconds ?? 0) > (first.savesSeconds ?? 0) ? second : first;
  return {
    ...better,
    seconds: first.seconds + second.seconds,
    savesLockSeconds: first.savesLockSeconds + second.savesLockSeconds,
  };
}

function withLines(saving: Saving, { twin }: AdviceInput): Saving {
  if (twin === undefined) return saving;
  const { advice } = saving;
  return { ...saving, advice: { ...advice, lines: changedLines(twin, advice.change) } };
}

/** Phases for which there is no advice, by label. */
export interface PhasesWithoutAdvice {
  phases: string[];
  seconds: number;
}

export function phasesWithoutAdvice(record: AdviceInput): PhasesWithoutAdvice {
  const advised = savingsOf(record).map(({ phase }) => phase);
  const others = record.windows.flatMap(phasesOf).filter(({ name }) => !advised.includes(phaseLabel(name)));
  return {
    phases: [...new Set(others.map(({ name }) => phaseLabel(name)))],
    seconds: sum(others.map(({ seconds }) => seconds ?? 0)),
  };
}
