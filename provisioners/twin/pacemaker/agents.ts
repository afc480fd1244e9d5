import type { Resource } from '../../../lab/own-cluster/model/resource.ts';
import { fenceMethodOf } from '../../../lab/own-cluster/fence-agents.ts';
import { isSbdDevice } from '../../../lab/own-cluster/fencing.ts';
import { kindOf, isPromotable, type ResourceKind } from '../../../lab/own-cluster/resources.ts';
import type { Element } from '../../../lab/util/xml/element.ts';
import type { Reliance } from '../../../lab/results/cluster/twin-facts.ts';
import { setAgent } from '../../../lab/own-cluster/model/cib.ts';
import { kdumpSeconds, standInFor } from '../fencing/power-switch.ts';
import { fenceReliances } from '../fencing/reliances.ts';
import { NoTwinError } from '../basics/input.ts';
import type { Layout } from '../layout/layout.ts';
import { unitOf } from '../machines/own-scripts.ts';
import { iscsiImplementations, ocfAgents, sbdAgents, watchdogAgent } from '../basics/real-agents.ts';
import { dataFolderOf, postgresPrograms } from '../services/database-servers.ts';
import { implementationOf } from '../layout/iscsi-implementation.ts';
import { sbdDisks } from '../storage/shared-disks.ts';
import { powerSwitchParams, targetsOf } from './fence-devices.ts';
import { pairsOf, removePairs, setPairs } from '../basics/cib-pairs.ts';
import { programOf } from '../basics/known-service.ts';
import { onActionOf, onTakeover } from '../basics/occasions.ts';
import { portblockAgent } from '../../../lab/software/pacemaker/portblock.ts';
import { runsUnchanged } from '../layout/provided-scripts.ts';

/** Parameters of DRBD's agent that the twin removes, because they refer to the user's system. */
const siteSpecificDrbdParams = /^(?:drbdconf|require_drbd_module_version\w*)$/;

const standardAgents: Partial<Record<ResourceKind, string>> = {
  drbd: 'ocf:linbit:drbd',
  ping: 'ocf:pacemaker:ping',
  mariadb: 'ocf:heartbeat:mysql',
};

/** The parameters that the lab's power switch keeps. */
const fenceTimingParams = /^(?:delay|pcmk_delay_\w+|pcmk_(?:reboot|off)_\w+)$/;
/** The parameters whose meaning `powerSwitchParams` carries over. */
const fenceTargetParams = ['pcmk_host_list', 'pcmk_host_map', 'pcmk_host_check'];
/** The names of the parameter with the disks of SBD, in fence_sbd and in external/sbd. */
const sbdDiskParams = ['devices', 'sbd_device'];

/** How the twin changed a primitive. */
interface Adaptation {
  /** Sentences for the list of stand-ins. */
  notes: string[];
  /** Completes the sentence "The twin does not use your <parameters>, because". */
  reason: string;
  /** Parameters that take effect in another form. */
  translated?: readonly string[];
  /** Set if nearly every twin has this change. */
  weight?: 'routine' | undefined;
  /** When the change can decide a verdict. By default it can if the resource has lost a parameter. */
  reliances?: Reliance[];
}

/**
 * Adapts a primitive so that it can run in the twin. Reports the changes, and each parameter that it lost, as
 * a stand-in.
 */
export function adaptAgent(layout: Layout, resource: Resource, primitive: Element): void {
  if (runsUnchanged(layout, resource) || [watchdogAgent, portblockAgent].includes(resource.agent)) return;
  const before = pairsOf(primitive);
  const { notes, reason, translated = [], weight, reliances } = adapt(layout, resource, primitive);
  const after = pairsOf(primitive);
  const lost = [...before.keys()].filter(
    (name) => after.get(name) !== before.get(name) && !translated.includes(name),
  );
  if (lost.length > 0) notes.push(`the twin does not use your ${lost.join(', ')}, because ${reason}.`);
  const when = isSbdDevice(resource) ? { events: ['fence-confirmed'] } : onActionOf(resource);
  const ofLost = lost.length === 0 ? [] : [{ what: `${resource.id} without your ${lost.join(', ')}`, when }];
  for (const [n, note] of notes.entries()) {
    const own = n === 0 ? (reliances ?? ofLost) : [];
    layout.addCaveat(
      resource.at,
      `${resource.id}: ${note}`,
      ...(weight === undefined ? [] : [weight]),
      ...own,
    );
  }
}

function adapt(layout: Layout, resource: Resource, primitive: Element): Adaptation {
  const kind = kindOf(resource);
  if (isSbdDevice(resource)) return adaptSbd(layout, resource, primitive);
  if (kind === 'fence') return usePowerSwitch(layout, resource, primitive);
  const isCloudAddress = kind === 'address' && !resource.type.startsWith('IPaddr');
  if (isCloudAddress && resource === layout.address) return usePlainAddress(layout, resource, primitive);
  const ocfAgent = standardAgents[kind] ?? `ocf:heartbeat:${resource.type}`;
  const hasOcfAgent = ocfAgents.includes(ocfAgent) || ocfAgent === programOf(layout, resource)?.ocfAgent;
  const unit = unitOf(layout, resource);
  if (unit !== undefined && !(hasOcfAgent && resource.agent.startsWith('ocf:')))
    return useUnit(resource, primitive, unit);
  return hasOcfAgent ? useOcfAgent(layout, resource, primitive, ocfAgent) : useDummy(resource, primitive);
}

/** Sets another agent, unless the resource has it already. Returns the notes about that. */
function replaceAgent({ agent }: Resource, primitive: Element, other: string): string[] {
  if (agent.replace(/\.service$/, '') === other) return [];
  setAgent(primitive, other);
  return [`${other} runs instead of ${agent}.`];
}

function adaptSbd(layout: Layout, resource: Resource, primitive: Element): Adaptation {
  const { release } = layout.system;
  const paths = sbdDisks(layout).map(({ path }) => path);
  const notes = replaceAgent(resource, primitive, sbdAgents[release]);
  const kept = release === 12 ? /^pcmk_/ : /^(?:pcmk_\w+|power_timeout|disable_timeout)$/;
  removePairs(primitive, (name) => !kept.test(name));
  if (release === 12) {
    setPairs(primitive, { sbd_device: paths.join(';') });
    const reason =
      'it gives external/sbd only the disks; with twin.system: debian-13, fence_sbd keeps its power_timeout';
    return { notes, reason, translated: sbdDiskParams };
  }
  setPairs(primitive, { devices: paths.join(',') });
  // external/sbd has no timeout, so the fence_sbd that replaces it must not give up before msgwait.
  if (resource.type !== 'fence_sbd') setPairs(primitive, { power_timeout: '3600' });
  return { notes, reason: 'it gives fence_sbd only the disks and the timeout', translated: sbdDiskParams };
}

function usePowerSwitch(layout: Layout, resource: Resource, primitive: Element): Adaptation {
  const isKdump = kdumpSeconds(resource) !== undefined;
  removePairs(primitive, (name) => !fenceTimingParams.test(name));
  const unfences = removePairs(primitive, (name) => name === 'provides', 'meta_attributes').length > 0;
  setPairs(setAgent(primitive, 'stonith:fence_lab'), powerSwitchParams(layout, resource));
  const note = standInFor(resource);
  return {
    notes: unfences
      ? [note, "the twin does not use 'provides', because a power switch cannot unfence."]
      : [note],
    weight: fenceMethodOf(resource) === 'power' && !unfences ? 'routine' : undefined,
    reliances: fenceReliances(
      resource,
      targetsOf(layout, resource).map(({ node }) => node),
    ),
    reason: 'it has no such device',
    translated: [...fenceTargetParams, ...(isKdump ? ['timeout'] : ['method', 'livedangerously'])],
  };
}

function usePlainAddress({ networks }: Layout, { type }: Resource, primitive: Element): Adaptation {
  removePairs(primitive, () => true);
  setPairs(setAgent(primitive, 'ocf:heartbeat:IPaddr2'), { ip: networks.service });
  const note =
    type === 'azure-lb'
      ? `the address ${networks.service} replaces the load balancer. On your cluster, its health probes make stalls longer.`
      : 'IPaddr2 replaces the cloud agent. On your cluster, cloud API calls make stalls longer.';
  const reliances = [{ what: 'a plain address', instead: type, when: onTakeover }];
  return { notes: [note], reason: 'it runs in no cloud', reliances };
}

function useUnit(resource: Resource, primitive: Element, unit: string): Adaptation {
  removePairs(primitive, () => true);
  const notes = replaceAgent(resource, primitive, `systemd:${unit}`);
  // The setup of the clients reports the test server that replaces an unknown application.
  return {
    notes: kindOf(resource) === 'other' ? [] : notes,
    reason: 'it runs a unit, which has no parameters',
    ...(kindOf(resource) === 'other' && { reliances: [] }),
  };
}

function useDummy(resource: Resource, primitive: Element): Adaptation {
  removePairs(primitive, () => true);
  setAgent(primitive, `ocf:pacemaker:${isPromotable(resource) ? 'Stateful' : 'Dummy'}`);
  return {
    notes: [`an agent that does nothing replaces ${resource.agent}.`],
    reason: 'it does not run this agent',
    reliances: [{ what: 'a dummy', instead: resource.id, when: onActionOf(resource) }],
  };
}

function useOcfAgent(layout: Layout, resource: Resource, primitive: Element, agent: string): Adaptation {
  const kind = kindOf(resource);
  if (kind === 'drbd' && !isPromotable(resource))
    throw new NoTwinError(
      resource.at,
      `twins run DRBD with ${agent}, and ${resource.id} is not in a promotable clone`,
      `use a promotable clone of ${agent} in a copy of the files`,
    );
  const given = pairsOf(primitive);
  const notes = replaceAgent(resource, primitive, agent);
  const removed = kind === 'drbd' ? siteSpecificDrbdParams : programOf(layout, resource)?.siteSpecificParams;
  removePairs(primitive, (name) => removed?.test(name) === true);
  if (kind === 'target' || kind === 'lun') {
    notes.push(...adaptIscsi(layout, resource, primitive, given));
    const isOtherTarget = !iscsiImplementations.includes(given.get('implementation') ?? 'lio-t');
    return {
      notes,
      reason: 'its targets admit any initiator, without a password',
      translated: ['implementation'],
      ...(isOtherTarget && {
        reliances: [{ what: 'LIO', instead: given.get('implementation'), when: onActionOf(resource) }],
      }),
    };
  }
  if (kind === 'mariadb' || kind === 'postgresql') notes.push(...adaptDatabase(layout, resource, primitive));
  return {
    notes,
    reason: 'it has its own paths, programs and accounts',
    translated: ['additional_parameters'],
    // The stand-in for the database says so already.
    ...((kind === 'mariadb' || kind === 'postgresql') && { reliances: [] }),
  };
}

function adaptIscsi(
  { configuration }: Layout,
  resource: Resource,
  primitive: Element,
  given: ReadonlyMap<string, string>,
): string[] {
  const implementation = implementationOf(configuration, resource);
  // Debian's agent lets tgt admit nobody if the list is missing.
  if (implementation === 'tgt' && kindOf(resource) === 'target' && given.has('allowed_initiators'))
    setPairs(primitive, { allowed_initiators: 'ALL' });
  if (given.get('implementation') === implementation) return [];
  setPairs(primitive, { implementation });
  return [`the twin uses ${implementation === 'tgt' ? 'tgt' : 'LIO'} as its iSCSI target.`];
}

function adaptDatabase(layout: Layout, resource: Resource, primitive: Element): string[] {
  const folder = dataFolderOf(layout, resource);
  const programs = postgresPrograms(layout);
  if (kindOf(resource) === 'mariadb') setPairs(primitive, { datadir: folder });
  else {
    // By default, the agent discards what PostgreSQL prints.
    const logfile = '/var/log/postgresql/postgresql.log';
    setPairs(primitive, { pgdata: folder, pgctl: `${programs}/pg_ctl`, psql: `${programs}/psql`, logfile });
  }
  const options = pairsOf(primitive).get('additional_parameters') ?? '';
  const kept = options.replace(/--(?:bind[-_]address=(?:localhost|127\S+)|skip[-_]networking\S*)/g, '');
  if (kept === options) return [];
  setPairs(primitive, { additional_parameters: kept });
  return ["your database accepts no remote connections; the twin's does, so that its clients can write."];
}
