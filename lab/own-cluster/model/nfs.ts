import type { Place } from '../source.ts';

/** A directory exported to one client specification, from /etc/exports or from the agent exportfs. */
export interface Export {
  directory: string;
  clients: string;
  options: string[];
  at: Place;
}
