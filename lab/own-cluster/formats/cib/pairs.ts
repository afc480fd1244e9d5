import type { Option, Place } from '../../source.ts';
import { attribute, childrenOf, type Element } from '../../../util/xml/element.ts';
import type { OptionPlaces } from './places.ts';

/**
 * Returns the attribute sets in Pacemaker's order of precedence. A set with a rule comes last, because it may
 * not apply.
 */
export function setsOf(parent: Element | undefined, tag: string): Element[] {
  const rankOf = (set: Element): number => {
    if (childrenOf(set, 'rule').length > 0) return -2e6;
    if (attribute(set, 'id') === 'cib-bootstrap-options') return 2e6;
    return Number(attribute(set, 'score').replace('INFINITY', '1e6')) || 0;
  };
  return childrenOf(parent, tag).toSorted((a, b) => rankOf(b) - rankOf(a));
}

/**
 * Returns the id of a set that only a twin has. It must not depend on whether a setting or a stand-in creates
 * the set: a running twin merges the new CIB into its own, where an nvpair in two sets would repeat its id.
 */
export const twinSetId = (owner: string, tag: string): string => `lab-${owner}-${tag}`;

/** Returns the effective value for each name, which is the first one in order of precedence. */
export function pairsOf(
  parent: Element | undefined,
  tag: string,
  places: OptionPlaces,
  from?: Place,
): Option[] {
  const found = new Map<string, Option>();
  for (const { attributes } of setsOf(parent, tag).flatMap((set) => childrenOf(set, 'nvpair'))) {
    const { name = '', value = '' } = attributes;
    if (!found.has(name)) found.set(name, { name, value, at: places.ofOption(name, value, from) });
  }
  return [...found.values()];
}
