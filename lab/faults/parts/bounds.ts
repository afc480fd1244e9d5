export interface FaultTimeLimits {
  /** Time after which the fault heals itself, even if `lab` was killed. */
  ttlMs?: number;
  /** How long to wait for evidence that the fault took effect. */
  provenWithinMs?: number;
}

/** The default time to live is longer than any scenario keeps a fault active. */
export const defaultTtlMs = 900_000;
