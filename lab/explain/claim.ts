import type { Step } from '../results/cluster/cluster-facts.ts';
import type { Quote } from '../software/log-lines.ts';
import type { PhaseName } from '../results/phases.ts';
import type { TimelineEvent } from '../results/events/timeline.ts';
import type { Advice } from '../results/advice.ts';

/** The kinds of evidence, from the strongest to the weakest. */
export const strengths = [
  // Pacemaker's scheduler starts the service once the suspect is removed.
  'proven',
  // The software says so: an exit reason, "giving up", a refused promotion.
  'stated',
  // lab saw it: an action that ran for the whole time, a server without power, a timer whose length fits the
  // wait.
  'seen',
  // Something that the service needs differs from the healthy cluster: an inspection shows it, or lab broke
  // it.
  'differs',
  // A normal step of a takeover was under way.
  'step',
  // lab saw how the service failed, but not why.
  'symptom',
] as const;
export type Strength = (typeof strengths)[number];

/**
 * A rule's statement that it knows what a client was waiting for in a period. The period may reach beyond the
 * stall. A claim without a length states what stopped the service, or marks a step of a takeover that took no
 * time.
 */
export interface Claim {
  fromMs: number;
  toMs: number;
  strength: Strength;
  /**
   * A clause that can follow "because". A step has none. It is only for readers: code looks at the id of the
   * rule instead.
   */
  because?: string;
  /** The software's own words for it. */
  reason?: string | undefined;
  /**
   * If unset, the time keeps the phase of a weaker claim, or else is called `trouble`. Users' own stacks have
   * further names.
   */
  phase?: PhaseName | (string & {}) | undefined;
  server?: string | undefined;
  resource?: string | undefined;
  /** The event that shows it. If the story has a row for that event, the claim appears in that row. */
  event?: TimelineEvent | undefined;
  quotes?: readonly Quote[];
  /** The setting that decided the action or the length of the wait, with its place in the user's files. */
  setting?: string | undefined;
  /** Given if the claim is a main cause of an outage. Its `change` is in whole sentences. */
  remedy?: Advice | undefined;
  /** True if this also happens in a takeover that goes well. */
  isRoutine?: boolean;
  /** Set by `stoppedBy`. */
  isOrigin?: boolean;
  /** The details of a step, for its phase. */
  step?: StepDetails;
}

export interface StepDetails extends Pick<Step, 'setting' | 'timer' | 'shorten'> {
  /** The earlier steps whose end was not observed. Their time is included. */
  includes?: string[];
}

/** Returns a claim about what stopped the service. */
export function stoppedBy(event: TimelineEvent, details: Omit<Claim, 'fromMs' | 'toMs' | 'event'>): Claim {
  return { ...details, fromMs: event.atMs, toMs: event.atMs, event, isOrigin: true };
}
