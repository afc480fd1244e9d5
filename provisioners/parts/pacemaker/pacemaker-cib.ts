import { element, xmlDocument, type Element } from '../../../lab/util/xml/element.ts';
import { setAgent } from '../../../lab/own-cluster/model/cib.ts';

type Values = Readonly<Record<string, string>>;

/** All times are in seconds. */
export interface Operation {
  name: string;
  /** 0 for operations that do not recur. */
  interval: number;
  timeout: number;
  role?: 'Promoted' | 'Unpromoted';
  onFail?: 'restart' | 'block';
  startDelay?: number;
}

export interface ClusterConfiguration {
  properties: Values;
  defaults: Values;
  /** The nodes with Corosync's ids. */
  nodes: readonly { id: number; name: string }[];
  resources: readonly Element[];
  constraints: readonly Element[];
}

/** Returns a whole CIB with an empty status section. */
export function cibXml({
  properties,
  defaults,
  nodes,
  resources,
  constraints,
}: ClusterConfiguration): string {
  const configuration = element(
    'configuration',
    {},
    element('crm_config', {}, ...nvset('cluster_property_set', 'cib-bootstrap-options', properties)),
    element('nodes', {}, ...nodes.map(({ id, name }) => element('node', { id: String(id), uname: name }))),
    element('resources', {}, ...resources),
    element('constraints', {}, ...constraints),
    element('rsc_defaults', {}, ...nvset('meta_attributes', 'rsc-defaults', defaults)),
  );
  const version = { 'validate-with': 'pacemaker-3.9', admin_epoch: '0', epoch: '1', num_updates: '0' };
  return xmlDocument(element('cib', version, configuration, element('status', {})));
}

export function primitive(
  id: string,
  agent: string,
  { params, operations }: { params: Values; operations: readonly Operation[] },
): Element {
  const children = [
    ...nvset('instance_attributes', `${id}-params`, params),
    element('operations', {}, ...operations.map((each) => operation(id, each))),
  ];
  return setAgent(element('primitive', { id }, ...children), agent);
}

/** Returns operations that do not recur, from their time limits in seconds. */
export function timeouts(
  seconds: Partial<Record<'start' | 'stop' | 'promote' | 'demote' | 'notify', number>>,
): Operation[] {
  return Object.entries(seconds).map(([name, timeout]) => ({ name, interval: 0, timeout }));
}

export function group(id: string, members: readonly Element[]): Element {
  return element('group', { id }, ...members);
}

export function clone(id: string, resource: Element, meta: Values = {}): Element {
  return element('clone', { id }, resource, ...nvset('meta_attributes', `${id}-meta`, meta));
}

/**
 * Returns the colocation and order constraints that start `resource` where `leader` has been started or
 * promoted.
 */
export function follows(
  resource: string,
  leader: string,
  action: 'start' | 'promote',
  ids = { colocation: `colocation-${resource}-${leader}`, order: `order-${leader}-${resource}` },
): Element[] {
  return [
    element('rsc_colocation', {
      id: ids.colocation,
      rsc: resource,
      'with-rsc': leader,
      ...(action === 'promote' && { 'with-rsc-role': 'Promoted' }),
      score: 'INFINITY',
    }),
    element('rsc_order', {
      id: ids.order,
      first: leader,
      'first-action': action,
      then: resource,
      'then-action': 'start',
    }),
  ];
}

export function locationRule(id: string, resource: string, rule: Values, expression: Values): Element {
  const condition = element('rule', { id: `${id}-rule`, ...rule }, element('expression', expression));
  return element('rsc_location', { id, rsc: resource }, condition);
}

function operation(
  resource: string,
  { name, interval, timeout, role, onFail, startDelay = 0 }: Operation,
): Element {
  return element('op', {
    id: `${resource}-${name}${role === undefined ? '' : `-${role.toLowerCase()}`}-${interval}s`,
    name,
    interval: `${interval}s`,
    timeout: `${timeout}s`,
    ...(role && { role }),
    ...(onFail && { 'on-fail': onFail }),
    ...(startDelay !== 0 && { 'start-delay': `${startDelay}s` }),
  });
}

function nvset(tag: string, id: string, values: Values): Element[] {
  const pairs = Object.entries(values).map(([name, value]) =>
    element('nvpair', { id: `${id}-${name}`, name, value }),
  );
  return pairs.length === 0 ? [] : [element(tag, { id }, ...pairs)];
}
