import { attribute, childrenOf, descendantsOf, type Element } from '../../util/xml/element.ts';
import type { Suspect } from '../../results/cluster/inspection.ts';
import { constraintsIn, failuresIn, nodeAttributesIn, propertiesIn } from './cib-lines.ts';
import { isFenceDevice } from './cib-secrets.ts';

/** A suspect, and the parts of the CIB that must be left out to remove it. */
export interface Removable {
  suspect: Suspect;
  elements: Element[];
}

/**
 * The options that can keep a resource from starting (Pacemaker Explained: Cluster-Wide Configuration, Nodes,
 * Resources).
 */
const blockingProperty =
  /^(?:maintenance-mode|stop-all-resources|symmetric-cluster|placement-strategy|node-health-strategy|shutdown-lock|target-role|is-managed)$/;
const blockingNodeAttribute = /^(?:standby|maintenance|#health.*)$/;
const blockingMetaAttribute =
  /^(?:target-role=(?:stopped|slave|unpromoted)|is-managed=(?:false|no|off|0)|maintenance=(?:true|yes|on|1))$/i;
const harmlessValue = /^(?:off|false|no|0|green)$/i;

/**
 * Lists what may keep a service from running. What an operator is most likely to have overlooked comes first.
 */
export function suspectsIn(cib: Element): Removable[] {
  const fenceDevices = descendantsOf(cib, 'primitive')
    .filter(isFenceDevice)
    .map((each) => attribute(each, 'id'));
  const all = [
    ...failures(cib),
    ...nodeAttributes(cib),
    ...metaAttributes(cib),
    ...locations(cib),
    ...properties(cib),
    ...dependencies(cib),
  ];
  return all.filter(({ suspect }) => !fenceDevices.includes(suspect.resource ?? ''));
}

function failures(cib: Element): Removable[] {
  return failuresIn(cib).map(({ operation, resource, server, reason, elements }) => ({
    suspect: {
      kind: 'failure',
      name: operation,
      resource,
      server,
      ...(reason !== '' && { value: reason }),
    },
    elements,
  }));
}

function nodeAttributes(cib: Element): Removable[] {
  return nodeAttributesIn(cib)
    .filter(({ pair }) => blockingNodeAttribute.test(attribute(pair, 'name')))
    .filter(({ pair }) => !harmlessValue.test(attribute(pair, 'value')))
    .map(({ server, pair }) => removablePair('node-attribute', pair, { server }));
}

function metaAttributes(cib: Element): Removable[] {
  return descendantsOf(cib, 'primitive', 'group', 'clone', 'master').flatMap((resource) =>
    childrenOf(resource, 'meta_attributes')
      .flatMap((set) => childrenOf(set, 'nvpair'))
      .filter((pair) => blockingMetaAttribute.test(`${attribute(pair, 'name')}=${attribute(pair, 'value')}`))
      .map((pair) => removablePair('meta-attribute', pair, { resource: attribute(resource, 'id') })),
  );
}

function properties(cib: Element): Removable[] {
  return propertiesIn(cib)
    .filter((pair) => blockingProperty.test(attribute(pair, 'name')))
    .map((pair) => removablePair('property', pair));
}

function removablePair(kind: Suspect['kind'], pair: Element, owner: Partial<Suspect> = {}): Removable {
  const suspect = { ...owner, kind, name: attribute(pair, 'name'), value: attribute(pair, 'value') };
  return { suspect, elements: [pair] };
}

function locations(cib: Element): Removable[] {
  return constraintsIn(cib)
    .filter(({ tag }) => tag === 'rsc_location')
    .map((constraint) => removableConstraint('location', constraint));
}

/**
 * Leaves out the constraints that tie a service to its promoted disk. It would start without them, but
 * without its data.
 */
function dependencies(cib: Element): Removable[] {
  const needsPromotion = (constraint: Element): boolean =>
    [constraint, ...descendantsOf(constraint, 'resource_set')].some(({ attributes }) =>
      Object.values(attributes).some((value) => /^(?:promoted?|master)$/i.test(value)),
    );
  return constraintsIn(cib)
    .filter((constraint) => constraint.tag !== 'rsc_location' && !needsPromotion(constraint))
    .map((constraint) => removableConstraint('dependency', constraint));
}

function removableConstraint(kind: Suspect['kind'], constraint: Element): Removable {
  const { id = '', rsc: resource } = constraint.attributes;
  return { suspect: { kind, name: id, ...(resource !== undefined && { resource }) }, elements: [constraint] };
}
