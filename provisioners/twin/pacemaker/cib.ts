import { sbdOf } from '../../../lab/own-cluster/fencing.ts';
import { setsOf } from '../../../lab/own-cluster/formats/cib/pairs.ts';
import { oldNameByNewName, setAgent, type Cib } from '../../../lab/own-cluster/model/cib.ts';
import { resourcesOf, outermostOf } from '../../../lab/own-cluster/resources.ts';
import { isOn, optionOf } from '../../../lab/own-cluster/source.ts';
import {
  attribute,
  childrenOf,
  descendantsOf,
  element,
  type Element,
} from '../../../lab/util/xml/element.ts';
import { versionOf } from '../../../lab/own-cluster/versions.ts';
import type { Settings } from '../../../lab/stack.ts';
import { follows, locationRule } from '../../parts/pacemaker/pacemaker-cib.ts';
import { NoTwinError } from '../basics/input.ts';
import type { Layout } from '../layout/layout.ts';
import { serverNamed, type Server } from '../layout/servers.ts';
import { drbdNames, minorsOf } from '../layout/storage.ts';
import { adaptAgent } from './agents.ts';
import { nodeIdOf } from './corosync.ts';
import { fences, powerSwitchParams } from './fence-devices.ts';
import { removePairs, setPairs } from '../basics/cib-pairs.ts';
import { always } from '../basics/occasions.ts';

/**
 * The constraint that makes the service start on the preferred server. It is deleted once the service runs.
 */
export const initialLocationId = 'lab-first-place';

interface Ids {
  primitive: string;
  /** The id of the outermost group or clone that contains the primitive, or else the id of the primitive. */
  outermost: string;
  /** Set if the twin adds this resource because the user's files lack it. */
  isAdded: boolean;
}

function drbdIds({ configuration }: Layout, name: string): Ids {
  const own = resourcesOf(configuration, 'drbd').find((each) => drbdNames([each]).includes(name));
  return {
    primitive: own?.id ?? `lab-drbd-${name}`,
    outermost: own?.parents.at(-1)?.id ?? `lab-clone-${name}`,
    isAdded: own === undefined,
  };
}

/**
 * Returns the ids of the resource that starts first in the first service. An operator bans this resource to
 * move the service.
 */
export function firstResourceOf(layout: Layout): Ids & { isPromoted: boolean } {
  const [replicated] = layout.storage.resources;
  if (replicated !== undefined) return { ...drbdIds(layout, replicated.name), isPromoted: true };
  const [first = layout.address] = layout.group;
  return { primitive: first.id, outermost: outermostOf(first).id, isPromoted: false, isAdded: false };
}

/** Returns the user's configuration of Pacemaker, with the stand-ins. */
export function cibOf(layout: Layout, cib: Cib, preferred: Server, settings: Settings): Element {
  const configuration = structuredClone(cib.configuration);
  const section = (tag: string): Element => {
    const found = childrenOf(configuration, tag)[0] ?? element(tag, {});
    if (!configuration.children.includes(found)) configuration.children.push(found);
    return found;
  };
  for (const primitive of descendantsOf(configuration, 'primitive')) {
    const resource = cib.resources.find(({ id }) => id === attribute(primitive, 'id'));
    if (resource !== undefined) adaptAgent(layout, resource, primitive);
  }
  const nodes = section('nodes');
  nodes.children = layout.servers.map((server) => {
    const known = nodes.children.find(
      (each) => serverNamed(layout.servers, attribute(each, 'uname')) === server,
    );
    return element(
      'node',
      { id: String(nodeIdOf(layout, server)), uname: server.member },
      ...(known?.children ?? []),
    );
  });
  useOlderNames(cib, section('crm_config'));
  removeAlertsAndTemporaryState(layout, cib, section);
  // Disable load-threshold: emulated machines always exceed it, and Pacemaker would then run fewer actions at
  // once.
  setPairs(section('crm_config'), { 'load-threshold': '0%' }, 'cluster_property_set');
  layout.addCaveat(
    layout.mainFile,
    'load-threshold is off, so a busy server runs no fewer actions.',
    'routine',
  );
  const hasSbd = sbdOf(layout.configuration) !== undefined;
  // Pacemaker sets have-watchdog itself, but replacing the configuration would remove it.
  if (hasSbd) setPairs(section('crm_config'), { 'have-watchdog': 'true' }, 'cluster_property_set');
  if (fences(settings) && !hasSbd && resourcesOf(layout.configuration, 'fence').length === 0) {
    layout.addCaveat(
      layout.mainFile,
      'Fencing is on without a device, so the twin gets a simulated power switch.',
      { what: 'a fence device that your files lack', when: always },
    );
    const device = setAgent(element('primitive', { id: 'lab-fence' }), 'stonith:fence_lab');
    section('resources').children.push(setPairs(device, powerSwitchParams(layout)));
  }
  addDrbd(layout, section);
  keepDrbdOnItsServers(layout, section);
  const { outermost, isPromoted } = firstResourceOf(layout);
  const rule = { score: '-INFINITY', ...(isPromoted && { role: 'Promoted' }) };
  const elsewhere = {
    id: `${initialLocationId}-node`,
    attribute: '#uname',
    operation: 'ne',
    value: preferred.member,
  };
  section('constraints').children.push(locationRule(initialLocationId, outermost, rule, elsewhere));
  return configuration;
}

/** Returns the CIB section with this tag, and creates it if it is missing. */
type Section = (tag: string) => Element;

/**
 * Also sets each property that Pacemaker 3.0.2 renamed under its old name, because the twin's Pacemaker
 * ignores the new names.
 */
function useOlderNames({ properties }: Cib, config: Element): void {
  const pairs = setsOf(config, 'cluster_property_set').flatMap((set) => childrenOf(set, 'nvpair'));
  for (const { name } of properties) {
    const older = oldNameByNewName.get(name);
    const value = pairs.find((pair) => attribute(pair, 'name') === name)?.attributes['value'];
    if (older !== undefined && value !== undefined)
      setPairs(config, { [older]: value }, 'cluster_property_set');
  }
}

/**
 * Removes alerts, and the temporary state that a crm_report may contain: standby, maintenance and DRBD's
 * fencing constraints.
 */
function removeAlertsAndTemporaryState({ addCaveat, mainFile }: Layout, cib: Cib, section: Section): void {
  const constraints = section('constraints');
  const fenceConstraints = constraints.children.filter((each) =>
    attribute(each, 'id').startsWith('drbd-fence-by-handler'),
  );
  constraints.children = constraints.children.filter((each) => !fenceConstraints.includes(each));
  const isTemporary = (name: string, value: string): boolean =>
    /^(?:standby|maintenance(?:-mode)?)$/.test(name) && isOn(value);
  const removed = [
    ...removePairs(section('crm_config'), isTemporary, 'cluster_property_set'),
    ...section('nodes').children.flatMap((node) => removePairs(node, isTemporary)),
    ...fenceConstraints.map((each) => attribute(each, 'id')),
  ];
  for (const name of removed)
    addCaveat(optionOf(cib.properties, name)?.at ?? mainFile, `${name} is left out.`, {
      what: `your configuration without ${name}`,
      when: always,
    });
  for (const alert of section('alerts').children.splice(0))
    addCaveat(mainFile, `${attribute(alert, 'id')} is left out.`);
}

/**
 * Bans DRBD from servers without a replica. Real clusters often need no such constraint, because DRBD is not
 * installed there.
 */
function keepDrbdOnItsServers(layout: Layout, section: Section): void {
  for (const { member, node } of layout.servers.slice(layout.storage.dataServers.length))
    for (const { name, at } of layout.storage.resources) {
      layout.addCaveat(at, `${node} has no replica, so the twin adds a constraint to keep DRBD off it.`);
      const rsc = drbdIds(layout, name).outermost;
      section('constraints').children.push(
        element('rsc_location', {
          id: `lab-${name}-not-on-${node}`,
          rsc,
          node: member,
          score: '-INFINITY',
          'resource-discovery': 'never',
        }),
      );
    }
}

/**
 * Adds the resource that promotes DRBD if the files lack it. With DRBD 9 a cluster may have none, because
 * DRBD promotes itself.
 */
function addDrbd(layout: Layout, section: Section): void {
  for (const resource of layout.storage.resources) {
    const { primitive, outermost: clone, isAdded } = drbdIds(layout, resource.name);
    if (!isAdded) continue;
    const { configuration } = layout;
    if (
      configuration.drbd?.refusedBy84 !== undefined ||
      versionOf(configuration, 'DRBD')?.startsWith('9') === true
    )
      throw new NoTwinError(
        resource.at,
        `no resource promotes ${resource.name}, and twins run DRBD 8.4, which has no auto-promote`,
        'add a promotable clone of ocf:linbit:drbd in a copy of the files',
      );
    layout.addCaveat(resource.at, `No resource promotes ${resource.name}, so the twin adds one.`, {
      what: `a resource that lab has added to promote ${resource.name}`,
      when: always,
    });
    const monitors = ['Promoted', 'Unpromoted'].map((role, n) =>
      element('op', { id: `${primitive}-${role}`, name: 'monitor', role, interval: String(29 + n) }),
    );
    const drbd = setAgent(
      element('primitive', { id: primitive }, element('operations', {}, ...monitors)),
      'ocf:linbit:drbd',
    );
    setPairs(drbd, { drbd_resource: resource.name });
    const promotable = element('clone', { id: clone }, drbd);
    setPairs(promotable, { promotable: 'true', notify: 'true' }, 'meta_attributes');
    section('resources').children.push(promotable);
    const users = layout.storage.devices
      .filter(({ minor }) => minorsOf(resource).includes(minor))
      .map(({ user }) => outermostOf(user).id);
    for (const user of new Set(users)) {
      const ids = { colocation: `${clone}-with-${user}`, order: `${clone}-before-${user}` };
      section('constraints').children.push(...follows(user, clone, 'promote', ids));
    }
  }
}
