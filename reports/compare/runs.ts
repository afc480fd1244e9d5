import { withStallsUntilRepair } from '../../lab/results/clients/final-repair.ts';
import { digestOf } from '../../lab/results/digest.ts';
import { withImplied } from '../../lab/results/implied-settings.ts';
import type { RunRecord, Window } from '../../lab/results/record.ts';
import type { RunSummary } from '../../lab/results/run-summary.ts';
import { phasesOf, versionsOfRun } from '../../lab/results/summarise.ts';
import { firstDifferenceOf, type FirstDifference } from './first-difference.ts';
import { phaseChanges, type PhaseChange } from '../night/phases.ts';
import { thousandths } from '../../lab/util/statistics.ts';
import { shownVerdict } from '../run/verdict.ts';
import { isRealBesideLab, isRealDifference, whyRealDiffers, windowsBeside } from './real-and-lab.ts';

export interface ComparedRun {
  summary: RunSummary;
  record: RunRecord;
}

type Table = Readonly<RunRecord['settings']>;

/** A value that differs; null if one side does not have it. */
export interface Difference {
  name: string;
  a: Table[string] | null;
  b: Table[string] | null;
}

/** The same duration, as measured in run a and in run b. */
export interface SecondsPair {
  a: number | null;
  b: number | null;
  /** b minus a; null if either is unknown or open, or the kinds of hosts differ. */
  difference: number | null;
  /** Present if a stall never ended: true for each figure that is only a lower bound. */
  open?: { a: boolean; b: boolean };
}

export interface WindowComparison {
  name: string;
  stall: SecondsPair;
  clients: ({ client: string } & SecondsPair)[];
  phases: PhaseChange[];
  /** The predicted range of the stall in each run; null if there was no prediction. */
  predicted: { a: Band | null; b: Band | null };
}

type Band = NonNullable<RunSummary['predicted']>;

export type RunSide = ReturnType<typeof sideOf>;

export interface RunComparison {
  kind: 'runs';
  a: RunSide;
  b: RunSide;
  /** False if the kinds of hosts differ. Both sides are shown, without differences. */
  comparable: boolean;
  warnings: string[];
  windows: WindowComparison[];
  errors: { error: string; a: number; b: number }[];
  settings: Difference[];
  /** Packages, e.g. `drbd-utils on nfs01`. */
  versions: Difference[];
  /** If one run measured a real cluster and the other ran in a lab: what makes them differ. */
  reasons?: string[];
  /**
   * Where the runs first differ; null if they are different experiments, or were not both in virtual time.
   */
  parting: 'identical' | FirstDifference | null;
  /** Hashes of the events; null for a run that was not in virtual time. */
  digests: { a: string | null; b: string | null };
}

export function compareRuns(a: ComparedRun, b: ComparedRun): RunComparison {
  return isRealBesideLab(a.record, b.record) ? compareRealWithLab(a, b) : compareAlike(a, b);
}

/** The hosts always differ here, and that is the point. Only what both records know is compared. */
function compareRealWithLab(a: ComparedRun, b: ComparedRun): RunComparison {
  const alike = compareAlike(a, b);
  const recordA = withStallsUntilRepair(a.record);
  const recordB = withStallsUntilRepair(b.record);
  const windows = windowsOf(windowsBeside(recordA, recordB), windowsBeside(recordB, recordA), true);
  const settings = alike.settings.filter(isRealDifference);
  const shared = windows.find(({ stall }) => stall.a !== null && stall.b !== null);
  const names = settings.map(({ name }) => name);
  return {
    ...alike,
    comparable: true,
    warnings: brokenWarnings(a, b),
    windows,
    settings,
    versions: [],
    reasons: whyRealDiffers(recordA, recordB, shared, names),
  };
}

function brokenWarnings(...runs: ComparedRun[]): string[] {
  return runs.flatMap(({ summary: { id, broken } }) =>
    broken === null ? [] : [`infrastructure failure in ${id}: ${broken}`],
  );
}

function compareAlike(a: ComparedRun, b: ComparedRun): RunComparison {
  const comparable = a.summary.hostClass === b.summary.hostClass;
  const [testA, testB] = [a, b].map(({ summary }) => `${summary.scenario} on ${summary.stack}`);
  return {
    kind: 'runs',
    a: sideOf(a.summary),
    b: sideOf(b.summary),
    comparable,
    warnings: [
      ...hostWarning(a.summary.hostClass, b.summary.hostClass),
      ...(testA === testB ? [] : [`the runs test different things: ${testA} and ${testB}`]),
      ...brokenWarnings(a, b),
    ],
    windows: windowsOf(
      withStallsUntilRepair(a.record).windows,
      windowsBeside(withStallsUntilRepair(b.record), a.record),
      comparable,
    ),
    errors: errorsOf(a.summary.errors, b.summary.errors),
    settings: differing(withImplied(a.summary.settings), withImplied(b.summary.settings)),
    versions: differing(flatVersions(versionsOfRun(a.record)), flatVersions(versionsOfRun(b.record))),
    parting: firstDifferenceOf(a.record, b.record),
    digests: { a: virtualDigest(a), b: virtualDigest(b) },
  };
}

function virtualDigest({ record }: ComparedRun): string | null {
  return record.accelerator === 'virtual' ? digestOf(record) : null;
}

export function hostWarning(a: string, b: string): string[] {
  return a === b
    ? []
    : [`the runs are from different kinds of hosts (${a}; ${b}), so no differences are calculated`];
}

function sideOf(summary: RunSummary) {
  const { id: run, stack, edition, scenario, startedAt, hostClass, provider } = summary;
  const { broken, lock } = summary;
  const unlessUnchecked = (count: number | null) => (count === 0 && !wasReadBack(summary) ? null : count);
  const lost = unlessUnchecked(summary.lost);
  const damaged = unlessUnchecked(summary.damaged);
  const result = { verdict: shownVerdict(summary), broken, lost, damaged, lock };
  return { run, stack, edition, scenario, startedAt, hostClass, provider, ...result };
}

function windowsOf(a: readonly Window[], b: readonly Window[], comparable: boolean): WindowComparison[] {
  const names = [...new Set([...a, ...b].map(({ name }) => name))];
  return names.map((name) => {
    const [inA, inB] = [a, b].map((windows) => windows.find((window) => window.name === name));
    const stalls = [inA, inB].flatMap((window) => window?.stalls ?? []);
    const clients = [...new Set(stalls.map(({ client }) => client))];
    const stallOf = (window: Window | undefined, client = window?.worst) =>
      window?.stalls.find((stall) => stall.client === client);
    return {
      name,
      stall: pairOf(stallOf(inA), stallOf(inB), comparable),
      clients: clients.map((client) => ({
        client,
        ...pairOf(stallOf(inA, client), stallOf(inB, client), comparable),
      })),
      phases: phaseChanges(inA ? phasesOf(inA) : [], inB ? phasesOf(inB) : [], comparable),
      predicted: { a: inA?.prediction?.band ?? null, b: inB?.prediction?.band ?? null },
    };
  });
}

type Measured = { seconds: number | null; open: boolean } | undefined;

export function pairOf(inA: Measured, inB: Measured, comparable: boolean): SecondsPair {
  const a = inA?.seconds ?? null;
  const b = inB?.seconds ?? null;
  const open = { a: inA?.open ?? false, b: inB?.open ?? false };
  if (open.a || open.b) return { a, b, difference: null, open };
  const known = a !== null && b !== null && comparable;
  return { a, b, difference: known ? thousandths(b - a) : null };
}

const namesIn = (a: Table, b: Table): string[] => Object.keys({ ...a, ...b }).sort();

export function errorsOf(a: RunSummary['errors'], b: RunSummary['errors']): RunComparison['errors'] {
  return namesIn(a, b).map((error) => ({ error, a: a[error] ?? 0, b: b[error] ?? 0 }));
}

/** Entries that differ between two tables, sorted by name. */
export function differing(a: Table, b: Table): Difference[] {
  return namesIn(a, b)
    .map((name) => ({ name, a: a[name] ?? null, b: b[name] ?? null }))
    .filter((each) => each.a !== each.b);
}

/** Names each version by its program and node, e.g. `drbd-utils on nfs01`. */
export function flatVersions(versions: RunRecord['versions']): Record<string, string> {
  return Object.fromEntries(
    Object.entries(versions).flatMap(([node, programs]) =>
      Object.entries(programs).map(([program, version]) => [`${program} on ${node}`, version]),
    ),
  );
}

export const wasReadBack = ({ lost, failed }: RunSummary): boolean =>
  lost !== null && failed.find(({ name }) => name === 'no-acknowledged-write-lost')?.verdict !== 'unknown';
