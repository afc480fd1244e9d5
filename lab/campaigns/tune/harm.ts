import { traitsOf } from '../../results/harms.ts';
import type { CheckResult } from '../../results/record.ts';
import { failedChecks, type Comparison } from '../../results/tuning.ts';

const isGrave = (check: CheckResult): boolean => traitsOf(check).costs !== undefined;

/** Grave harms that cost the same count as one. Any other check stands for a harm of its own. */
const harmOf = (check: CheckResult): string => traitsOf(check).costs ?? check.name;

/** Says what harm the changes have added in a scenario; undefined if there is none, or nothing to compare. */
export function newHarmIn({
  scenario,
  before,
  after,
}: Pick<Comparison, 'scenario' | 'before' | 'after'>): string | undefined {
  if (!before.some(({ broken }) => broken === null)) return undefined;
  const failedStart = after.find(({ cameUp }) => !cameUp);
  if (failedStart !== undefined) return failedStart.broken ?? '';

  const failedBefore = failedChecks(before);
  const known = failedBefore.map(harmOf);
  // Which server wins a split brain is chance, and so is all that follows from that.
  if (known.includes('split brain')) return undefined;
  // A run that loses data or the service may hide lesser harms.
  const wasGrave = failedBefore.some(isGrave);
  const added = failedChecks(after).find(
    (check) => !known.includes(harmOf(check)) && (!wasGrave || isGrave(check)),
  );
  return added && `${scenario} failed ${added.name}: ${added.message}`;
}
