// Recognises the constraints with which the user plainly keeps something away from the service.
import type { Configuration } from '../cluster.ts';
import type { Resource } from '../model/resource.ts';
import type { Separation } from '../model/cib.ts';
import { bans } from '../fencing.ts';
import { clusterMembersOf } from '../nodes.ts';
import {
  kindOf,
  locationsByResource,
  membersOf,
  movingWith,
  resourcesOf,
  serviceKinds,
} from '../resources.ts';
import { attribute } from '../../util/xml/element.ts';
import { keepsData } from './data/keeps-data.ts';

const isAddress = (resource: Resource): boolean => kindOf(resource) === 'address';

/** Returns true for a resource that clients may come for, unlike an address or a notification. */
const serves = (resource: Resource): boolean =>
  serviceKinds.includes(kindOf(resource)) || keepsData(resource) !== 'no';

/** Returns the colocations that keep a resource, or what moves with it, away from others, and those others. */
export function separationsOf(
  configuration: Configuration,
  resource: Resource,
): (Separation & { others: readonly Resource[] })[] {
  const own = movingWith(configuration, resource);
  const groupOf = (id: string): readonly Resource[] => {
    const [first] = membersOf(configuration, id);
    return first === undefined ? [] : movingWith(configuration, first);
  };
  return (configuration.cib?.separations ?? []).flatMap((each) => {
    const others = groupOf(each.leader);
    return groupOf(each.follower) === own && others !== own ? { ...each, others } : [];
  });
}

/**
 * Returns true if a resource is meant to run apart from the service: on the idle server, or always on the same
 * one. It must have no data, and the service must have an address of its own. Otherwise the constraint is more
 * likely a mistake.
 */
export function isApartOnPurpose(configuration: Configuration, resource: Resource): boolean {
  const own = movingWith(configuration, resource);
  if (own.some((each) => keepsData(each) === 'yes')) return false;
  const outranks = (others: readonly Resource[]): boolean =>
    (others.some(isAddress) || !own.some(isAddress)) && (others.some(serves) || !own.some(serves));
  if (separationsOf(configuration, resource).some(({ others }) => outranks(others))) return true;
  if (own.some(serves) || !own.some((each) => isPinned(configuration, each))) return false;
  return resourcesOf(configuration, 'address').some((each) => movingWith(configuration, each).some(serves));
}

/** Returns true if the user's own constraints allow a resource on one node only. */
function isPinned(configuration: Configuration, resource: Resource): boolean {
  // A manual move leaves such a constraint behind, which is often forgotten.
  const written = (locationsByResource(configuration).get(resource) ?? []).filter(
    (each) => !attribute(each, 'id').startsWith('cli-'),
  );
  const allowed = clusterMembersOf(configuration).filter(
    ({ name }) => !written.some((ban) => bans(ban, name)),
  );
  return allowed.length === 1;
}
