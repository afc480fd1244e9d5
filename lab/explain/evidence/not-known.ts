import {
  Topic,
  pacemakerTopics,
  serverTopics,
  type Answers,
  type Inspection,
  type OutageInspection,
  type Reasons,
} from '../../results/cluster/inspection.ts';
import { groupBy } from '../../util/group-by.ts';
import type { Run } from './run.ts';
import { stateAt } from './states.ts';

/** What could not be compared with the healthy cluster, for one reason. */
export interface NotKnown {
  /** Undefined for Pacemaker's view of the whole cluster. */
  machine: string | undefined;
  /** Undefined if nothing at all is known. */
  topics: Topic[] | undefined;
  /** True if only the inspection of the healthy cluster has failed. */
  isOfHealthy: boolean;
  why: string;
}

interface Part {
  answers: Answers | undefined;
  reasons: Reasons | undefined;
}

const notRecorded = 'no reason was recorded';

/** Returns what must not be taken for unchanged. A server that lab knows to be down is no news. */
export function notKnownAt(now: OutageInspection, healthy: Inspection, run: Run): NotKnown[] {
  const { servers } = stateAt(run, now.atMs);
  // Older records have no reasons, and do not name a server that has never answered.
  const isOlder = now.notKnown === undefined;
  const olderServers = isOlder
    ? (run.measurement?.servers.map(({ name }) => name) ?? Object.keys(servers))
    : [];
  const isDown = (name: string): boolean => {
    if (name in now.machines) return false;
    if (now.notKnown !== undefined) return !(name in now.notKnown.machines);
    // A real server that does not answer may only be cut off from lab.
    return run.measurement === undefined && (servers[name]?.power ?? 'up') !== 'up';
  };
  const names = [healthy, now].flatMap(({ machines, notKnown }) =>
    Object.keys({ ...machines, ...notKnown?.machines }),
  );
  const ofMachines = [...new Set([...names, ...olderServers])]
    .filter((name) => !isDown(name))
    .flatMap((name) => {
      const partOf = ({ machines, notKnown }: Inspection): Part => ({
        answers: machines[name],
        reasons: notKnown?.machines[name],
      });
      const asked = isOlder ? olderTopicsOf(olderServers.includes(name)) : [];
      return notKnownOf(name, partOf(now), partOf(healthy), asked);
    });
  const clusterOf = ({ pacemaker, notKnown }: Inspection): Part => ({
    answers: pacemaker,
    reasons: notKnown?.pacemaker,
  });
  const asked = isOlder ? run.manager.clusterTopics : [];
  return [...notKnownOf(undefined, clusterOf(now), clusterOf(healthy), asked), ...ofMachines];
}

const newerTopics: readonly Topic[] = ['enabled-unit', 'edit', 'holder'];

function olderTopicsOf(isServer: boolean): Topic[] {
  return Topic.options.filter(
    (topic) =>
      ![...pacemakerTopics, ...newerTopics].includes(topic) && (isServer || !serverTopics.includes(topic)),
  );
}

/** @param asked topics that were asked about, even if neither inspection mentions them */
function notKnownOf(
  machine: string | undefined,
  now: Part,
  healthy: Part,
  asked: readonly Topic[],
): NotKnown[] {
  const mentioned = { ...now.answers, ...now.reasons, ...healthy.answers, ...healthy.reasons };
  const topics = Topic.options.filter((topic) => topic in mentioned || asked.includes(topic));
  const gaps = topics.flatMap((topic) => {
    const failed = [now, healthy].find(({ answers }) => answers?.[topic] === undefined);
    return failed === undefined
      ? []
      : { topic, isOfHealthy: failed === healthy, why: failed.reasons?.[topic] ?? notRecorded };
  });
  return [...groupBy(gaps, ({ isOfHealthy, why }) => `${isOfHealthy} ${why}`).values()].map((same) => {
    const { isOfHealthy, why } = same[0];
    const isAll = same.length === topics.length;
    return { machine, topics: isAll ? undefined : same.map(({ topic }) => topic), isOfHealthy, why };
  });
}
