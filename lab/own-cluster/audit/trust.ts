import type { Configuration, OwnCluster } from '../cluster.ts';
import type { Resource } from '../model/resource.ts';
import { fenceOutcomeOf, isHypervisorAgent, needsMachineName } from '../fence-outcome.ts';
import { isFencingOff, isSbdDevice, isUnreliableFenceAgent, sbdOf } from '../fencing.ts';
import { clusterMembersOf } from '../nodes.ts';
import { isInNoClone, kindOf, managerOf, movingWith, resourcesOf, scriptedBy, starts } from '../resources.ts';
import { firstLineOf, optionOf, type Line } from '../source.ts';
import { possibleDrbdVersions } from '../versions.ts';
import { distinctBy } from '../../util/distinct-by.ts';
import { listed } from '../../util/text/counted.ts';
import { servicesOf } from './ask/answers.ts';
import { chainsOf, isOnClusterMount, mountPointOf, type Chain } from './data/chain.ts';
import { drbdNamesOf } from './data/chain-text.ts';
import { isUnknownStorage, keepsData, managesStorage, selfReplicating } from './data/keeps-data.ts';
import { dataGapsOf } from './data/unknown-data.ts';
import { reservationsOf, reservesDisks } from './data/guarded-disks.ts';
import { serviceSettingsOf } from './data/service-settings.ts';
import { serviceGapsOf, strayFolderOf } from './data/unread-files.ts';
import { isProcessList } from '../input/sightings.ts';
import { aboutNetworks } from './address-networks.ts';
import { finding, type AuditFinding } from './finding.ts';

/** Returns what the result depends on, although the files cannot show it. The most important comes first. */
export function takenOnTrust(cluster: OwnCluster): AuditFinding[] {
  const [configuration] = cluster.configurations;
  const hasDataGap = [dataGapsOf(cluster), serviceGapsOf(cluster), selfReplicating(configuration)].some(
    ({ length }) => length > 0,
  );
  const all = [
    ...aboutNetworks(cluster),
    ...aboutFencing(configuration),
    ...chainsOf(configuration).flatMap((chain) => aboutChain(configuration, chain) ?? []),
    ...reservationsOf(configuration).assumed,
    ...aboutServices(cluster, hasDataGap),
    ...aboutAddresses(cluster, hasDataGap),
    ...aboutFiles(cluster),
  ];
  return distinctBy(all, ({ text }) => text).map(({ text, at }) =>
    finding('taken-on-trust', 'note', at, {
      message: text,
      consequence: 'The files cannot show this, and the result of the audit depends on it.',
      remedy: 'Check it on the servers.',
    }),
  );
}

const idsOf = (resources: readonly Resource[]): string => listed(resources.map(({ id }) => id));

function aboutFencing(configuration: Configuration): Line[] {
  const { cib, haCf } = configuration;
  if (cib === undefined) {
    const device = optionOf(haCf, 'stonith', 'stonith_host');
    return device
      ? [{ text: 'The fence devices work, and switch off the right server.', at: device.at }]
      : [];
  }
  if (isFencingOff(configuration)) return [];
  const lines: Line[] = [];
  const nodes = clusterMembersOf(configuration).map(({ name }) => name);
  const devices = resourcesOf(configuration, 'fence').filter(
    (each) => !isUnreliableFenceAgent(each.type) && !isSbdDevice(each) && each.type !== 'fence_watchdog',
  );
  for (const device of devices.filter(needsMachineName)) {
    const byName = nodes.filter((node) => {
      const outcome = fenceOutcomeOf(configuration, node);
      return outcome.kind === 'fenced-by-name' && outcome.device === device;
    });
    const who = isHypervisorAgent(device) ? `The hypervisor behind ${device.id}` : device.id;
    const text =
      byName.length > 0
        ? `${who} knows the machines by their node names (${byName.join(', ')}). If not, set pcmk_host_map.`
        : `${who} knows the machines by the names or ports in its parameters.`;
    lines.push({ text, at: device.at });
  }
  const hasUnguardedDisk = reservationsOf(configuration).findings.length > 0;
  const trusted = devices.filter((each) => !hasUnguardedDisk || !reservesDisks(each));
  if (trusted[0] !== undefined)
    lines.push({
      text: `Fencing with ${idsOf(trusted)} works, and hits the right server.`,
      at: trusted[0].at,
    });
  const sbd = sbdOf(configuration);
  if (sbd !== undefined)
    lines.push({ text: 'SBD runs on every server, with a watchdog that works.', at: sbd.at });
  return lines;
}

function aboutChain(configuration: Configuration, { links, end, at }: Chain): Line | undefined {
  const last = links.at(-1) ?? '';
  switch (end.kind) {
    case 'disk':
      return { text: `${last} is the same shared disk on all servers.`, at };
    case 'hidden-disks': {
      const disk =
        end.disks.length > 0
          ? `the DRBD resource ${drbdNamesOf(end.disks)}`
          : 'a disk that all servers share';
      return { text: `The data of ${end.name} is on ${disk}.`, at };
    }
    case 'elsewhere':
      return { text: `${last} has the same data on whichever server runs the service.`, at };
    case 'drbd':
      // With DRBD 8.4, the finding never-promoted reports this.
      if (end.promoters.length > 0 || possibleDrbdVersions(configuration).includes('8.4')) return undefined;
      return { text: `DRBD is up on all servers, and promotes ${last} when it is opened.`, at };
    default:
      return undefined;
  }
}

/** Returns where services are assumed to keep their data, if neither a parameter nor a file says so. */
function aboutServices(cluster: OwnCluster, hasDataGap: boolean): Line[] {
  const [configuration] = cluster.configurations;
  const located = cluster.configurations.flatMap((each) =>
    serviceSettingsOf(each)
      .filter(
        ({ folders, defaultFolders }) =>
          folders.length > 0 || defaultFolders.some(({ value }) => isOnClusterMount(each, value)),
      )
      .map(({ resource }) => resource),
  );
  const shown = new Set(
    [...located, ...serviceGapsOf(cluster).flatMap(({ services }) => services)].map(({ id }) => id),
  );
  const applications = resourcesOf(configuration).filter(
    (each) => isInNoClone(each) && keepsData(each) === 'unknown',
  );
  const services = [...new Set([...servicesOf(configuration), ...applications])].filter(
    (each) =>
      !['nfs', 'export', 'target', 'lun'].includes(kindOf(each)) &&
      !managesStorage(each) &&
      !starts(each, 'nfs') &&
      !shown.has(each.id) &&
      strayFolderOf(configuration, each) === undefined &&
      !optionOf(each.params, 'datadir', 'pgdata'),
  );
  return services.flatMap((service) => {
    const { id, at } = service;
    const companions = movingWith(configuration, service);
    const mounts = companions.flatMap((each) =>
      kindOf(each) === 'filesystem' ? each : scriptedBy(each, 'filesystem'),
    );
    if (mounts.length > 0)
      return { text: `${id} keeps its data below ${listed(mounts.map(mountPointOf))}.`, at };
    const storage = companions.filter((each) => each !== service && keepsData(each) === 'yes');
    if (storage.length > 0) return { text: `${id} keeps its data on ${idsOf(storage)}.`, at };
    if (isUnknownStorage(service)) return { text: `All servers share the disks of ${id}.`, at };
    const isStateless = keepsData(service) === 'no' && !hasDataGap;
    return isStateless ? { text: `${id} keeps no data that has to move with it.`, at } : [];
  });
}

/** A cluster may move nothing but addresses. Only the other files then show what answers there. */
function aboutAddresses(cluster: OwnCluster, hasDataGap: boolean): Line[] {
  const [configuration] = cluster.configurations;
  const lines: Line[] = [];
  const [virtualServer] =
    managerOf(configuration) === 'keepalived' ? (configuration.keepalived?.virtualServers ?? []) : [];
  if (virtualServer !== undefined)
    lines.push({
      text: 'Each virtual_server reaches its real servers. lab does not check the load balancing.',
      at: virtualServer.at,
    });
  const resources = resourcesOf(configuration).filter((each) => !['fence', 'ping'].includes(kindOf(each)));
  const [first] = resources;
  if (first === undefined || hasDataGap || resources.some((each) => kindOf(each) !== 'address')) return lines;
  // Many servers run a DNS cache for themselves, so its process does not show what answers at the address.
  const shown = cluster.sightings.filter(
    ({ protocol, at }) => protocol !== 'other' || !isProcessList(at.file),
  );
  const names = new Set(shown.flatMap(({ role, name }) => (role === 'stateless' ? name : [])));
  if (names.size > 0)
    lines.push({
      text: `The service at ${idsOf(resources)} is ${[...names].join(' or ')}, runs on every server, and keeps no data that has to move with it.`,
      at: first.at,
    });
  else if (virtualServer === undefined)
    lines.push({
      text: `Only ${idsOf(resources)} has to move. The files do not show which service answers there, so the audit covers neither that service nor its data.`,
      at: first.at,
    });
  return lines;
}

function aboutFiles({ configurations }: OwnCluster): Line[] {
  const [{ sources, cib, keepalived }] = configurations;
  const script = sources.find(({ kind, path, lines }) => kind === 'pcs' || (path ?? lines) !== undefined);
  if (script !== undefined) {
    const text =
      'The setup scripts ran to their end without an error, and nobody has changed the cluster since.';
    return [{ text, at: firstLineOf(script.file) }];
  }
  const at = firstLineOf(cib?.source.file ?? keepalived?.source.file ?? sources[0]?.file);
  if (configurations.length > 1) return [{ text: 'The servers run with these files.', at }];
  if (cib === undefined && keepalived !== undefined)
    return [{ text: 'The other servers have matching files, with their own priorities.', at }];
  return [{ text: 'All servers run with these same files.', at }];
}
