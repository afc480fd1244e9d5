import { isClientPhase } from '../results/phases.ts';
import type { Period } from '../results/events/timeline.ts';
import { strengths, type Claim } from './claim.ts';

/** A time in which the same claim is the strongest. */
export interface ClaimedPeriod<C extends Claim> {
  fromMs: number;
  toMs: number;
  /** Undefined if the time is unexplained. */
  claim: C | undefined;
  /**
   * The strongest of the claims that name a phase. A client's wait for its own timer only counts if nothing
   * else is known.
   */
  phaseClaim: C | undefined;
}

/**
 * Sorts claims with the strongest first. Among equals, the earliest comes first, because a later one may be
 * its consequence.
 */
export function inOrderOfStrength<C extends Claim>(claims: readonly C[]): C[] {
  const rank = ({ strength }: Claim): number => strengths.indexOf(strength);
  return claims.toSorted((a, b) => rank(a) - rank(b) || a.fromMs - b.fromMs);
}

/** Gives each moment of a stall to the strongest claim for it. The parts follow each other without gaps. */
export function resolve<C extends Claim>(
  { startMs, endMs }: Period,
  claims: readonly C[],
): ClaimedPeriod<C>[] {
  const ranked = inOrderOfStrength(claims);
  const inside = claims
    .flatMap(({ fromMs, toMs }) => [fromMs, toMs])
    .filter((ms) => ms > startMs && ms < endMs);
  const borders = [...new Set([...inside, endMs])].sort((a, b) => a - b);
  const parts: ClaimedPeriod<C>[] = [];
  let fromMs = startMs;
  for (const toMs of borders) {
    const covering = ranked.filter((each) => each.fromMs <= fromMs && each.toMs >= toMs);
    const [claim] = covering;
    const phaseClaim = covering.find(
      (each) => each.phase !== undefined && (each === claim || !isClientPhase(each.phase)),
    );
    const last = parts.at(-1);
    if (last !== undefined && last.claim === claim && last.phaseClaim === phaseClaim) last.toMs = toMs;
    else parts.push({ fromMs, toMs, claim, phaseClaim });
    fromMs = toMs;
  }
  return parts;
}
