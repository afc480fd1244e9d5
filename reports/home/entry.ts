import type { Badge } from '../document/model.ts';

export const homeKinds = ['run', 'night', 'sweep', 'hunt', 'tuning', 'series'] as const;

/** Something in a results folder, as its front page lists it. */
export interface HomeEntry {
  kind: (typeof homeKinds)[number];
  title: string;
  /** The path of its page in the folder; undefined if none has been written. */
  page: string | undefined;
  /** ISO 8601, UTC. */
  date: string;
  /** Undefined if it has none, or has not ended. */
  verdict?: Badge | undefined;
  /** The longest stall, with its unit. */
  stall?: string;
  /** The changed settings, the night that a run belongs to, or the size of a night. */
  details: string[];
}
