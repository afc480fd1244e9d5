import type { Configuration } from '../../cluster.ts';
import {
  allMountsOf,
  exportsOf,
  isBelow,
  kindOf,
  movingWith,
  resourcesOf,
  serviceKinds,
} from '../../resources.ts';
import { sourcesOf, statementsOf, type Place } from '../../source.ts';
import { memoised } from '../../../util/memoised.ts';
import { finding, type AuditFinding } from '../finding.ts';
import { folderChainsOf, mountPointOf, type Chain } from './chain.ts';
import { keepsData, managesStorage, selfReplicating } from './keeps-data.ts';
import { serviceSettingsOf } from './service-settings.ts';

/** Reports a folder with data that is on no file system of the cluster. */
export function outsideMounts(
  configuration: Configuration,
  folder: string,
  at: Place,
): AuditFinding | undefined {
  const [mount] = allMountsOf(configuration);
  const hasResources = resourcesOf(configuration).some((each) => kindOf(each) !== 'fence');
  const isPartial = configuration.cib?.isPartial === true;
  // In these cases, the finding not-checked says what is unknown.
  if (!hasResources || isPartial || (!mount && selfReplicating(configuration).length > 0)) return undefined;
  const message = `${folder} is not on any file system that the cluster mounts.`;
  if (mount === undefined)
    return finding('not-replicated', 'warning', at, {
      message,
      consequence: 'Unless all servers mount shared storage there, its data does not fail over.',
      remedy: 'Let the cluster mount a replicated or shared disk there.',
    });
  const remedy = `Move it below ${mountPointOf(mount)}, while its service is stopped.`;
  if (!strandedFoldersOf(configuration).has(folder) || mayLeadElsewhere(configuration, folder))
    return finding('not-replicated', 'warning', at, {
      message,
      consequence: 'Unless it is a symlink into one, its data does not fail over.',
      remedy,
    });
  return finding('not-replicated', 'serious', at, {
    message,
    consequence: "Its data stays on the server's own disk, so after a failover the writes are lost.",
    remedy: `${remedy} If it is a symlink to there, name the target instead.`,
  });
}

/**
 * Returns the folders that should plainly be on the cluster's disk: the exports or shares if none of them is, the
 * folders of a database that moves with a mount, and the data folder of the only service. Beside data that does fail over, a folder may be local on purpose.
 */
const strandedFoldersOf = memoised((configuration: Configuration): ReadonlySet<string> => {
  const exported = new Set(exportsOf(configuration).map(({ directory }) => directory));
  const chains = folderChainsOf(configuration);
  const ofExports = chains.filter(({ links: [top = ''] }) => exported.has(top));
  const services = resourcesOf(configuration).filter(
    (each) => serviceKinds.includes(kindOf(each)) || keepsData(each) === 'unknown',
  );
  const ifAllOutside = (some: readonly Chain[]): string[] => {
    const folders = some.flatMap(({ end }) => (end.kind === 'outside-mounts' ? end.folder : []));
    return folders.length === some.length ? folders : [];
  };
  const ofSettings = serviceSettingsOf(configuration).flatMap(({ resource, format, folders }) => {
    const own = chains.filter(({ links: [top] }) => folders.some(({ value }) => value === top));
    if (format.service === 'samba') return ifAllOutside(own);
    const hasMount = movingWith(configuration, resource).some(
      (each) => kindOf(each) === 'filesystem' || managesStorage(each),
    );
    return hasMount ? own.flatMap((each) => ifAllOutside([each])) : [];
  });
  return new Set([
    ...ifAllOutside(ofExports),
    ...ofSettings,
    ...(services.length === 1 ? ifAllOutside(chains) : []),
  ]);
});

/** Returns true if the files have a link or a mount, outside of the cluster, that may cover a folder. */
function mayLeadElsewhere(configuration: Configuration, folder: string): boolean {
  const hasUnreadScript = resourcesOf(configuration).some(({ ownScript }) => ownScript?.unchecked[0]);
  return hasUnreadScript || linkedFoldersOf(configuration).some((path) => isBelow(folder, path));
}

const mountOfOtherPlace = /\b(?:r?bind|_netdev|nfs4?|cifs|ceph|glusterfs|gfs2|ocfs2)\b/;
const linkOrMount = /\b(?:ln|mount) /;

/** Returns the paths that scripts link or mount, and those at which fstab mounts other than a local disk. */
const linkedFoldersOf = memoised((configuration: Configuration): string[] =>
  sourcesOf(configuration, 'fstab', 'verbatim', 'pcs')
    .flatMap((source) => {
      const pattern = source.kind === 'fstab' ? mountOfOtherPlace : linkOrMount;
      return statementsOf(source).filter(({ text }) => pattern.test(text));
    })
    .flatMap(({ text }) => text.match(/(?<![^\s"'])\/[^\s"';&|]+/g) ?? []),
);
