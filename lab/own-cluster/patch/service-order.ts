// What the recipes need to know about the groups and constraints around an address.
import type { Configuration } from '../cluster.ts';
import type { Resource, Parent } from '../model/resource.ts';
import { isInNoClone } from '../resources.ts';
import { isOff, valueOf } from '../source.ts';
import { attribute, descendantsOf, type Element } from '../../util/xml/element.ts';

/** Returns the group that starts a resource in order with its other members. */
export function orderedGroupOf(resource: Resource): Parent | undefined {
  const [group] = isInNoClone(resource) ? resource.parents : [];
  const isLoose = ['ordered', 'collocated'].some((name) => isOff(valueOf(group?.meta, name)));
  return isLoose ? undefined : group;
}

/**
 * Returns true if a constraint places the resource itself. A group is placed by its first member, so such a
 * constraint may lose its effect if another member comes first.
 */
export function isPlacedDirectly({ cib }: Configuration, { id }: Resource): boolean {
  const placing = descendantsOf(cib?.configuration, 'rsc_location', 'rsc_colocation');
  const names = (each: Element): string[] => [
    attribute(each, 'rsc'),
    ...descendantsOf(each, 'resource_ref').map((ref) => attribute(ref, 'id')),
  ];
  return placing.some((each) => names(each).includes(id));
}

/** Returns an id that the configuration does not have yet. */
export function unusedId({ cib }: Configuration, wanted: string): string {
  const idsIn = (element: Element): string[] => [
    attribute(element, 'id'),
    ...element.children.flatMap(idsIn),
  ];
  const taken = new Set(cib === undefined ? [] : idsIn(cib.configuration));
  let id = wanted;
  for (let n = 2; taken.has(id); n++) id = `${wanted}-${n}`;
  return id;
}
