import type { Quote } from '../../log-lines.ts';
import type { PhaseName } from '../../phases.ts';
import type { RunRecord } from '../../record.ts';
import type { TimelineEvent } from '../../timeline.ts';
import type { StateChange } from '../history.ts';

/** One line in the story of a run. The story is the chronological account that reports print for an outage. */
export interface StoryLine {
  atMs: number;
  /** A clause in the present tense, e.g. `app2 fences app1`. */
  text: string;
  /**
   * `trigger`: the scenario injects a fault or runs a command. `repair`: it heals a fault. `trouble`: does not occur in a clean takeover.
   * `serious`: trouble worth reporting even if the run passes. `step` and `detail`: normal; details are omitted first.
   */
  category: 'trigger' | 'repair' | 'serious' | 'trouble' | 'step' | 'detail';
  /** The note printed beside the line: the responsible setting with its place in the user's files, or the settings to check. */
  setting?: string | undefined;
  /** The resource that was slow or has failed. */
  resource?: string | undefined;
  /** The DRBD resource whose state has changed. */
  volume?: string | undefined;
  /** The related log lines, or the operator's command. */
  quotes?: Quote[];
  /** This event makes the cluster stop the service. */
  stopsService?: boolean;
  /** A server that was still running is fenced. A report mentions that even if the clients did not notice. */
  endsRunningServer?: boolean;
  isFailback?: boolean;
  /** The service does not work, and the cluster has not noticed. */
  isUnnoticed?: boolean;
  /** Nothing listens on the port of the service. */
  isRefusing?: boolean;
  /** This event can cause data loss. */
  risksData?: boolean;
  /** The periods in which this event kept clients waiting. */
  waits?: Wait[];
}

export interface Wait {
  fromMs: number;
  /** Infinity if the wait never ended. Such a wait cannot explain an outage that ended. */
  toMs: number;
  /** The reason, as a clause that can follow "because". */
  because: string;
  /** The phase to report for this period of a stall. It overrides the phases of a clean takeover. */
  phase?: PhaseName;
  /** This explanation is vague, so any other wait in the same period takes precedence. */
  isVague?: boolean;
  /** Only this client waited. */
  client?: string;
}

export interface Run extends Pick<RunRecord, 'settings' | 'twin' | 'clients'> {
  /** The events and the additional log lines, in order of time. */
  events: readonly TimelineEvent[];
  history: readonly StateChange[];
}

/** A function that turns one event into story lines. A line without `atMs` gets the time of the event. */
export type Describer = (
  event: TimelineEvent & { node: string; subject: string },
  run: Run,
) => (Omit<StoryLine, 'atMs'> & { atMs?: number })[];

/** The story tries to explain waits of at least this length. */
export const longWaitMs = 5000;

export const isTrouble = ({ category }: Pick<StoryLine, 'category'>): boolean =>
  category === 'trouble' || category === 'serious';

/** Returns true if two story lines are duplicates. For operator commands, the quoted command lines must match too. */
export const isSame = (a: StoryLine, b: StoryLine): boolean =>
  a.text === b.text && (a.category !== 'trigger' || a.quotes?.[0]?.text === b.quotes?.[0]?.text);
