import type { NightFinding } from '../../../results/nights/judgement.ts';
import type { KnownFailure } from '../../../results/nights/known-failure.ts';
import { lossOf } from '../../../results/record.ts';
import type { RunSummary } from '../../../results/run-summary.ts';
import { count, counted } from '../../../util/text/counted.ts';
import { lossCheck, type AcceptedFailure } from './failed-checks.ts';
import { haveSameSettings, idsOf, type CellFigures } from './night-figures.ts';

/** A loss may be this many times as large as the known loss. */
const toleratedGrowth = 2;

/** The most writes that one run of a cell is known to lose, and to damage. */
interface KnownLoss {
  lost: number;
  damaged: number;
  source: KnownFailure['source'];
}

interface JudgedLoss {
  findings: NightFinding[];
  knownFailures: KnownFailure[];
}

/**
 * Judges the lost and damaged writes of all of tonight's runs, including broken ones. A loss is a regression
 * unless it is known, and at most twice as large as the known loss.
 */
export function judgeLoss(figures: CellFigures, accepted: readonly AcceptedFailure[]): JudgedLoss {
  const { runs, unknown, otherHost, broken, history } = figures;
  const all = [...runs, ...unknown, ...otherHost, ...broken.flatMap(({ summary }) => summary ?? [])];
  const withLoss = all.filter(lossOf);
  const [first] = withLoss;
  if (first === undefined) return { findings: [], knownFailures: [] };

  const acceptedLosses = accepted.filter(({ check }) => check === lossCheck).map(({ run }) => run);
  const withTheseSettings = acceptedLosses.filter((run) => haveSameSettings(run, first));
  const known = knownLossOf(figures, withTheseSettings);
  const worse = withLoss.filter((run) => known === undefined || exceeds(run, known));
  if (known !== undefined && worse.length === 0)
    return { findings: [], knownFailures: [knownFailureOf(withLoss, known)] };

  const message =
    known === undefined ? newLossText(worse, history, acceptedLosses) : largerLossText(worse, known);
  const regression: NightFinding = { kind: 'lost-write', weight: 'regression', message, runs: idsOf(worse) };
  return { findings: [regression], knownFailures: [] };
}

function knownLossOf({ cell }: CellFigures, accepted: readonly RunSummary[]): KnownLoss | undefined {
  const builtIn = cell.builtInFailure?.lostWrites ?? 0;
  const lost = Math.max(builtIn, ...accepted.map((run) => run.lost ?? 0));
  const damaged = Math.max(0, ...accepted.map((run) => run.damaged ?? 0));
  if (lost + damaged === 0) return undefined;
  const source = lost === builtIn && damaged === 0 ? 'built-in' : 'baseline';
  return { lost, damaged, source };
}

/** Damaged writes are another harm than lost writes, so each has its own limit. */
function exceeds(run: RunSummary, known: KnownLoss): boolean {
  const losesMore = (run.lost ?? 0) > toleratedGrowth * known.lost;
  const damagesMore = (run.damaged ?? 0) > toleratedGrowth * known.damaged;
  return losesMore || damagesMore;
}

function knownFailureOf(runs: readonly RunSummary[], known: KnownLoss): KnownFailure {
  const message =
    known.source === 'built-in'
      ? `${lossText(runs)} (known for this stack: ${perRun(known)})`
      : `${lossText(runs)} (accepted: ${perRun(known)})`;
  return { kind: 'lost-write', source: known.source, checks: [lossCheck], message, runs: idsOf(runs) };
}

function newLossText(
  runs: readonly RunSummary[],
  history: readonly RunSummary[],
  acceptedLosses: readonly RunSummary[],
): string {
  const loss = lossText(runs);
  const earlierLosses = [...history, ...acceptedLosses].filter(lossOf);
  if (earlierLosses.some((earlier) => runs.some((run) => !haveSameSettings(run, earlier))))
    return `${loss}; a loss is known only with other settings`;
  if (earlierLosses.length === 0 && history.length > 0)
    return `${loss}; none in ${counted(history.length, 'accepted run')}`;
  return loss;
}

function largerLossText(runs: readonly RunSummary[], known: KnownLoss): string {
  const loss = lossText(runs);
  if (known.damaged === 0 && runs.some(({ damaged }) => damaged))
    return `${loss}; the known failure loses writes, but damages none`;
  if (known.lost === 0 && runs.some(({ lost }) => lost))
    return `${loss}; the known failure damages writes, but loses none`;
  return `${loss}, more than twice the known ${perRun(known)}`;
}

/** Returns e.g. `3 acknowledged writes lost, 1 acknowledged write damaged in 2 runs`. */
function lossText(runs: readonly RunSummary[]): string {
  const writes = (['lost', 'damaged'] as const).flatMap((how) => {
    const total = runs.reduce((sum, run) => sum + (run[how] ?? 0), 0);
    return total > 0 ? `${counted(total, 'acknowledged write')} ${how}` : [];
  });
  return `${writes.join(', ')} in ${counted(runs.length, 'run')}`;
}

function perRun({ lost, damaged }: KnownLoss): string {
  if (damaged === 0) return `${count(lost)} per run`;
  return `${count(lost)} lost and ${count(damaged)} damaged per run`;
}
