import type { RunRecord } from '../results/record.ts';
import type { TimelineEvent } from '../results/timeline.ts';
import { hasFault, serversThat } from './cluster-state.ts';
import { eventsOf, historyOf, type StateChange } from './history.ts';

/** Something that went wrong in the cluster, as opposed to the faults that were injected. */
export interface Incident {
  atMs: number;
  /** E.g. `fencing of ash timed out twice`. */
  text: string;
  /** It is worth knowing even if the run has passed. A refused start may be just what the cluster should do. */
  isSerious: boolean;
}

/** Returns what went wrong, the first thing first. What repeats is counted. */
export function incidentsOf(record: Pick<RunRecord, 'events' | 'faults'>): Incident[] {
  const history = record.events.some(({ kind }) => kind === 'fenced') ? historyOf(record) : [];
  const seen = new Map<string, { first: TimelineEvent; isSerious: boolean; sources: string[] }>();
  for (const event of eventsOf(record)) {
    const [text, isSerious] = incidentOf(event, history) ?? [];
    if (text === undefined || isSerious === undefined) continue;
    const known = seen.get(text) ?? { first: event, isSerious, sources: [] };
    known.sources.push(`${event.source} ${event.node ?? ''}`);
    seen.set(text, known);
  }
  return [...seen].map(([text, { first, isSerious, sources }]) => {
    // Several witnesses may report the same attempt.
    const times = Math.max(
      ...[...new Set(sources)].map((source) => sources.filter((each) => each === source).length),
    );
    const count =
      times === 1 || first.kind === 'kernel-crashed' ? '' : times === 2 ? ' twice' : ` ${times} times`;
    return { atMs: first.atMs, text: text + count, isSerious };
  });
}

/** Returns when Pacemaker first noticed each failed resource. That is its job, and so no incident. */
export function failedMonitorsOf({ events }: Pick<RunRecord, 'events'>): Omit<Incident, 'isSerious'>[] {
  const first = new Map<string, number>();
  for (const event of events) {
    const [, result, what] =
      /Unexpected result \((.*)\) was recorded for (monitor of \S+ on \S+)/.exec(event.text) ?? [];
    if (result === undefined || what === undefined) continue;
    const text = `the ${what} ${result.includes('did not complete') ? 'timed out' : 'failed'}`;
    // The scheduler repeats the line with each decision.
    if (!first.has(text)) first.set(text, event.atMs);
  }
  return [...first].map(([text, atMs]) => ({ atMs, text }));
}

function incidentOf(
  event: TimelineEvent,
  history: readonly StateChange[],
): [text: string, isSerious: boolean] | undefined {
  const { kind, node = 'a node', subject = 'a resource', text } = event;
  const outcome = /timed out|timer expired/i.test(text) ? 'timed out' : 'failed';
  if (kind === 'kernel-crashed') return [`the kernel of ${node} crashed`, true];
  if (kind === 'halted-itself') return [`${node} halted itself`, true];
  if (kind === 'reset-itself') return [`${node} reset itself`, true];
  if (text.includes('We were allegedly just fenced'))
    return [`Pacemaker on ${node} heard of its own fencing, and exited`, true];
  if (kind === 'fence-failed') return [`fencing of ${subject} ${outcome}`, true];
  if (kind === 'takeover-failed') return [`${node} gave up its takeover because ${subject} failed`, false];
  if (kind === 'resource-failed') {
    const action = /\b(start|stop|promot|demot)e?\b/.exec(text)?.[1]?.replace(/ot$/, 'otion') ?? 'start';
    return [`the ${action} of ${subject} on ${node} ${outcome}`, action === 'stop' || action === 'demotion'];
  }
  const before = kind === 'fenced' ? history.find((change) => change.event === event)?.before : undefined;
  if (before === undefined) return undefined;
  const victim = Object.entries(before.servers).find(([name]) => name === subject)?.[1];
  // A fault on another running server may be a cut between the two.
  const isHealthy = serversThat(before, hasFault).length === 0;
  return victim?.power === 'up' && !victim.failed && isHealthy
    ? [`${node} fenced ${subject}, which was healthy`, true]
    : undefined;
}
