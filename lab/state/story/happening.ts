import { reasonsIn, type Reason } from '../../results/log-lines.ts';
import type { PhaseName } from '../../results/phases.ts';
import type { RunRecord } from '../../results/record.ts';
import type { TimelineEvent } from '../../results/timeline.ts';
import type { ClusterState, ServerState } from '../cluster-state.ts';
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

type Test = (event: TimelineEvent) => boolean;

export const after = (run: Run, { atMs }: { atMs: number }, test: Test): TimelineEvent | undefined =>
  run.events.find((event) => event.atMs > atMs && test(event));

export const before = (run: Run, { atMs }: { atMs: number }, test: Test): TimelineEvent | undefined =>
  run.events.findLast((event) => event.atMs < atMs && test(event));

/** Returns the state of the cluster just before a moment. */
export const stateAt = ({ history }: Run, atMs: number): ClusterState =>
  history.findLast(({ event }) => event.atMs < atMs)?.state ?? { servers: {} };

export const serverAt = (run: Run, node: string, atMs: number): ServerState | undefined =>
  stateAt(run, atMs).servers[node];

/** Returns when a server next stops running; Infinity if it does not. */
export const downAfter = ({ history }: Run, node: string, atMs: number): number =>
  history.find(({ event, state }) => event.atMs > atMs && state.servers[node]?.power !== 'up')?.event.atMs ??
  Infinity;

/** Returns what a server, or any server, logged in a time about what went wrong. */
export function quotesOf(
  run: Run,
  node: string | undefined,
  [fromMs, toMs]: readonly [number, number],
  { resource, program = /^/ }: { resource?: string; program?: RegExp } = {},
): Reason[] {
  const lines = run.events.filter(
    (event) =>
      (event.source === 'cluster' || event.source === 'kernel') &&
      (node === undefined ? serverAt(run, event.node ?? '', Infinity) !== undefined : event.node === node) &&
      event.atMs >= fromMs &&
      event.atMs <= toMs &&
      // Other events are lines of the story themselves.
      ['log', 'replication-silent', 'resource-failed', 'fence-failed', 'link-dead'].includes(event.kind) &&
      !['barred', 'fault-state', 'failure-expired'].includes(event.shows ?? '') &&
      program.test(event.text),
  );
  // Of a long time without an action, the last words count most.
  const isLong = resource === undefined && program.test('') && toMs - fromMs > longMs;
  return reasonsIn(isLong ? lines.reverse() : lines, 6, resource);
}

/**
 * Names a setting, e.g. `token=3000 (corosync.conf:7)`: the first of these that the user's files have, or else that the run has.
 * @param usual its default, which only counts for a twin, because the settings of other stacks do not list everything that they set
 */
export function settingOf(
  { settings, twin }: Pick<Run, 'settings' | 'twin'>,
  names: readonly string[],
  usual?: string,
): string | undefined {
  const name = names.find((each) => twin?.lines[each]) ?? names.find((each) => each in settings);
  if (name === undefined) return twin && usual && `${names.at(-1) ?? ''}=${usual} (default)`;
  const [value, line] = [settings[name], twin?.lines[name]];
  const isSet = twin?.set?.some((each) => each.startsWith(`${name}=`)) === true;
  // Older records do not say what was set.
  const unwritten = twin?.findings === undefined ? 'not in your files' : 'default';
  const place =
    twin && ` (${isSet ? '--set' : line === undefined ? unwritten : `${line.file}:${line.line}`})`;
  return `${name}=${typeof value === 'boolean' ? (value ? 'on' : 'off') : String(value)}${place ?? ''}`;
}
