import { isIPv4 } from 'node:net';
import type { Configuration } from '../cluster.ts';
import type { Resource } from '../model/resource.ts';
import { kindOf, movingWith, resourcesOf, type ResourceKind } from '../resources.ts';
import { valueOf } from '../source.ts';
import type { Answers } from './ask/answers.ts';
import { possibleStarts } from './placement.ts';

/** A kind of server that answers its clients with errors until other resources have given it their data. */
export interface DataService {
  /** The kind of resource that answers the clients, e.g. the NFS server. */
  server: ResourceKind;
  /** The kind of resource that makes the data available, e.g. an export. */
  share: ResourceKind;
  port: number;
  /** The name of the port in /etc/services. */
  portName: string;
}

/** An address at which clients can reach a server before it has their data. */
export interface EarlyAddress {
  address: Resource;
  /** The first share that the address does not wait for. */
  lateShare: Resource;
  /** All shares that move with the address. */
  shares: Resource[];
  /** True if another address of the same service is safe. That is probably the one that clients use. */
  hasSafeAddress: boolean;
}

/** For each resource that starts, the resources that it waits for. */
type Prerequisites = ReadonlyMap<Resource, ReadonlySet<Resource>>;

/** Finds the addresses that can start before a share, and that portblock does not protect meanwhile. */
export function earlyAddresses(
  configuration: Configuration,
  toolResults: Answers,
  service: DataService,
): EarlyAddress[] {
  const startSequence = possibleStarts(configuration, toolResults).find((each) =>
    each.some(({ resource }) => kindOf(resource) === service.share),
  );
  const prerequisites = new Map(startSequence?.map(({ resource, waitsFor }) => [resource, waitsFor]));
  const groups = new Set(
    resourcesOf(configuration, service.share).map((each) => movingWith(configuration, each)),
  );
  return [...groups].flatMap((group) => earlyAddressesIn(group, prerequisites, service));
}

function earlyAddressesIn(
  group: readonly Resource[],
  prerequisites: Prerequisites,
  service: DataService,
): EarlyAddress[] {
  const starting = (kind: ResourceKind): Resource[] =>
    group.filter((each) => kindOf(each) === kind && prerequisites.has(each));
  const waitsFor = (resource: Resource, other: Resource): boolean =>
    prerequisites.get(resource)?.has(other) === true;
  const shares = starting(service.share);
  const shareNotAwaitedBy = (resource: Resource): Resource | undefined =>
    shares.find((share) => !waitsFor(resource, share));

  const isBlockedUntilShared = (address: Resource): boolean => {
    const portblocks = starting('portblock').filter(
      (each) => coversPort(each, service) && coversAddress(each, address),
    );
    const withAction = (action: string): Resource[] =>
      portblocks.filter(({ params }) => valueOf(params, 'action') === action);
    // A block protects the clients only if it is in place before the address or the server can answer them.
    const closesInTime = withAction('block').some((block) =>
      [address, ...starting(service.server)].some((each) => waitsFor(each, block)),
    );
    const opensLast = withAction('unblock').some((each) => shareNotAwaitedBy(each) === undefined);
    return closesInTime && opensLast;
  };

  const addresses = starting('address');
  const early = addresses.flatMap((address) => {
    const lateShare = shareNotAwaitedBy(address);
    return lateShare === undefined || isBlockedUntilShared(address) ? [] : { address, lateShare };
  });
  const hasSafeAddress = early.length < addresses.length;
  return early.map((each) => ({ ...each, shares, hasSafeAddress }));
}

/** `portno` is a list of ports, their names, and ranges. */
function coversPort(portblock: Resource, { port, portName }: DataService): boolean {
  const ranges = (valueOf(portblock.params, 'portno') ?? '').split(',');
  return ranges.some((range) => {
    if (range === portName) return true;
    const [low = NaN, high = low] = range.split(/[:-]/).map(Number);
    return low <= port && port <= high;
  });
}

/** If the `ip` of a portblock resource is a subnet or a host name, assumes that it covers the address. */
function coversAddress(portblock: Resource, address: Resource): boolean {
  const blocked = valueOf(portblock.params, 'ip') ?? '';
  const served = valueOf(address.params, 'ip') ?? '';
  return !isIPv4(blocked) || !isIPv4(served) || blocked === served;
}
