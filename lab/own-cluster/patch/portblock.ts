// The recipe that wakes clients after a failover. Without it, they wait for their next retransmission.
import { isIPv4 } from 'node:net';
import { privateFolder } from '../audit/private-folder.ts';
import type { Configuration, OwnCluster } from '../cluster.ts';
import type { Resource } from '../model/resource.ts';
import {
  isInNoClone,
  kindOf,
  membersOf,
  movingWith,
  resourcesOf,
  serviceKinds,
  startedBefore,
} from '../resources.ts';
import { secondsOf, valueOf } from '../source.ts';
import type { FileChange } from './change.ts';
import { membersAfter, type ConstraintEdit, type Edit, type NewResource } from '../formats/edit.ts';
import { isPlacedDirectly, orderedGroupOf, unusedId } from './service-order.ts';
import { portblockAgent, portblockParams } from '../../software/pacemaker/portblock.ts';

const folderName = '.tickle';

/**
 * The monitor and the stop of `unblock` write to the disk, and a stop that fails gets the server fenced. DRBD may
 * hold all writes for the 90 s that its handler waits for fencing.
 */
function diskWaitSeconds({ cib }: Configuration): number {
  return Math.max(120, Math.ceil(secondsOf(valueOf(cib?.operationDefaults, 'timeout') ?? '0')) || 0);
}

/** Returns a change for each service address that portblock can protect, and does not protect yet. */
export function wakeClients({ configurations: [configuration] }: OwnCluster): FileChange[] {
  const addresses = resourcesOf(configuration, 'address');
  return addresses.flatMap((address) => {
    const port = portOf(movingWith(configuration, address));
    if (port === undefined || portblockEdits(configuration, address.id, port, []) === undefined) return [];
    return {
      change: `wake the clients${addresses.length > 1 ? ` of ${address.id}` : ''} with portblock`,
      reason: 'after a takeover, clients wait for their next TCP retransmission, which comes later and later',
      risk: `each server needs a copy of the agent, and a disk that hangs for ${diskWaitSeconds(configuration)} s fails the service`,
      source: 'ocf_heartbeat_portblock(7), tickle_dir',
      recipe: { kind: 'portblock', address: address.id, port },
    };
  });
}

/** Says which services get no portblock because lab knows no safe place for its folder. */
export function whyNoPortblock({ configurations: [configuration] }: OwnCluster): string[] {
  if (configuration.cib === undefined) return [];
  return resourcesOf(configuration, 'address').flatMap((address) => {
    const service = movingWith(configuration, address);
    if (portOf(service) === undefined || service.some((each) => kindOf(each) === 'portblock')) return [];
    const { why } = privateFolder(configuration, service, folderName);
    return why === undefined
      ? []
      : `portblock was not tried for ${address.id}. It needs a folder on the shared disk, but ${why}.`;
  });
}

/** Returns the port of the first service whose clients keep their connections. */
function portOf(service: readonly Resource[]): number | undefined {
  const portsByKind = ({ params }: Resource): Record<string, string | undefined> => ({
    nfs: '2049',
    export: '2049',
    target: /:(\d+)(?:\s|$)/.exec(valueOf(params, 'portals') ?? '')?.[1] ?? '3260',
    samba: '445',
    mariadb: /--port[= ](\d+)/.exec(valueOf(params, 'additional_parameters') ?? '')?.[1] ?? '3306',
    postgresql: valueOf(params, 'pgport') ?? '5432',
  });
  return service.map((each) => Number(portsByKind(each)[kindOf(each)])).find(Number.isInteger);
}

/**
 * Returns the edits that close the port before the address starts, and open it when the whole service runs;
 * undefined if the recipe does not fit.
 * @param earlier the edits of other changes, which may have reordered the group
 */
export function portblockEdits(
  configuration: Configuration,
  id: string,
  port: number,
  earlier: readonly Edit[],
): Edit[] | undefined {
  const address = configuration.cib?.resources.find((each) => each.id === id);
  const ip = valueOf(address?.params, 'ip') ?? '';
  if (address === undefined || !address.type.startsWith('IPaddr') || !isIPv4(ip)) return undefined;
  const service = movingWith(configuration, address);
  const { mount, folder } = privateFolder(configuration, service, folderName);
  const isCovered = resourcesOf(configuration, 'portblock').some((each) => {
    const blocked = valueOf(each.params, 'ip') ?? '';
    return blocked === ip || (!isIPv4(blocked) && service.includes(each));
  });
  const awaited = service.filter(
    (each) => each === address || each === mount || serviceKinds.includes(kindOf(each)),
  );
  if (mount === undefined || isCovered || !awaited.every(isInNoClone)) return undefined;

  const params = portblockParams({ service: ip, connectionsDirectory: folder });
  const monitor = { name: 'monitor', interval: '10s' };
  const stop = { name: 'stop', interval: '0s' };
  const timeout = `${diskWaitSeconds(configuration)}s`;
  const resourceFor = (action: 'block' | 'unblock'): NewResource => ({
    id: unusedId(configuration, `${id}-${action}`),
    agent: portblockAgent,
    params: { ...params[action], portno: String(port) },
    operations: action === 'block' ? [monitor] : [monitor, stop].map((each) => ({ ...each, timeout })),
  });
  const pair = { address, awaited, block: resourceFor('block'), unblock: resourceFor('unblock') };
  return inGroup(configuration, pair, earlier) ?? withConstraints(configuration, pair);
}

interface Pair {
  address: Resource;
  /** What must run before the port opens. */
  awaited: Resource[];
  block: NewResource;
  unblock: NewResource;
}

function inGroup(
  configuration: Configuration,
  { address, awaited, block, unblock }: Pair,
  earlier: readonly Edit[],
): Edit[] | undefined {
  const group = orderedGroupOf(address)?.id;
  if (group === undefined) return undefined;
  const original = membersOf(configuration, group).map(({ id }) => id);
  const members = membersAfter(original, group, earlier);
  const outside = awaited.filter(({ id }) => !members.includes(id));
  if (!outside.every((each) => startedBefore(configuration, address).includes(each))) return undefined;
  if (members[0] === address.id && isPlacedDirectly(configuration, address)) return undefined;
  // Later members may fail without closing the port.
  const last = members.findLast((member) => awaited.some(({ id }) => id === member)) ?? address.id;
  return [
    {
      kind: 'resource',
      resource: block,
      neighbour: address.id,
      position: { group, side: 'before', member: address.id },
    },
    {
      kind: 'resource',
      resource: unblock,
      neighbour: block.id,
      position: { group, side: 'after', member: last },
    },
  ];
}

function withConstraints(configuration: Configuration, { address, awaited, block, unblock }: Pair): Edit[] {
  const order = (leader: string, follower: string): ConstraintEdit => ({
    kind: 'order',
    id: unusedId(configuration, `${leader}-before-${follower}`),
    leader,
    follower,
  });
  const withAddress = (follower: string): ConstraintEdit => ({
    kind: 'colocation',
    id: unusedId(configuration, `${follower}-with-${address.id}`),
    leader: address.id,
    follower,
  });
  const isLast = (resource: Resource): boolean =>
    !awaited.some((other) => startedBefore(configuration, other).includes(resource));
  return [
    { kind: 'resource', resource: block, neighbour: address.id },
    { kind: 'resource', resource: unblock, neighbour: block.id },
    withAddress(block.id),
    withAddress(unblock.id),
    order(block.id, address.id),
    ...awaited.filter((each) => each === address || isLast(each)).map(({ id }) => order(id, unblock.id)),
  ];
}
