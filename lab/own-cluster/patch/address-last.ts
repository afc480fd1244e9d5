import type { Configuration } from '../cluster.ts';
import type { Resource } from '../model/resource.ts';
import {
  isInNoClone,
  kindOf,
  membersOf,
  movingWith,
  resourcesOf,
  startedBefore,
  type ResourceKind,
} from '../resources.ts';
import { valueOf } from '../source.ts';
import type { Edit } from '../formats/edit.ts';
import { isPlacedDirectly, orderedGroupOf, unusedId } from './service-order.ts';

/** The kinds of resources that start without the address, unless one of their parameters names it. */
const independentKinds: readonly ResourceKind[] = [
  'address',
  'drbd',
  'volumes',
  'filesystem',
  'nfs',
  'export',
  'target',
  'lun',
];

/**
 * Returns the edits that start an address after its exports and LUNs; undefined if another resource may need
 * it earlier.
 */
export function addressLastEdits(configuration: Configuration, id: string): Edit[] | undefined {
  const address = resourcesOf(configuration, 'address').find((each) => each.id === id);
  if (address === undefined || !isInNoClone(address)) return undefined;
  const service = movingWith(configuration, address);
  const before = startedBefore(configuration, address);
  const late = service.filter((each) => ['export', 'lun'].includes(kindOf(each)) && !before.includes(each));
  const last = late.at(-1);
  if (last === undefined) return undefined;
  const waitsForAddress = (each: Resource): boolean => startedBefore(configuration, each).includes(address);
  if (!late.some(waitsForAddress)) return configuration.cib && constraintsFor(configuration, address, late);
  const overtaking = [...startedBefore(configuration, last), last].filter(waitsForAddress);
  const ip = valueOf(address.params, 'ip') ?? id;
  const needsAddress = (each: Resource): boolean =>
    !independentKinds.includes(kindOf(each)) ||
    each.params.some(({ name, value }) => name !== 'clientspec' && value.split(/[^\w.]+/).includes(ip));
  if (overtaking.some(needsAddress)) return undefined;
  if (configuration.cib === undefined) return [{ kind: 'haresources', id, after: last.id }];
  const group = orderedGroupOf(address);
  if (group === undefined || isPlacedDirectly(configuration, address)) return undefined;
  const members = membersOf(configuration, group.id);
  const isOrdered = configuration.cib.constraints.some(
    ({ kind, leader, follower }) => kind === 'order' && [leader, follower].includes(id),
  );
  if (isOrdered || ![...late, ...overtaking].every((each) => members.includes(each))) return undefined;
  return [{ kind: 'move', id, position: { group: group.id, side: 'after', member: last.id } }];
}

function constraintsFor(configuration: Configuration, address: Resource, late: readonly Resource[]): Edit[] {
  return late
    .filter((each) => !late.some((other) => startedBefore(configuration, other).includes(each)))
    .map(({ id }) => ({
      kind: 'order',
      id: unusedId(configuration, `${id}-before-${address.id}`),
      leader: id,
      follower: address.id,
    }));
}
