import type { Configuration, Resource } from '../../cluster.ts';
import { isPromotable, kindOf, managerOf, resourcesOf } from '../../resources.ts';
import { valueOf, type Line } from '../../source.ts';

/** Returns true if a resource provides a disk or a file system whose path its parameters do not show. */
export function isUnknownStorage({ type }: Resource): boolean {
  return /^(?:zfs|Raid1|mdraid|crypt|iscsi|rbd|.*\.mount)$/i.test(type);
}

/**
 * Matches agents that store no data: those for networking, locks, monitoring and notifications, and iSCSI
 * targets (but not their LUNs).
 */
export const agentsWithoutData =
  /^(?:MailTo|ClusterMon|Dummy|Stateful|Delay|SendArp|Route|IPsrcaddr|IPv6addr|VIPArip|iface-.*|ethmonitor|conntrackd|Health.*|SysInfo|attribute|mon|monit|ldirectord|haproxy|sfex|killnfsd|nfsnotify|rpcbind|lsyncd|iSCSITarget|(?:aws|azure|gcp|aliyun|openstack).*)$/;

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
  if (isNetworkOnly || agentsWithoutData.test(resource.type)) return 'no';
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

/** Matches the name of a database's server or client, also at the end of a path. */
const databaseProgram =
  /(?<![^\s/`(;|&"'])(?:mysql(?:d|admin)?|mariadb(?:d|-admin)?|psql|postgres(?:ql)?|postmaster|pg_(?:ctl|isready)|redis-(?:cli|server)|mongo(?:d|sh)?)(?=$|[\s`);|&"'])/;

/**
 * Returns the first line with which keepalived checks or controls a database, if that database must replicate
 * its own data and is not among the resources. `text` is the name of the program.
 */
export function databaseBehindKeepalived(configuration: Configuration): Line | undefined {
  const { commands = [], processes = [] } = configuration.keepalived ?? {};
  if (managerOf(configuration) !== 'keepalived') return undefined;
  if (resourcesOf(configuration).some((each) => keepsData(each) === 'yes')) return undefined;
  const tracked = processes.flatMap(({ options }) => options.map(({ value, at }) => ({ text: value, at })));
  const withoutMessages = (command: string): string =>
    command.replace(/\b(?:echo|printf|logger) [^|;&]*/g, '');
  return [...commands, ...tracked].flatMap(({ text, at }) => {
    const [program] = databaseProgram.exec(withoutMessages(text)) ?? [];
    return program === undefined ? [] : { text: program, at };
  })[0];
}
