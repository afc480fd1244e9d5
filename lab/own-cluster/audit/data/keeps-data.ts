import type { Configuration } from '../../cluster.ts';
import type { Resource } from '../../model/resource.ts';
import { isHarmless } from '../../other-software.ts';
import { isPromotable, kindOf, resourcesOf } from '../../resources.ts';
import { valueOf } from '../../source.ts';

/** Returns true if a resource provides a disk or a file system whose path its parameters do not show. */
export function isUnknownStorage({ type }: Resource): boolean {
  return /^(?:zfs|Raid1|mdraid|crypt|iscsi|rbd|.*\.mount)$/i.test(type);
}

/**
 * Matches agents that store no data: those for networking, locks, monitoring and notifications, and iSCSI
 * targets (but not their LUNs).
 */
export const agentsWithoutData =
  /^(?:MailTo|ClusterMon|Dummy|Stateful|Delay|SendArp|Route|IPsrcaddr|IPv6addr|VIPArip|iface-.*|ethmonitor|conntrackd|LVSSyncDaemonSwap|ICP|AudibleAlarm|WinPopup|dnsupdate|ipsec|ovsmonitor|pingd?|ifspeed|Health.*|SysInfo|attribute|mon|monit|ldirectord|haproxy|sfex|killnfsd|nfsnotify|rpcbind|lsyncd|iSCSITarget|(?:aws|azure|gcp|aliyun|openstack).*)$/;

/**
 * Returns the folders of the host and the named volumes that a container may write to; undefined for another
 * resource.
 */
export function containerVolumesOf({ agent, params }: Resource): string[] | undefined {
  if (!/^ocf:heartbeat:(?:docker|podman|rkt)$/.test(agent)) return undefined;
  const options = valueOf(params, 'run_opts') ?? '';
  const given = [...options.matchAll(/(?<!\S)(?:-v ?|--(?:volume|volumes-from|mount)[ =])(\S+)/g)];
  return given
    .map(([, volume = '']) => volume)
    .filter((volume) => !/[:,](?:ro|readonly)\b/.test(volume))
    .map((volume) => /\b(?:source|src)=([^,]+)/.exec(volume)?.[1] ?? volume.replace(/:.*/, ''));
}

/** Returns true if the user's own script for a resource promotes or mounts something. */
export const managesStorage = ({ ownScript }: Resource): boolean => (ownScript?.storage.length ?? 0) > 0;

export const isStorage = (resource: Resource): boolean =>
  ['drbd', 'filesystem', 'volumes', 'lun'].includes(kindOf(resource)) ||
  isUnknownStorage(resource) ||
  managesStorage(resource);

/**
 * Returns the resources that may promote or mount something unseen, because lab lacks their script or cannot
 * follow it.
 */
export function unreadScriptsAmong({ cib }: Configuration, resources: readonly Resource[]): Resource[] {
  return resources.filter((each) => {
    if (each.ownScript !== undefined) return each.ownScript.unchecked.length > 0;
    const isStockAgent = Array.isArray(cib?.knownParams[each.agent]);
    return keepsData(each) === 'unknown' && !isStockAgent && !each.agent.startsWith('script:');
  });
}

/**
 * Returns whether a resource stores data. Web servers, and containers without a volume, are assumed to store
 * none.
 */
export function keepsData(resource: Resource): 'yes' | 'no' | 'unknown' {
  if (managesStorage(resource)) return 'yes';
  const kind = kindOf(resource);
  const isNetworkOnly = ['address', 'ping', 'portblock', 'fence', 'apache', 'nginx'].includes(kind);
  if (isNetworkOnly || agentsWithoutData.test(resource.type) || isHarmless(resource.type)) return 'no';
  const volumes = containerVolumesOf(resource);
  if (volumes !== undefined) return volumes.length > 0 ? 'yes' : 'no';
  const isKnownStore =
    isUnknownStorage(resource) || database.test(resource.type) || guest.test(resource.type);
  return kind !== 'other' || isKnownStore || isPromotable(resource) ? 'yes' : 'unknown';
}

const database = /^(?:mysqld?|mariadb|galera|pgsql|postgres|patroni|redis|mongo)/;
const guest = /^(?:VirtualDomain|Xen|xendomains)$/;

/**
 * Returns the services that must replicate their own data: promotable ones, and databases if the cluster
 * manages no storage.
 */
export function selfReplicating(configuration: Configuration): Resource[] {
  const all = resourcesOf(configuration).filter(
    (each) => kindOf(each) !== 'drbd' && keepsData(each) !== 'no',
  );
  const hasStorage = all.some(
    (each) => kindOf(each) === 'filesystem' || isUnknownStorage(each) || managesStorage(each),
  );
  return all.filter((each) => isPromotable(each) || (!hasStorage && database.test(each.type)));
}
