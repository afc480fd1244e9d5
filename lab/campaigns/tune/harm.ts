import { failedChecks, type Comparison } from '../../results/tuning.ts';

/** The checks that show the same grave harm. Any other check stands for a harm of its own. */
const graveHarms = new Map([
  ['no-acknowledged-write-lost', 'data'],
  ['replicas-identical', 'data'],
  ['never-two-active', 'split brain'],
  ['clients-resume', 'service'],
  ['service-returns', 'service'],
]);

const harmOf = ({ name }: { name: string }): string => graveHarms.get(name) ?? name;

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
  const wasGrave = failedBefore.some(({ name }) => graveHarms.has(name));
  const added = failedChecks(after).find(
    (check) => !known.includes(harmOf(check)) && (!wasGrave || graveHarms.has(check.name)),
  );
  return added && `${scenario} failed ${added.name}: ${added.message}`;
}
