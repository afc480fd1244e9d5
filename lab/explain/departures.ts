// When a unit, a resource, a constraint or a server left its healthy state, and what was logged then.
import type { TimelineEvent } from '../results/events/timeline.ts';
import { lastLinesOfUnit } from '../software/failed-units.ts';
import { failedUnitIn } from '../software/linux/log.ts';
import { reasonOf } from '../software/log-lines.ts';
import { reportsTrouble } from '../software/trouble.ts';
import { actionsOf } from './evidence/actions.ts';
import { between, matches, type Pattern } from './evidence/events.ts';
import type { Run } from './evidence/run.ts';
import { happeningsOf } from './story/happenings.ts';
import { isTrouble, type StoryLine } from './story/story-line.ts';
import { constraintIn } from '../software/drbd/log.ts';

export interface Departure {
  of: 'unit' | 'resource' | 'constraint' | 'server';
  /** The word by which a cause or a log line refers to it, in lower case. */
  name: string;
  node: string | undefined;
  atMs: number;
  /** A clause in the present tense. */
  text: string;
  /** What the software logged then. */
  reason: string | undefined;
}

/** Returns the departures of a run in order of time. */
export function departuresOf(run: Run): Departure[] {
  const told = happeningsOf(run).flatMap((line) => departureIn(line) ?? []);
  const units = run.events.flatMap((event) => failedUnit(event, run) ?? stoppedUnit(event, run) ?? []);
  return [...told, ...units].sort((a, b) => a.atMs - b.atMs);
}

const serverGoesDown: Pattern = { kind: ['fenced', 'reset-itself', 'halted-itself', 'kernel-crashed'] };
const resourceFails: Pattern[] = [
  { kind: 'resource-failed' },
  { shows: ['monitor-failed', 'probe-failed', 'check-failed', 'script-failed'] },
];

function departureIn(line: StoryLine): Departure | undefined {
  const { event, atMs, text, resource, quotes = [] } = line;
  if (event === undefined) return undefined;
  const { node, subject, shows } = event;
  const facts = { atMs, text, node, reason: quotes.find((each) => each.isTrouble)?.text };
  if (shows === 'constraint-placed') return { ...facts, of: 'constraint', name: constraintIn(event.text) };
  if (!isTrouble(line)) return undefined;
  if (matches(event, serverGoesDown))
    return { ...facts, of: 'server', name: subject ?? node ?? '', node: subject ?? node };
  const name = (resource ?? event.resource ?? subject)?.toLowerCase();
  return name !== undefined && matches(event, ...resourceFails)
    ? { ...facts, of: 'resource', name }
    : undefined;
}

function failedUnit(failure: TimelineEvent, run: Run): Departure | undefined {
  const { node, atMs } = failure;
  const unit = failedUnitIn(failure.text);
  if (unit === undefined || !reportsTrouble(failure)) return undefined;
  const near = between(run, atMs - 1000, atMs + 1000, { node });
  const exit = near.find(({ text }) => text.includes(`${unit}.service: `) && reportsTrouble({ text }));
  const [first = exit] = lastLinesOfUnit(failure, near);
  const text = `${unit}.service fails on ${node ?? ''}`;
  return { of: 'unit', name: unit.toLowerCase(), node, atMs, text, reason: first && reasonOf(first).text };
}

/** A unit that the cluster manager stops has not left its healthy state. */
function stoppedUnit({ shows, value = '', node, atMs }: TimelineEvent, run: Run): Departure | undefined {
  if (shows !== 'unit-stopped') return undefined;
  const isOrdered = actionsOf(run).some(
    ({ isStop, hasFailed, server, fromMs, toMs }) =>
      isStop && !hasFailed && server === node && fromMs <= atMs && atMs <= toMs,
  );
  const text = `${value}.service stops on ${node ?? ''}`;
  return isOrdered
    ? undefined
    : { of: 'unit', name: value.toLowerCase(), node, atMs, text, reason: undefined };
}
