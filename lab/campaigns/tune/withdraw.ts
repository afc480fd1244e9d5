// If the changed cluster is worse in some way, finds the change that has caused that.
import type { Comparison } from '../../results/tuning.ts';
import { newHarmIn } from './harm.ts';
import { compare, measureSide, type ProofPlan, type ProofSide } from './proof.ts';
import type { Runs } from './runs.ts';
import { drop, type Choice } from './search.ts';
import type { Change, Subject, Variant } from './subject.ts';

/** Something that went wrong with the changes, and not without them. */
export interface Regression {
  role: Comparison['role'];
  what: string;
  /** Tries it on another variant. Resolves with undefined if that gives no answer. */
  showsIn(variant: Variant): Promise<boolean | undefined>;
}

export function newFlawIn({ flaws }: Variant, original: Variant): Regression | undefined {
  const flaw = flaws.find(({ id }) => !original.flaws.some((each) => each.id === id));
  if (flaw === undefined) return undefined;
  return {
    role: flaw.id === 'fence-race' ? 'cut' : 'asked',
    what: `the audit found ${flaw.id}: ${flaw.message}`,
    showsIn: (other) => Promise.resolve(other.flaws.some(({ id }) => id === flaw.id)),
  };
}

export function regressionIn(
  proof: readonly Comparison[],
  { runs, plan, before }: { runs: Runs; plan: ProofPlan; before: ProofSide },
): Regression | undefined {
  for (const [n, comparison] of proof.entries()) {
    const what = newHarmIn(comparison);
    if (what === undefined) continue;
    const alone = { ...plan, steps: plan.steps.slice(n, n + 1) };
    const showsIn: Regression['showsIn'] = async (variant) => {
      const again = compare(alone, before.slice(n), await measureSide(runs, alone, 'after', variant));
      if (again.some((each) => newHarmIn(each) !== undefined)) return true;
      const isClear = ({ runs: needed, after }: Comparison): boolean =>
        after.length === needed && after.every(({ verdict }) => verdict !== 'unknown');
      return again.every(isClear) ? false : undefined;
    };
    return { role: comparison.role, what, showsIn };
  }
  return undefined;
}

/**
 * Leaves out one change after the other, the likeliest first, until the regression is gone. The last two
 * variants then differ only in the cause, and only that change is withdrawn.
 * @returns false if the cause could not be found
 */
export async function withdrawCause(
  subject: Subject,
  choice: Choice,
  regression: Regression,
): Promise<boolean> {
  const { role, what } = regression;
  const likelihoodOf = ({ riskShowsIn, purpose }: Change): number => {
    if (riskShowsIn === role) return 2;
    return purpose === 'stall' && riskShowsIn === undefined ? 1 : 0;
  };
  const suspects = choice.changes.toReversed().sort((a, b) => likelihoodOf(b) - likelihoodOf(a));
  let rest = choice.changes;
  for (const suspect of suspects) {
    rest = rest.filter((change) => change !== suspect);
    const remains = await regression.showsIn(await subject.variant(rest));
    if (remains === undefined) return false;
    if (remains) continue;
    drop(choice, suspect, `with it, and not without it, ${what}`);
    if (role === 'pause' && suspect.milder !== undefined) choice.changes.push(suspect.milder);
    return true;
  }
  return false;
}
