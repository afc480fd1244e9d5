import type { Health } from '../../../lab/stack.ts';
import type { Daemon } from '../../../lab/stack/fault-targets.ts';
import { phase } from '../../../lab/stack/phase-marker.ts';
import type { Clients, ServicePart, Reading, ServiceModel } from '../../model/cluster-model.ts';
import { addressPart, mountPart, partCheckedBy } from '../../model/parts.ts';
import { replicaFileReader, printEncoded, type Replica } from '../../model/replicas.ts';
import { clientKernelLog, clientsReadEachOther, filesIn, onEachClient } from '../cluster/clients.ts';
import { common, commonService } from '../cluster/machines.ts';
import { condition } from '../guest/conditions.ts';
import { graceWatch } from '../../../lab/software/nfs/log.ts';
import { gracePhases } from './nfs-grace.ts';
import {
  nfsTimeouts,
  nfsClientTerms,
  expectedNfsSeconds,
  resetByServer,
  type NfsTimes,
  type NfsMount,
} from '../../../lab/software/nfs/timers.ts';

/**
 * After a kill, start only mountd again (`startsAlone`). Restarting its unit would also restart nfsd, and
 * drop all locks.
 */
export const mountDaemon: Daemon = { process: 'rpc.mountd', service: 'nfs-mountd', startsAlone: true };

export const nfsdPart: ServicePart = {
  commands: { threads: 'cat /proc/fs/nfsd/threads' },
  read: (output) => {
    const threads = Number(output('threads')) || 0;
    return { here: threads > 0, found: `${threads} nfsd threads` };
  },
};

/** Checks whether a server exports one of `paths`. */
export function exportPart(paths: readonly string[]): ServicePart {
  const isListed = (table: string): boolean => paths.some((path) => `\n${table}`.includes(`\n${path}\t`));
  return {
    ...partCheckedBy('etab', 'cat /var/lib/nfs/etab', { test: isListed }, ['exports', 'exports nothing']),
    allowedOnStandby: true,
  };
}

export interface NfsClientSetup extends NfsMount {
  version: string;
  /** The time between two writes of a client. */
  intervalMs: number;
  /** Returns the command that mounts the export on a client after its reboot. */
  attach: () => string;
}

interface NfsLayout extends Replica {
  mountPoint: string;
  exported: string;
  clientMountPoint: string;
  recordsFolder: string;
}

/**
 * Describes an NFS export of a replicated file system. The caller adds `starts`, the phases of the service's
 * startup.
 */
export function nfsService(layout: NfsLayout, setup: NfsClientSetup): Omit<ServiceModel, 'starts'> {
  const { mountPoint, exported, clientMountPoint, recordsFolder } = layout;
  return {
    ...commonService,
    title: 'NFS',
    tcpPort: 2049,
    path: exported,
    mountPoint,
    parts: [addressPart(common.service), mountPart(mountPoint, common.device), nfsdPart],
    monitors: setup.nfs4Times && ((server) => [graceWatch(server)]),
    packages: ['nfs-kernel-server', 'nfs-common'],
    daemons: [mountDaemon],
    clients: nfsClients(clientMountPoint, recordsFolder, setup),
    readRecordsOnServers: replicaFileReader(
      layout,
      (path) => `${exported}${path.slice(clientMountPoint.length)}`,
    ),
  };
}

export function nfsClients(mountPoint: string, recordsFolder: string, setup: NfsClientSetup): Clients {
  const directory = `${mountPoint}/${recordsFolder}`;
  const wanted = describeMount(setup.version, setup.options);
  const mountProblems = (mounts: string): string[] => {
    const options = mountedOptions(mounts, mountPoint);
    if (options === undefined) return [`no NFS mount at ${mountPoint}`];
    const found = describeMount(/(?:^|,)vers=([\d.]+)/.exec(options)?.[1] ?? 'version unknown', options);
    return found === wanted ? [] : [found];
  };
  return {
    workload: { kind: 'nfs-append', directory, intervalMs: setup.intervalMs },
    phases: (server) => {
      const timeo = `timeo=${nfsTimeouts(setup.options).timeoSeconds * 10} of the mount, and TCP backoff`;
      const reconnect = phase('reconnect', {
        governedBy: setup.resetsTcp === true ? resetByServer : timeo,
        timer: setup.resetsTcp === true ? 'reset' : 'timeo',
      });
      return setup.nfs4Times === undefined ? [reconnect] : gracePhases(server, setup.nfs4Times, reconnect);
    },
    terms: (downtimeSeconds, { cause }) => nfsClientTerms(downtimeSeconds, setup, cause),
    expectedSeconds: (outageSeconds, { cause }) => expectedNfsSeconds(outageSeconds, setup, cause),
    monitors: clientKernelLog,
    health: async (lab, { thorough, signal }) => {
      if (!thorough) return [];
      // Check the mount, because the budgets are computed from its NFS version and options.
      const words = [`has mounted ${wanted}`, 'does not have the configured mount'] as const;
      const mounts = await onEachClient(lab, words, () => 'cat /proc/mounts', signal, mountProblems);
      return [...mounts, ...(await clientsReadEachOther(lab, filesIn(directory), signal))];
    },
    attach: setup.attach,
    read: (writers) =>
      `sync; echo 3 > /proc/sys/vm/drop_caches; ${printEncoded(writers.map(({ path }) => path))}`,
  };
}

/**
 * Returns the options of the NFS mount at `mountPoint` as /proc/mounts shows them, including the kernel's
 * defaults.
 */
export function mountedOptions(mounts: string, mountPoint: string): string | undefined {
  return mounts
    .split('\n')
    .map((line) => line.split(' '))
    .findLast(([, directory, type]) => directory === mountPoint && /^nfs4?$/.test(type ?? ''))?.[3];
}

function describeMount(version: string, options: string): string {
  const { timeoSeconds, retrans, soft } = nfsTimeouts(options);
  return `NFS ${version}, ${soft ? 'soft' : 'hard'}, timeo=${timeoSeconds * 10}, retrans=${retrans}`;
}

/**
 * Checks the lease and grace times. Also checks that nfsdcld's client list is replicated: without it,
 * reclaims are refused.
 */
export function allowsReclaim(
  mountPoint: string,
  { leaseSeconds, graceSeconds }: NfsTimes,
): (server: string) => Reading<Health> {
  const wanted = `lease ${leaseSeconds} s, grace ${graceSeconds} s`;
  return (server) => ({
    commands: {
      lease: 'cat /proc/fs/nfsd/nfsv4leasetime',
      grace: 'cat /proc/fs/nfsd/nfsv4gracetime',
      clients: `pidof nfsdcld >/dev/null && ls ${mountPoint}/nfs/nfsdcld/main.sqlite`,
    },
    read: (output) => {
      const times = `lease ${output('lease') || 'unknown'} s, grace ${output('grace') || 'unknown'} s`;
      const isListed = output('clients').startsWith('/');
      const found = `${times}, ${isListed ? output('clients') : 'no list of clients on the replicated device, or no nfsdcld'}`;
      const problem = isListed
        ? times !== wanted && `${server} has ${times} instead of ${wanted}`
        : `NFSv4 clients of ${server} would be unable to reclaim their locks after a takeover: ${found}`;
      const expected = `${server} lets NFSv4 clients reclaim: ${wanted}, client list replicated`;
      return [condition(expected, found, problem)];
    },
  });
}
