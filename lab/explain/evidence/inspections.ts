import {
  Topic,
  serverTopics,
  type Answers,
  type Inspection,
  type OutageInspection,
} from '../../results/cluster/inspection.ts';
import type { Period } from '../../results/events/timeline.ts';
import type { Run } from './run.ts';

type Inspected = Pick<Run, 'inspections' | 'cluster'>;

export function inspectionsDuring({ inspections, startMs, endMs }: Inspected & Period): OutageInspection[] {
  return (inspections?.outages ?? []).filter(({ atMs }) => atMs >= startMs && atMs <= endMs);
}

/** A line that an inspection has and the healthy cluster did not have, or the other way round. */
export interface Difference {
  /** Undefined for Pacemaker's view of the whole cluster. */
  machine: string | undefined;
  topic: Topic;
  change: 'added' | 'missing';
  line: string;
}

interface Comparison {
  healthy: Inspection;
  now: Inspection;
  serviceAddresses: readonly string[];
}

/** The topics with lines that move with the service. */
const movingTopics: readonly Topic[] = ['address', 'route', 'listening', 'export', 'mount', 'unit'];

/** The units that a service needs although they run on every server. */
const clusterUnit = /^(?:pacemaker|corosync|sbd|dlm|heartbeat|keepalived|drbd)/;

const managerUnit = /^(?:pacemaker|heartbeat|keepalived)\./;

/** Returns true if an inspection in this time shows that the cluster software does not run on a server. */
export function lacksClusterSoftware(server: string, time: Inspected & Period): boolean {
  return inspectionsDuring(time)
    .flatMap((inspection) => differencesAt(inspection, time))
    .some(
      ({ machine, topic, change, line }) =>
        machine === server && topic === 'unit' && change === 'missing' && managerUnit.test(line),
    );
}

export const addressesOf = (answers: Answers | undefined): string[] =>
  (answers?.address ?? []).map((line) => line.replace(/[/ ].*/, ''));

/** Returns what differs from the healthy cluster, apart from what every takeover or boot changes. */
export function differencesAt(now: Inspection, { inspections, cluster }: Inspected): Difference[] {
  const healthy = inspections?.healthy ?? undefined;
  if (healthy === undefined) return [];
  const comparison = {
    healthy,
    now,
    serviceAddresses: cluster.services.flatMap(({ addresses }) => addresses),
  };
  const ofCluster = Topic.options.flatMap((topic) =>
    compare(undefined, topic, healthy.pacemaker?.[topic], now.pacemaker?.[topic]),
  );
  const ofMachines = Object.keys(now.machines).flatMap((machine) =>
    Topic.options.flatMap((topic) =>
      movingTopics.includes(topic)
        ? compareMoving(machine, topic, comparison)
        : compare(machine, topic, healthy.machines[machine]?.[topic], now.machines[machine]?.[topic]),
    ),
  );
  return [...ofCluster, ...ofMachines].filter((each) => !isMeaningless(each, comparison));
}

/** A topic that got no answer in either inspection cannot be compared. */
function compare(
  machine: string | undefined,
  topic: Topic,
  before: readonly string[] | undefined,
  now: readonly string[] | undefined,
): Difference[] {
  if (before === undefined || now === undefined) return [];
  const differences = (
    change: Difference['change'],
    lines: readonly string[],
    others: readonly string[],
  ): Difference[] =>
    lines.filter((line) => !others.includes(line)).map((line) => ({ machine, topic, change, line }));
  return [...differences('missing', before, now), ...differences('added', now, before)];
}

function isMeaningless(
  { machine = '', topic, change, line }: Difference,
  { healthy, now }: Comparison,
): boolean {
  switch (topic) {
    case 'cib': {
      // Pacemaker copies the name of the cluster from corosync when it elects a DC, and forgets the
      // attributes of a lost server.
      const server = /^node (\S+) \S+=/.exec(line)?.[1] ?? '';
      const isLost = server in healthy.machines && !(server in now.machines);
      return line.startsWith('property cluster-name=') || (change === 'missing' && isLost);
    }
    case 'holder':
      // A disk in use always has holders. They only matter when it cannot be unmounted.
      return true;
    case 'unit':
      // The healthy servers have not booted since they were set up, so they also run units that no boot
      // starts. If the service needs such a unit, it shows as a missing port or a failed unit.
      return change === 'missing' && isOnEveryServer(line, topic, healthy) && !clusterUnit.test(line);
    case 'export':
      // Without an NFS server, exportfs prints a table that is left over from before the boot.
      return (
        change === 'added' &&
        now.machines[machine]?.listening?.some((each) => each.includes(':2049 ')) === false
      );
    case 'listening':
      // DRBD listens on the server's own address only while it is looking for its peer.
      return (
        line.endsWith(' kernel') &&
        !line.includes(':2049 ') &&
        hasAddressAmong(line, addressesOf(healthy.machines[machine]))
      );
    default:
      return false;
  }
}

const hasAddressAmong = (line: string, addresses: readonly string[]): boolean =>
  line.split(/[\s/:]/).some((word) => addresses.includes(word));

const serversIn = ({ machines }: Inspection): Answers[] =>
  Object.values(machines).filter((answers) => serverTopics.some((topic) => topic in answers));

/** Returns true if a server of the healthy cluster has not answered about a topic, or about anything. */
function isIncomplete(topic: Topic, { healthy, now }: Omit<Comparison, 'serviceAddresses'>): boolean {
  // A record has the reason for each missing answer, or else the server has answered during the outage.
  const mentions = [healthy.machines, healthy.notKnown.machines, now.machines].flatMap((each) =>
    Object.entries<object>(each),
  );
  const servers = mentions.filter(([, byTopic]) => serverTopics.some((each) => each in byTopic));
  return servers.some(([name]) => healthy.machines[name]?.[topic] === undefined);
}

/** A server that gave no answer may have the line too. */
export function isOnEveryServer(line: string, topic: Topic, inspection: Inspection): boolean {
  return serversIn(inspection).every((answers) => answers[topic]?.includes(line) !== false);
}

function hasUnknownAddresses(inspection: Inspection): boolean {
  const failed = Object.values(inspection.notKnown.machines);
  return (
    serversIn(inspection).some(({ address }) => address === undefined) ||
    failed.some(({ address, mount }) => address !== undefined && mount !== undefined)
  );
}

/** Returns true if the parts of a service can be compared in this topic. */
export function isComparable(topic: Topic, now: Inspection, { inspections }: Inspected): boolean {
  const healthy = inspections?.healthy ?? undefined;
  return (
    healthy !== undefined &&
    !isIncomplete(topic, { healthy, now }) &&
    !isIncomplete('address', { healthy, now })
  );
}

/**
 * Compares the parts of a service with the server that had them. A server that has the service address should
 * have all of them. Any other server may have some of them, or none.
 */
function compareMoving(machine: string, topic: Topic, comparison: Comparison): Difference[] {
  const { healthy, now, serviceAddresses } = comparison;
  const before = healthy.machines[machine];
  const answers = now.machines[machine];
  const servers = serversIn(healthy);
  const lines = answers?.[topic];
  const own = compare(machine, topic, before?.[topic], lines);
  if (lines === undefined || before === undefined || !servers.includes(before)) return own;
  // Without the answer of every healthy server, a part of the service cannot be told from something new.
  if (isIncomplete(topic, comparison)) return [];

  const fixedAddresses = servers.flatMap(addressesOf).filter((each) => !serviceAddresses.includes(each));
  const moves = (line: string): boolean =>
    !isOnEveryServer(line, topic, healthy) && (topic === 'export' || !hasAddressAmong(line, fixedAddresses));
  const partsOn = (machines: readonly Answers[]): string[] =>
    machines.flatMap((each) => each[topic] ?? []).filter(moves);
  const servedBy = (each: Answers | undefined): string[] =>
    addressesOf(each).filter((address) => serviceAddresses.includes(address));
  const served = servedBy(answers);
  const origins = servers.filter((each) => servedBy(each).some((address) => served.includes(address)));
  // If that server also had a service that is not here, some of its parts may have moved with that service.
  const isWhole = origins.flatMap(servedBy).every((address) => served.includes(address));
  const withOthers = Object.values(now.machines).filter((each) =>
    servedBy(each).some((address) => !served.includes(address)),
  );
  const present = [...lines, ...(isWhole ? [] : partsOn(withOthers))];
  const mayBeElsewhere =
    !isWhole && (withOthers.some((each) => each[topic] === undefined) || hasUnknownAddresses(now));
  const missing = mayBeElsewhere
    ? []
    : [...new Set(partsOn(origins))].filter((line) => !present.includes(line));
  const parts = partsOn(servers);
  return [
    ...missing.map((line): Difference => ({ machine, topic, change: 'missing', line })),
    ...own.filter(({ line }) => !parts.includes(line)),
  ];
}
