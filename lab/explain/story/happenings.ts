import type { TimelineEvent } from '../../results/events/timeline.ts';
import { begunMsOf } from '../evidence/events.ts';
import type { Run } from '../evidence/run.ts';
import { diskFailed, drbdDescribers } from '../programs/drbd/story.ts';
import { heartbeatDescribers } from '../programs/heartbeat/story.ts';
import { keepalivedDescribers } from '../programs/keepalived/story.ts';
import { pacemakerDescribers } from '../programs/pacemaker/story.ts';
import { addressDescribers } from './addresses.ts';
import { replicaDescribers } from './replicas.ts';
import { actionLines } from './actions.ts';
import { serverDescribers } from './servers.ts';
import type { Describer, StoryLine } from './story-line.ts';

const describers = new Map<string, Describer>(
  [
    serverDescribers,
    replicaDescribers,
    addressDescribers,
    pacemakerDescribers,
    heartbeatDescribers,
    keepalivedDescribers,
    drbdDescribers,
  ].flatMap(Object.entries<Describer>),
);

/** Reports from several observers that are this close together are about the same thing. */
const sameMs = 500;

const cache = new WeakMap<object, StoryLine[]>();

/** Returns what happened in a run, in order of time. */
export function happeningsOf(run: Run): StoryLine[] {
  return cache.getOrInsertComputed(run.events, () => collectLines(run));
}

function collectLines(run: Run): StoryLine[] {
  const all = [
    ...run.events.flatMap((event) => lineFor(event, run) ?? []),
    ...actionLines(run),
    ...bootLines(run),
  ];
  return all.sort((a, b) => a.atMs - b.atMs).reduce(withoutRepetition, []);
}

function lineFor(event: TimelineEvent, run: Run): StoryLine | undefined {
  const { kind, shows = '', node = 'a server', subject = 'a resource' } = event;
  const describer = describers.get(shows) ?? describers.get(kind) ?? (event.drbd && diskFailed);
  const line = describer?.({ ...event, node, subject }, run);
  return line && { ...line, atMs: begunMsOf(run, event), event };
}

function bootLines({ history }: Run): StoryLine[] {
  return history.flatMap(({ event: { atMs }, before, state }) =>
    Object.entries(state.servers)
      .filter(([name, { power }]) => power === 'up' && before.servers[name]?.power === 'booting')
      .map(([name]): StoryLine => ({ atMs, text: `${name} has booted`, category: 'detail', prepares: name })),
  );
}

/** The kinds and labels of the events that both servers report, or a server and the lab's fence device. */
const reportedTwice = ['replication-connected', 'split-brain', 'fence-failed', 'fence-confirmed'];

/** Appends a line to a story. A command that runs on several machines at once gets a single line. */
function withoutRepetition(story: StoryLine[], next: StoryLine): StoryLine[] {
  const { kind = 'log', shows, subject, command, node } = next.event ?? {};
  const recent = story.slice(-10).filter(({ atMs }) => next.atMs - atMs < sameMs);
  const same = recent.findLast(
    ({ event }) =>
      event?.kind === kind && event.shows === shows && event.subject === subject && event.command === command,
  );
  const isSameCommand = same !== undefined && kind === 'order' && same.event?.node !== node;
  if (isSameCommand && next.event?.title?.endsWith(` on ${node}`) === true) same.text += ` and ${node}`;
  else if (same === undefined || !reportedTwice.includes(shows ?? kind)) story.push(next);
  return story;
}
