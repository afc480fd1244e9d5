import type { Capability, Lab } from './provider.ts';
import type { FaultEffects } from './results/events/fault-effects.ts';

/** Time limit for the boot of a node after a fault. */
export const bootTimeoutMs = 600_000;

export interface FaultTimeLimits {
  /** Time after which the fault heals itself, even if `lab` was killed. */
  ttlMs?: number;
  /** How long to wait for evidence that the fault took effect. */
  provenWithinMs?: number;
}

/** The default time to live is longer than any scenario keeps a fault active. */
export const defaultTtlMs = 900_000;

export interface FaultContext {
  lab: Lab;
  node: string;
  /** Size of the node's console log when the fault was injected. Only later lines count as evidence. */
  consoleFromByte: number;
  signal: AbortSignal;
  /**
   * Adds an event to the record. A repeating fault, such as a flapping link, calls this each time it starts
   * (`fault-struck`) or stops (`fault-lifted`).
   * @param askedMs when the change was requested, on `labClock`; the change took effect between then and this
   *   call
   */
  tell: (kind: 'fault-struck' | 'fault-lifted', text: string, askedMs: number) => void;
}

/** Evidence that a fault took effect. */
export interface Proof {
  /** One sentence for each observation, including who observed it. */
  proof: string[];
  /**
   * When the node sent its last network frame, in milliseconds on `labClock`. Set only by faults that take a
   * node down.
   */
  lostMs?: number;
}

/**
 * A way to break a node and to heal it again. `lab` calls `inject`, `proven`, `heal` and `healed` in this
 * order. A fault may keep state between these calls, so do not use the same object on two labs.
 */
export interface Fault {
  readonly name: string;
  /** A noun phrase for messages such as "inject TITLE on nfs01", e.g. "halt -f". */
  readonly title: string;
  /** What it does to the node. Checks and causes go by this, and never by the name. */
  readonly effects?: FaultEffects;
  /** What the provider must support. */
  readonly needs: readonly Capability[];
  /** The programs that it needs in the guests, besides those of every Linux. A user's box may lack them. */
  readonly programs?: readonly ('perl' | 'nft' | 'tc')[];
  /**
   * Time after which the fault heals itself, in milliseconds, even if `lab` was killed. If it is not set, the
   * fault stays until `heal` is called, or until the next command restores the lab.
   */
  readonly ttlMs?: number;
  /**
   * True if healing runs a command on the node. If the cluster has powered the node off, `lab` powers it on
   * first.
   */
  readonly healsInside?: true;
  /**
   * Does the slow part of `inject` beforehand, without any effect on the cluster. It may be called twice, or not
   * at all.
   * @returns true if the fault is prepared, so that it will take effect while `inject` runs
   */
  prepare?(context: Pick<FaultContext, 'lab' | 'node'>): Promise<boolean>;
  /** Injects the fault, and returns without waiting for its effect. */
  inject(context: FaultContext): Promise<void>;
  /**
   * Waits for evidence that the fault took effect. Depending on the fault, the evidence is observed from
   * outside (power state, console, network) or is the output of a command on the node.
   * @throws TimeoutError if there is no evidence
   */
  proven(context: FaultContext): Promise<Proof>;
  /** Heals the fault. Must do no harm if it runs twice, or if `inject` failed halfway. */
  heal(context: FaultContext): Promise<void>;
  /**
   * If the cluster has already ended the fault, e.g. by fencing the node, returns a sentence saying how.
   * `heal` is then skipped.
   * @param injectedMs when the fault was injected, on `labClock`
   */
  liftedByCluster?(context: FaultContext, injectedMs: number): Promise<string | undefined>;
  /**
   * If the fault ended without being healed, e.g. because of a reboot, returns a sentence saying so. Does not
   * wait.
   */
  ended?(context: FaultContext): Promise<string | undefined>;
  /** Waits until the fault is gone, not until the cluster has recovered. */
  healed(context: FaultContext): Promise<void>;
}
