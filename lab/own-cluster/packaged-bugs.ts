import { basename } from 'node:path/posix';
import type { Configuration } from './cluster.ts';
import type { Resource } from './model/resource.ts';
import { managerOf, resourcesOf } from './resources.ts';
import { sourcesOf, valueOf, type Place } from './source.ts';
import { isOlderThan, versionOf } from './versions.ts';

/** A bug in a package of Debian, which a twin corrects unless the user's servers run that release. */
export interface PackagedBug {
  releases: readonly number[];
  /** Set if other systems can have the bug too. */
  versions?: {
    /** Continues "If your servers run". */
    text: string;
    /** Returns undefined if the files do not show these versions. */
    areInstalled: (configuration: Configuration) => boolean | undefined;
  };
  /** The part that has the bug, e.g. `portblock`. */
  part: string;
  /** Continues a sentence that begins with the part. */
  flaw: string;
  consequence: string;
  remedy: string;
  /** Returns another remedy, if the usual one would harm this cluster. */
  remedyFor?: (configuration: Configuration) => string | undefined;
  /** True if no client is ever served. */
  isFatal: boolean;
  /** Returns the line that makes the cluster meet the bug, if any. */
  placeIn: (configuration: Configuration) => Place | undefined;
}

/** Returns the resources that run an agent as it is packaged. */
export function packaged(configuration: Configuration, type: string): Resource[] {
  const hasOwnCopy = configuration.sources.some(({ file }) => basename(file) === type);
  return resourcesOf(configuration).filter(
    (each) => !hasOwnCopy && each.type === type && /^(?:ocf:)?heartbeat:/.test(each.agent),
  );
}

const nfsWithSharedState = (configuration: Configuration): Resource | undefined =>
  packaged(configuration, 'nfsserver').find(({ params }) => valueOf(params, 'nfs_shared_infodir'));

/** Returns true if a resource would fail once the init script of NFS is no longer executable. */
export function usesNfsInitScript(configuration: Configuration): boolean {
  return resourcesOf(configuration).some(
    ({ agent, params }) =>
      valueOf(params, 'nfs_init_script') !== undefined || /^(?:lsb|service):nfs-kernel-server$/.test(agent),
  );
}

export const usePortblockCopy =
  "Use ocf:lab:portblock, the corrected copy that docs/guides/portblock.md describes; 'lab plan pacemaker-nfs' prints the command that installs it.";

function handlerMisreadsPacemaker(configuration: Configuration): boolean | undefined {
  const hasUtils = versionOf(configuration, 'drbd-utils') !== undefined;
  if (hasUtils && !isOlderThan(configuration, 'drbd-utils', '9.28')) return false;
  if (isOlderThan(configuration, 'Pacemaker', '2.1.7')) return false;
  return hasUtils && versionOf(configuration, 'Pacemaker') !== undefined ? true : undefined;
}

const cannotMove = 'A planned move can fail, because the disk cannot be unmounted.';

export const packagedBugs = {
  portblock: {
    releases: [12],
    part: 'portblock',
    flaw: 'does not find its own iptables rule',
    consequence: 'The port stays closed, and no client can connect.',
    remedy: `${usePortblockCopy} With heartbeat, that page has a correction of the packaged agent.`,
    isFatal: true,
    placeIn: (configuration) => packaged(configuration, 'portblock')[0]?.at,
  },
  portal: {
    releases: [12, 13],
    part: 'iSCSITarget',
    flaw: 'does not create the default portal of LIO',
    consequence: 'The target does not listen, and no client can log in.',
    remedy: 'Set portals to the service address and its port.',
    isFatal: true,
    placeIn: (configuration) =>
      packaged(configuration, 'iSCSITarget').find(
        ({ params }) =>
          (valueOf(params, 'implementation') ?? 'lio-t') === 'lio-t' &&
          (valueOf(params, 'portals') ?? '0.0.0.0:3260') === '0.0.0.0:3260',
      )?.at,
  },
  initiators: {
    releases: [12, 13],
    part: 'iSCSITarget',
    flaw: 'lets tgt admit no initiator unless allowed_initiators is set',
    consequence: 'No client can log in.',
    remedy: 'Set allowed_initiators.',
    isFatal: true,
    placeIn: (configuration) =>
      packaged(configuration, 'iSCSITarget').find(
        ({ params }) =>
          valueOf(params, 'implementation') === 'tgt' && valueOf(params, 'allowed_initiators') === undefined,
      )?.at,
  },
  nfsAgent: {
    releases: [12, 13],
    part: 'nfsserver',
    flaw: 'prefers an init script that does not stop nfsdcld',
    consequence: cannotMove,
    remedy:
      "Every plan of 'lab tune' corrects this, and asks the cluster first. A mistake gets the active server fenced. " +
      "By hand, do it only if 'cibadmin --query' shows neither nfs_init_script nor nfs-kernel-server. " +
      "In maintenance mode, run 'chmod 644 /etc/init.d/nfs-kernel-server' on every server. " +
      "On the active one, end rpc.statd, and run 'systemctl start --job-mode=ignore-dependencies rpc-statd'. " +
      "Leave that mode only if 'crm_resource --force-check --resource <name>' succeeds there; otherwise first restore the mode 755.",
    remedyFor: (configuration) =>
      usesNfsInitScript(configuration)
        ? 'A resource names an init script of NFS, so the script must stay executable, or the active server is fenced. ' +
          "Remove nfs_init_script, or that resource, first. That restarts NFS, after which nfsdcld can flood the log until it is stopped; lab has not tried it. 'lab tune' can then correct the agent."
        : undefined,
    isFatal: false,
    placeIn: (configuration) => nfsWithSharedState(configuration)?.at,
  },
  fsidd: {
    releases: [13],
    part: 'fsidd.service',
    flaw: 'keeps a file in /var/lib/nfs open',
    consequence: cannotMove,
    remedy: 'Disable fsidd.service, unless you export NFS mounts again.',
    isFatal: false,
    placeIn: (configuration) => {
      const isLinked = sourcesOf(configuration, 'nfs-state').length > 0;
      return (isLinked ? resourcesOf(configuration, 'nfs')[0] : nfsWithSharedState(configuration))?.at;
    },
  },
  nfsScript: {
    releases: [12, 13],
    part: '/etc/init.d/nfs-kernel-server',
    flaw: 'does not stop statd and nfsdcld',
    consequence:
      'After a planned move, nfsdcld can flood the log and make clients hang, or keep the disk from being unmounted.',
    remedy: 'Put a script of that name into /etc/ha.d/resource.d that stops all units of NFS.',
    isFatal: false,
    placeIn: (configuration) => packaged(configuration, 'nfs-kernel-server')[0]?.at,
  },
  fencePeer: {
    releases: [13],
    versions: {
      text: 'Pacemaker 2.1.7 or newer with drbd-utils before 9.28, as Debian 13 does',
      areInstalled: handlerMisreadsPacemaker,
    },
    part: 'crm-fence-peer.sh',
    flaw: 'does not recognise that Pacemaker has fenced a server',
    consequence: 'Writes or the takeover wait for another 90 s.',
    remedy: 'Use drbd-utils 9.28 or newer. Before that, crm-fence-peer.9.sh has the same flaw.',
    isFatal: false,
    placeIn: ({ cib, drbd }) =>
      cib && drbd?.lines.find(({ text }) => /crm-fence-peer(?:\.9)?\.sh/.test(text))?.at,
  },
  heartbeatUnit: {
    releases: [12, 13],
    part: 'heartbeat.service',
    flaw: 'stops heartbeat when it restarts itself',
    consequence: 'After a partition, no server is active.',
    remedy: 'Add RemainAfterExit=yes to the unit, in a drop-in.',
    isFatal: false,
    placeIn: (configuration) =>
      managerOf(configuration) === 'heartbeat' ? configuration.haresources?.[0]?.at : undefined,
  },
} satisfies Record<string, PackagedBug>;

export type BugName = keyof typeof packagedBugs;

/** The release of Debian that has each version of resource-agents. */
const releaseByAgents: Record<string, number> = { '4.12.0': 12, '4.16.0': 13 };

/**
 * Returns the release of Debian on the user's servers; `other` for a system without Debian's packages, and
 * undefined if the files do not show it, or show a system that is derived from Debian.
 */
export function debianReleaseOf(configuration: Configuration): number | 'other' | undefined {
  const system = versionOf(configuration, 'system');
  const [, release] = /^Debian\D*(\d+)/.exec(system ?? '') ?? [];
  if (release !== undefined) return Number(release);
  if (system !== undefined) return /debian|ubuntu/i.test(system) ? undefined : 'other';
  const lists = sourcesOf(configuration, 'versions').map(({ text }) => text);
  if (lists.some((text) => /\.(?:el|fc)\d/.test(text))) return 'other';
  const isFromDpkg = lists.some((text) => /^ii +resource-agents\S* +(?!\S*ubuntu)/m.test(text));
  return isFromDpkg ? releaseByAgents[versionOf(configuration, 'resource-agents') ?? ''] : undefined;
}

/** Returns whether the user's servers have a bug; undefined if the files do not show it. */
export function hasBug(
  configuration: Configuration,
  { releases, versions }: PackagedBug,
): boolean | undefined {
  const release = debianReleaseOf(configuration);
  const byVersions = versions?.areInstalled(configuration);
  if (byVersions !== undefined || (versions !== undefined && release === 'other')) return byVersions;
  return release === undefined ? undefined : release !== 'other' && releases.includes(release);
}

/** Like `hasBug`, but without evidence it assumes the release that the twin would run. */
export function mayHaveBug(configuration: Configuration, bug: PackagedBug): boolean {
  const likelyRelease = parseInt(versionOf(configuration, 'Pacemaker') ?? '') >= 3 ? 13 : 12;
  return hasBug(configuration, bug) ?? bug.releases.includes(likelyRelease);
}
