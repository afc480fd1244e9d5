import { attribute, childrenOf, descendantsOf, type Element } from '../../util/xml/element.ts';
import { isFenceDevice, isPacemakerOption, publicReason, publicValueOf } from './cib-secrets.ts';

/** Properties and node attributes that Pacemaker and DRBD's agent maintain themselves. */
const internalName =
  /^(?:dc-version|last-lrm-refresh|cluster-infrastructure|have-watchdog|shutdown$|terminate$|master-|fail-count-|last-failure-|#(?!health))/;

/** DRBD's fence-peer handler places this constraint in every takeover after a crash. */
const fencePeerConstraint = /^drbd-fence-by-handler/;

const pairText = (pair: Element): string => `${attribute(pair, 'name')}=${publicValueOf(pair)}`;

export const constraintsIn = (cib: Element): Element[] =>
  descendantsOf(cib, 'constraints').flatMap(({ children }) => children);

/** Returns the attributes of a server that an operator or an agent has set, such as `standby` or `pingd`. */
export function nodeAttributesIn(cib: Element): { server: string; pair: Element }[] {
  const nodes = [...descendantsOf(cib, 'node'), ...descendantsOf(cib, 'node_state')];
  return nodes.flatMap((node) =>
    descendantsOf(node, 'nvpair')
      .filter((pair) => !internalName.test(attribute(pair, 'name')))
      .map((pair) => ({ server: attribute(node, 'uname'), pair })),
  );
}

export function propertiesIn(cib: Element): Element[] {
  const sections = descendantsOf(cib, 'crm_config', 'rsc_defaults', 'op_defaults');
  const pairs = sections.flatMap((section) => descendantsOf(section, 'nvpair'));
  return pairs.filter((pair) => !internalName.test(attribute(pair, 'name')));
}

/** Returns the configuration as lines that can be compared. */
export function configurationLines(cib: Element): string[] {
  const constraints = constraintsIn(cib).filter((each) => !fencePeerConstraint.test(attribute(each, 'id')));
  return [
    ...constraints.map(constraintLine),
    ...nodeAttributesIn(cib).map(({ server, pair }) => `node ${server} ${pairText(pair)}`),
    ...propertiesIn(cib).map((pair) => `property ${pairText(pair)}`),
    ...descendantsOf(cib, 'primitive', 'group', 'clone', 'master').flatMap(resourceLines),
  ];
}

/**
 * Returns all that an operator has configured, with its secrets: a line for each element, after the resource or node
 * that it belongs to.
 */
export function operatorLines(cib: Element): string[] {
  const linesOf = (element: Element, owner: string): string[] => {
    const { tag, attributes, children } = element;
    const { id = '', name = '' } = attributes;
    if (fencePeerConstraint.test(id) || (tag === 'nvpair' && internalName.test(name))) return [];
    const isOwner = /^(?:primitive|group|clone|master|bundle|node|\w+_defaults)$/.test(tag);
    const place = isOwner ? `${owner} ${id || tag}` : owner;
    const words = attributeWords(element).sort();
    const own = words.length === 0 && !isOwner ? [] : [[place, tag, ...words].join(' ')];
    return [...own, ...children.flatMap((child) => linesOf(child, place))];
  };
  return childrenOf(cib, 'configuration').flatMap((each) => linesOf(each, ''));
}

function constraintLine(constraint: Element): string {
  const parts = [constraint, ...descendantsOf(constraint, 'rule', 'expression', 'resource_ref')];
  const kind = constraint.tag.replace(/^rsc_/, '');
  return [kind, attribute(constraint, 'id'), ...parts.flatMap(attributeWords)].join(' ');
}

function attributeWords({ tag, attributes: { id = '', ...others } }: Element): string[] {
  return tag === 'resource_ref' ? [id] : Object.entries(others).map(([name, value]) => `${name}=${value}`);
}

function resourceLines(resource: Element): string[] {
  const id = attribute(resource, 'id');
  const sets = childrenOf(resource, 'instance_attributes', 'meta_attributes', 'utilization');
  const pairs = sets
    .flatMap((set) => descendantsOf(set, 'nvpair'))
    .filter((pair) => !isFenceDevice(resource) || isPacemakerOption(pair));
  const operations = childrenOf(resource, 'operations').flatMap(({ children }) => children);
  const members = childrenOf(resource, 'primitive').map((member) => attribute(member, 'id'));
  return [
    [resource.tag, id, attribute(resource, 'type'), ...members].filter(Boolean).join(' '),
    ...pairs.map((pair) => `${id} ${pairText(pair)}`),
    ...operations.map((operation) => `${id} op ${attributeWords(operation).join(' ')}`),
  ];
}

/** The last failure of a resource on a server. */
export interface Failure {
  resource: string;
  server: string;
  operation: string;
  /** The agent's exit reason without secrets; empty if it gave none. */
  reason: string;
  /** The parts of the CIB that `crm_resource --cleanup` deletes for it. */
  elements: Element[];
}

/**
 * The exit codes of a probe that has merely found the resource running, or promoted (OCF Resource Agent API).
 */
const runningCodes = ['0', '8'];

const isHarmlessProbe = (operation: Element): boolean =>
  attribute(operation, 'interval') === '0' && runningCodes.includes(attribute(operation, 'rc-code'));

export function failuresIn(cib: Element): Failure[] {
  return descendantsOf(cib, 'node_state').flatMap((node) =>
    descendantsOf(node, 'lrm_resource').flatMap((history) => {
      const failed = history.children.find((each) => attribute(each, 'id').endsWith('_last_failure_0'));
      if (failed === undefined || isHarmlessProbe(failed)) return [];
      const resource = attribute(history, 'id');
      const counts = descendantsOf(node, 'nvpair').filter((pair) =>
        attribute(pair, 'name').startsWith(`fail-count-${resource}#`),
      );
      return {
        resource,
        server: attribute(node, 'uname'),
        operation: attribute(failed, 'operation'),
        reason: publicReason(attribute(failed, 'exit-reason'), resource, cib),
        elements: [history, ...counts],
      };
    }),
  );
}

export function failureLine({ operation, resource, server, reason }: Failure): string {
  const failed = `${operation} of ${resource} on ${server}`;
  return reason === '' ? failed : `${failed}: ${reason}`;
}
