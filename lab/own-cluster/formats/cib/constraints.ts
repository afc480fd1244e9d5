import { attribute, childrenOf, type Element } from '../../../util/xml/element.ts';
import type { CibPlaces } from './places.ts';
import type { Constraint, Separation } from '../../model/cib.ts';

const isStandbyRole = (role: string): boolean => /^(?:slave|unpromoted)$/i.test(role);

export function constraintsIn(
  configuration: Element,
  places: CibPlaces,
): { constraints: Constraint[]; separations: Separation[] } {
  const tags = childrenOf(childrenOf(configuration, 'tags')[0], 'tag');
  const constraints: Constraint[] = [];
  const separations: Separation[] = [];
  for (const each of childrenOf(childrenOf(configuration, 'constraints')[0], 'rsc_colocation', 'rsc_order')) {
    const score = attribute(each, 'score');
    const isNegative = score.startsWith('-');
    const isAboutStandby =
      isStandbyRole(attribute(each, 'with-rsc-role')) && !isStandbyRole(attribute(each, 'rsc-role'));
    // To avoid the standby does not tie a resource to the primary.
    if (isNegative && (isAboutStandby || each.tag === 'rsc_order')) continue;
    const isMandatory = score.endsWith('INFINITY');
    for (const pair of constraintsOf(each, tags, places))
      if (isNegative || isAboutStandby) separations.push({ ...pair, isMandatory });
      else constraints.push(pair);
  }
  return { constraints, separations };
}

/** Returns a constraint as pairs of leader and follower. */
function constraintsOf(constraint: Element, tags: readonly Element[], places: CibPlaces): Constraint[] {
  const kind = constraint.tag === 'rsc_order' ? 'order' : 'colocation';
  const sets = childrenOf(constraint, 'resource_set');
  // List leaders first. Colocation sets are reversed, because each depends on the next. Within a set, leaders
  // come first.
  const chain =
    sets.length === 0
      ? (kind === 'order' ? ['first', 'then'] : ['with-rsc', 'rsc']).map((name) => [
          attribute(constraint, name),
        ])
      : (kind === 'order' ? sets : sets.toReversed()).flatMap((set) => {
          const ids = childrenOf(set, 'resource_ref').map((each) => attribute(each, 'id'));
          return attribute(set, 'sequential') === 'false' ? [ids] : ids.map((id) => [id]);
        });
  const at = places.ofId(attribute(constraint, 'id'), kind, ...chain.flat());
  const expandTag = (id: string): string[] => {
    const tag = tags.find((each) => attribute(each, 'id') === id);
    return tag === undefined ? [id] : tag.children.map((each) => attribute(each, 'id'));
  };
  const hasRole = sets.length > 0 || attribute(constraint, 'rsc-role') !== '';
  const steps = chain.map((ids) => ids.flatMap(expandTag));
  return steps.flatMap((leaders, n) =>
    leaders.flatMap((leader) =>
      (steps[n + 1] ?? []).map((follower): Constraint => ({ kind, leader, follower, hasRole, at })),
    ),
  );
}
