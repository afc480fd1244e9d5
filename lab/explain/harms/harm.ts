import type { Advice } from '../../results/advice.ts';

/** Why a run did harm other than a stall. `because` is only for readers: code looks at `id`. */
export interface HarmCause<Id extends string> {
  id: Id;
  /** A clause that can follow "because". */
  because: string;
  /** The software's own words. */
  reason?: string | undefined;
  server?: string | undefined;
  remedy?: Advice | undefined;
}

/** Returns the answer of the first rule that has one. Rules are listed with the strongest evidence first. */
export function firstCause<Facts, Id extends string>(
  rules: readonly ((facts: Facts) => HarmCause<Id> | undefined)[],
  facts: Facts,
): HarmCause<Id> | undefined {
  for (const rule of rules) {
    const cause = rule(facts);
    if (cause !== undefined) return cause;
  }
  return undefined;
}
