import {
  Topic,
  noReason,
  type Answers,
  type Inspection,
  type OutageInspection,
  type Reasons,
} from '../../results/cluster/inspection.ts';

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

/** Returns what must not be taken for unchanged. A server that lab knows to be down is no news. */
export function notKnownAt(now: OutageInspection, healthy: Inspection): NotKnown[] {
  const names = [healthy, now].flatMap(({ machines, notKnown }) =>
    Object.keys({ ...machines, ...notKnown.machines }),
  );
  const asked = [...new Set(names)].filter((name) => name in now.machines || name in now.notKnown.machines);
  const ofMachines = asked.flatMap((name) =>
    notKnownOf(name, machineOf(now, name), machineOf(healthy, name)),
  );
  return [...notKnownOf(undefined, clusterOf(now), clusterOf(healthy)), ...ofMachines];
}

function machineOf({ machines, notKnown }: Inspection, name: string): Part {
  return { answers: machines[name], reasons: notKnown.machines[name] };
}

function clusterOf({ pacemaker, notKnown }: Inspection): Part {
  return { answers: pacemaker, reasons: notKnown.pacemaker };
}

function notKnownOf(machine: string | undefined, now: Part, healthy: Part): NotKnown[] {
  const mentioned = { ...now.answers, ...now.reasons, ...healthy.answers, ...healthy.reasons };
  const topics = Topic.options.filter((topic) => topic in mentioned);
  const gaps = topics.flatMap((topic) => {
    const failed = [now, healthy].find(({ answers }) => answers?.[topic] === undefined);
    return failed === undefined
      ? []
      : { topic, isOfHealthy: failed === healthy, why: failed.reasons?.[topic] ?? noReason };
  });
  return [...Map.groupBy(gaps, ({ isOfHealthy, why }) => `${isOfHealthy} ${why}`).values()].map((same) => {
    const { isOfHealthy, why } = same[0];
    const isAll = same.length === topics.length;
    return { machine, topics: isAll ? undefined : same.map(({ topic }) => topic), isOfHealthy, why };
  });
}
