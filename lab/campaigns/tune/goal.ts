// The goal for the stall: where it comes from, and whether it can be reached.
import { worstOutcome, type Goal, type Outcome, type Comparison } from '../../results/tuning.ts';
import { shortSeconds, sum } from '../../results/figures.ts';

/** Returns a percentage of the longest stall of these runs; null if they have none. */
export function percentOfStall(percent: number, crashes: readonly Outcome[]): number | null {
  const stallSeconds = worstOutcome(crashes)?.stallSeconds ?? null;
  return stallSeconds === null ? null : Math.round((stallSeconds * percent) / 10) / 10;
}

/** The work of a takeover, which no change of a tuning shortens. */
const workPhases = ['decide', 'address', 'promote', 'mount', 'nfs', 'serve', 'export', 'lun', 'database'];

/**
 * Says so if a crash shows that no timer can reach the goal.
 * @param savedSeconds by how much the tuning may shorten the detection
 */
export function whyOutOfReach(
  { maxStallSeconds }: Goal,
  { phases }: Outcome,
  savedSeconds: number,
): string | undefined {
  const secondsOf = (...names: string[]): number =>
    sum(phases.flatMap(({ name, seconds }) => (names.includes(name) ? seconds : [])));
  const detection = Math.max(0, secondsOf('detect') - savedSeconds);
  const work = secondsOf(...workPhases);
  if (maxStallSeconds === null || detection + work <= maxStallSeconds) return undefined;
  return (
    `the goal of ${maxStallSeconds} s is out of reach: the detection needs ${shortSeconds(detection)}, and the start of ` +
    `the service ${shortSeconds(work)}; lab continues, and looks for the best safe patch`
  );
}

/** The start of the service itself. A remedy may slow it down, e.g. if the server then has more to recover. */
const startPhases = workPhases.filter((name) => name !== 'decide');

/** Returns how much longer the service takes to start after a crash, on average; null if that was not measured. */
export function startCostOf(proof: readonly Comparison[]): number | null {
  const { before = [], after = [] } = proof.find(({ role }) => role === 'crash') ?? {};
  const [old, fresh] = [before, after].map((outcomes) => {
    const starts = outcomes
      .filter(({ phases, isOpen }) => phases.length > 0 && !isOpen)
      .map(({ phases }) =>
        sum(phases.flatMap(({ name, seconds }) => (startPhases.includes(name) ? seconds : []))),
      );
    return starts.length === 0 ? undefined : sum(starts) / starts.length;
  });
  return old === undefined || fresh === undefined ? null : Math.round(10 * (fresh - old)) / 10;
}
