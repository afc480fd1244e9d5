import { twinSetId } from '../../../lab/own-cluster/formats/cib/pairs.ts';
import { attribute, childrenOf, element, type Element } from '../../../lab/util/xml/element.ts';

/** Sets nvpairs of a CIB element. `tag` is the tag of the set that holds them, e.g. meta_attributes. */
export function setPairs(
  owner: Element,
  values: Readonly<Record<string, string>>,
  tag = 'instance_attributes',
): Element {
  const id = twinSetId(attribute(owner, 'id') || owner.tag, tag);
  for (const [name, value] of Object.entries(values)) {
    removePairs(owner, (each) => each === name, tag);
    // Use a set without a rule, so that the pair applies always and on every node.
    const set = childrenOf(owner, tag).find((each) => !childrenOf(each, 'rule')[0]) ?? element(tag, { id });
    if (!owner.children.includes(set)) owner.children.push(set);
    set.children.push(element('nvpair', { id: `${id}-${name}`, name, value }));
  }
  return owner;
}

/** @returns the names that were removed */
export function removePairs(
  owner: Element,
  matches: (name: string, value: string) => boolean,
  tag = 'instance_attributes',
): string[] {
  return childrenOf(owner, tag).flatMap((set) => {
    const removed = childrenOf(set, 'nvpair').filter((pair) =>
      matches(attribute(pair, 'name'), attribute(pair, 'value')),
    );
    set.children = set.children.filter((each) => !removed.includes(each));
    return removed.map((pair) => attribute(pair, 'name'));
  });
}

/** Returns the values of a CIB element's nvpairs, by name. */
export function pairsOf(owner: Element, tag = 'instance_attributes'): Map<string, string> {
  const pairs = childrenOf(owner, tag).flatMap((set) => childrenOf(set, 'nvpair'));
  return new Map(pairs.map((pair) => [attribute(pair, 'name'), attribute(pair, 'value')]));
}
