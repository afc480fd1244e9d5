import type { Reason } from '../../log-lines.ts';
import type { PhaseName } from '../../phases.ts';
import type { RunRecord } from '../../record.ts';
import type { TimelineEvent } from '../../timeline.ts';
import type { StateChange } from '../history.ts';

/** One line in the story of a run. */
export interface Happening {
  atMs: number;
  /** A clause in the present tense, e.g. `app2 fences app1`. */
  text: string;
  /**
   * The scenario does a `trigger` or a `repair`. `trouble`: it is no part of a clean takeover. `serious`: trouble that is worth knowing even if the
   * run passes. A `step` or a `detail` is usual; details are left out first.
   */
  weight: 'trigger' | 'repair' | 'serious' | 'trouble' | 'step' | 'detail';
  /** The timer or setting behind it, with its place in the user's files. */
  setting?: string | undefined;
  /** What the software logged about it, or the operator's command. */
  quotes?: Reason[];
  /** It makes the cluster stop the service. */
  stopsService?: boolean;
  isFailback?: boolean;
  /** The service does not work, and the cluster takes no notice. */
  isUnnoticed?: boolean;
  /** Nothing listens on the port of the service. */
  isRefusing?: boolean;
  /** It can cost data. */
  risksData?: boolean;
  /** The times in which clients had to wait for it. */
  waits?: Wait[];
}

export interface Wait {
  fromMs: number;
  /** Infinite if the wait never ended, so that it cannot explain an outage that did. */
  toMs: number;
  /** A clause that can follow "because". */
  because: string;
  /** The phase of a stall that this time is, whatever a clean takeover would have had. */
  phase?: PhaseName;
  /** Any other wait in the same time says more. */
  isRough?: boolean;
  /** Only this client waited. */
  client?: string;
}

export interface Run extends Pick<RunRecord, 'settings' | 'twin' | 'clients'> {
  /** The events and the further lines of the logs, in order of time. */
  events: readonly TimelineEvent[];
  history: readonly StateChange[];
}

/** Returns what an event adds to the story. A happening without a time has that of the event. */
export type Teller = (
  event: TimelineEvent & { node: string; subject: string },
  run: Run,
) => (Omit<Happening, 'atMs'> & { atMs?: number })[];

/** A shorter wait needs no explanation. */
export const longMs = 5000;

export const isTrouble = ({ weight }: Pick<Happening, 'weight'>): boolean =>
  weight === 'trouble' || weight === 'serious';
