import { withMachineNames } from '../../event-details.ts';
import type { RunRecord } from '../../record.ts';
import { historyOf } from '../history.ts';
import { addressDescribers } from './addresses.ts';
import { isSame, type StoryLine, type Run, type Describer } from './story-line.ts';
import { decisionDescribers } from './decisions.ts';
import { keepalivedDescribers } from './keepalived.ts';
import { drbdChange, replicaDescribers } from './replicas.ts';
import { resourceDescribers } from './resources.ts';
import { serverDescribers } from './servers.ts';

const describers = new Map<string, Describer>(
  [
    serverDescribers,
    resourceDescribers,
    decisionDescribers,
    replicaDescribers,
    addressDescribers,
    keepalivedDescribers,
  ].flatMap(Object.entries<Describer>),
);

type RunWithStory = Run & { storyLines: StoryLine[] };

/** Caches the result for each record, because a report asks for it many times. */
const cache = new WeakMap<object, RunWithStory>();

/** Returns what happened in a run, in order of time, together with the underlying events and state changes. */
export function storyLinesOf(record: RunRecord): RunWithStory {
  const result = cache.get(record) ?? buildStory(record);
  cache.set(record, result);
  return result;
}

function buildStory(record: RunRecord): RunWithStory {
  const events = withMachineNames([...record.events, ...(record.logs ?? [])]).sort((a, b) => a.atMs - b.atMs);
  const run = { ...record, events, history: historyOf(record) };
  const eventLines = events.flatMap((event) => {
    const { kind, shows = '', node = 'a server', subject = 'a resource', atMs } = event;
    const describer = describers.get(shows) ?? describers.get(kind) ?? (event.drbd && drbdChange);
    return (describer?.({ ...event, node, subject }, run) ?? []).map((each) => ({
      atMs,
      volume: event.drbd && subject,
      ...each,
    }));
  });
  const boots = run.history.flatMap(({ event: { atMs }, before, state }) =>
    Object.entries(state.servers)
      .filter(([name, { power }]) => power === 'up' && before.servers[name]?.power === 'booting')
      .map(([name]): StoryLine => ({ atMs, text: `${name} has booted`, category: 'detail' })),
  );
  const all = [...eventLines, ...boots].sort((a, b) => a.atMs - b.atMs);
  // Several observers may report the same thing, so drop duplicates.
  const storyLines = all.filter(
    (each, n) =>
      !all
        .slice(Math.max(0, n - 10), n)
        .some((earlier) => isSame(earlier, each) && each.atMs - earlier.atMs < 500),
  );
  return { ...run, storyLines: storyLines.reduce(withCommandMerged, []) };
}

/** Appends a line to a story. A command that runs on several machines at once gets a single line. */
function withCommandMerged(story: StoryLine[], next: StoryLine): StoryLine[] {
  const last = story.at(-1);
  const [[one] = [], [other] = []] = [last?.quotes, next.quotes];
  const isAtOnce = next.category === 'trigger' && last !== undefined && next.atMs - last.atMs < 500;
  if (isAtOnce && one && one.text === other?.text && last.text.endsWith(` on ${one.node}`))
    last.text += ` and ${other.node}`;
  else story.push(next);
  return story;
}
