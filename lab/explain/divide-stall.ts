import type { RunRecord } from '../results/record.ts';
import type { Claim } from './claim.ts';
import { stallOf, type ClientStall, type Stall } from './evidence/stall.ts';
import { inOrderOfStrength, resolve, type ClaimedPeriod } from './resolve.ts';
import { rules, type CauseId, type Rule } from './rules.ts';

/** A claim, with the id of the rule that made it. */
export interface Cause extends Claim {
  id: CauseId;
}

export type StallPart = ClaimedPeriod<Cause>;

/** The one explanation of a stall. Phases, stories, summaries, checks and hunts are all views of it. */
export interface DividedStall {
  stall: Stall;
  /** They cover the stall exactly. */
  parts: StallPart[];
  /** What stopped the service, if the cluster itself did. */
  origin: Cause | undefined;
  /** The steps of a takeover that took none of the client's time. */
  instantSteps: Cause[];
}

const cache = new WeakMap<RunRecord, Map<string, DividedStall>>();

/** Asks every rule about a stall, and gives each moment to the strongest claim. */
export function divideStall(record: RunRecord, gap: ClientStall): DividedStall {
  const known = cache.getOrInsert(record, new Map());
  const key = `${gap.client} ${gap.startMs} ${gap.endMs}`;
  return known.getOrInsertComputed(key, () => divide(stallOf(record, gap)));
}

function divide(stall: Stall): DividedStall {
  const claims = (Object.entries(rules) as [CauseId, Rule][]).flatMap(([id, rule]) =>
    rule(stall).map((claim): Cause => ({ ...claim, id })),
  );
  const instants = claims.filter(({ fromMs, toMs }) => fromMs === toMs);
  return {
    stall,
    parts: withoutSlivers(
      resolve(
        stall,
        claims.filter(({ fromMs, toMs }) => fromMs < toMs),
      ),
    ),
    origin: inOrderOfStrength(instants).find(({ isOrigin }) => isOrigin),
    instantSteps: instants.filter(({ strength }) => strength === 'step'),
  };
}

/**
 * One thing may end this long before the next begins, if the two are reported by different programs or
 * machines.
 */
const sliverMs = 300;

/** Adds a moment between two claims to the second of them. */
function withoutSlivers(parts: readonly StallPart[]): StallPart[] {
  const isSliver = (part: StallPart, n: number): boolean =>
    part.claim === undefined && part.toMs - part.fromMs < sliverMs && n < parts.length - 1;
  const kept = parts.filter((part, n) => !isSliver(part, n));
  return kept.map((part, n) => ({ ...part, fromMs: kept[n - 1]?.toMs ?? parts[0]?.fromMs ?? part.fromMs }));
}
