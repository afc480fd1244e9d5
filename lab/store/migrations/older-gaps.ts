// Since version 20, a record states what its run did not observe. Before, the fields were absent.
import {
  Topic,
  noReason,
  pacemakerTopics,
  serverTopics,
  type Answers,
  type Inspection,
  type Inspections,
  type Reasons,
} from '../../results/cluster/inspection.ts';
import { unknownWorkload } from '../../results/clients/client-errors.ts';
import type { RunRecord } from '../../results/record.ts';
import type { TimelineEvent } from '../../results/events/timeline.ts';
import type { OlderInspections, OlderRecord } from './older-record.ts';

export function withGapsStated(older: OlderRecord): RunRecord {
  const { twin, inspections, ...record } = older;
  return {
    ...record,
    ...(twin && { twin: withEmptyLists(twin) }),
    ...(inspections && { inspections: withReasons(inspections, older) }),
    clients: record.clients.map((client) => ({ ...client, workload: client.workload ?? unknownWorkload })),
  };
}

function withEmptyLists(twin: NonNullable<OlderRecord['twin']>): NonNullable<RunRecord['twin']> {
  const { timers = [], statements = [], definitions = {} } = twin;
  return { ...twin, timers, statements, definitions };
}

function withReasons({ healthy, outages }: OlderInspections, record: OlderRecord): Inspections {
  return {
    healthy: healthy && { ...healthy, notKnown: healthy.notKnown ?? { machines: {} } },
    outages: outages.map((outage) => ({
      ...outage,
      notKnown: outage.notKnown ?? unansweredIn(outage, record),
    })),
  };
}

const topicsSince18: readonly Topic[] = ['enabled-unit', 'edit', 'holder'];
const topicsOfServers = Topic.options.filter(
  (each) => ![...pacemakerTopics, ...topicsSince18].includes(each),
);
const topicsOfClients = topicsOfServers.filter((each) => !serverTopics.includes(each));

/** Before version 15, an inspection had only its answers. Returns what else was asked at that time. */
function unansweredIn(
  outage: OlderInspections['outages'][number],
  record: OlderRecord,
): Inspection['notKnown'] {
  const { measurement, inspections, cluster, events } = record;
  const servers = measurement?.servers.map(({ name }) => name) ?? serversIn(events);
  const earlier = events.filter(({ atMs }) => atMs < outage.atMs);
  // A real server that does not answer may only be cut off from lab.
  const isDown = (name: string): boolean => measurement === undefined && isDownAfter(earlier, name);
  const names = [...Object.keys({ ...inspections?.healthy?.machines, ...outage.machines }), ...servers];
  const asked = names.filter((name) => name in outage.machines || !isDown(name));
  const reasonsOf = (name: string): Reasons =>
    reasonsFor(servers.includes(name) ? topicsOfServers : topicsOfClients, outage.machines[name]);
  return {
    machines: Object.fromEntries(asked.map((name) => [name, reasonsOf(name)])),
    ...(cluster.manager === 'pacemaker' && { pacemaker: reasonsFor(pacemakerTopics, outage.pacemaker) }),
  };
}

function serversIn(events: readonly TimelineEvent[]): string[] {
  const roles = events.filter(({ kind }) => kind === 'promoted' || kind === 'demoted');
  return [...new Set(roles.flatMap(({ node }) => node ?? []))].sort();
}

/** Returns true if a server has lost its power, and has shown no sign of life since. */
function isDownAfter(events: readonly TimelineEvent[], server: string): boolean {
  const isPowerLoss = ({ kind, node, subject, source, effects }: TimelineEvent): boolean => {
    if (kind === 'fenced') return subject === server;
    if (node !== server) return false;
    if (kind === 'fault-injected' || kind === 'fault-proven') return effects?.power !== undefined;
    return kind === 'reset-itself' || (kind === 'node-lost' && source === 'console');
  };
  const isSignOfLife = ({ kind, node, source }: TimelineEvent): boolean =>
    node === server && (kind === 'fault-healed' || source === 'drbd' || source === 'cluster');
  return events.findLastIndex(isPowerLoss) > events.findLastIndex(isSignOfLife);
}

function reasonsFor(topics: readonly Topic[], answers: Answers = {}): Reasons {
  return Object.fromEntries(topics.filter((topic) => !(topic in answers)).map((topic) => [topic, noReason]));
}
