import { z } from 'zod';

/** What the failure of a check shows. */
export const Harm = z.enum([
  'lost-writes',
  'two-active',
  'replicas-differ',
  'kernel-crash',
  'failed-writes',
  'lost-lock',
  'mutual-fencing',
  'needless-takeover',
  'no-service',
  'long-stall',
  'needs-operator',
  'never-at-rest',
]);
export type Harm = z.infer<typeof Harm>;

interface Traits {
  /** It has happened, however the scenario ends afterwards. */
  isDone?: true;
  /** An outage brings it about, so a report tells the outage first. */
  followsOutage?: true;
  /** Set if it is so grave that it may hide lesser harms: what it costs. */
  costs?: 'data' | 'service' | 'split brain';
}

const traits: Readonly<Record<Harm, Traits>> = {
  'lost-writes': { isDone: true, costs: 'data' },
  'two-active': { isDone: true, costs: 'split brain' },
  'replicas-differ': { costs: 'data' },
  'kernel-crash': { isDone: true },
  'failed-writes': { isDone: true, followsOutage: true },
  'lost-lock': { isDone: true },
  'mutual-fencing': { isDone: true, followsOutage: true },
  'needless-takeover': { isDone: true },
  'no-service': { followsOutage: true, costs: 'service' },
  'long-stall': {},
  'needs-operator': { followsOutage: true },
  'never-at-rest': {},
};

/** Returns the traits of the harm that a result shows; none if it shows no harm. */
export function traitsOf({ harm }: { harm?: Harm | undefined }): Traits {
  return harm === undefined ? {} : traits[harm];
}
