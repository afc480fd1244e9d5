import { distance } from 'fastest-levenshtein';
import { UsageError, inQuotes } from '../errors.ts';

/** Returns up to three allowed names that the given one may be a typo of, best match first. */
export function nearest(given: string, allowed: readonly string[]): string[] {
  const typed = given.toLowerCase();
  const maxEdits = typed.length < 4 ? 1 : Math.max(2, Math.floor(typed.length / 3));
  return allowed
    .map((name) => ({ name, cost: distance(typed, name.toLowerCase()) }))
    .filter(({ name, cost }) => cost <= maxEdits || (typed.length >= 3 && name.toLowerCase().includes(typed)))
    .sort((a, b) => a.cost - b.cost)
    .slice(0, 3)
    .map(({ name }) => name);
}

/** Finds an item by name. @throws UsageError that begins with `prefix`, and suggests similar names */
export function named<T extends { name: string }>(
  kind: string,
  name: string,
  all: readonly T[],
  prefix = '',
): T {
  const found = all.find((each) => each.name === name);
  if (found !== undefined) return found;
  const names = all.map((each) => each.name);
  throw new UsageError(`${prefix}unknown ${kind} ${inQuotes(name)}`, didYouMean(name, names));
}

const maxNames = 10;

/** The hint for an unknown name: similar names, or the first ten of all names when none is similar. */
export function didYouMean(given: string, allowed: readonly string[]): string {
  if (allowed.length === 0) return 'none exist yet';
  const near = nearest(given, allowed);
  if (near.length > 0) return `did you mean ${near.join(' or ')}?`;
  const more = allowed.length > maxNames ? `, and ${allowed.length - maxNames} more` : '';
  return `choose from: ${allowed.slice(0, maxNames).join(', ')}${more}`;
}
