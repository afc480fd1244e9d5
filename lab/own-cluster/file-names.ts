// What the path of a file says about its kind, and about whether the cluster uses it.
import type { Kind, Source } from './source.ts';
import { memoised } from '../util/memoised.ts';

const kindsByPath: readonly (readonly [RegExp, Kind])[] = [
  [/\/ha\.cf$/, 'ha.cf'],
  [/\/haresources$/, 'haresources'],
  [/\/corosync\.conf$/, 'corosync'],
  [/(?<!bin|\.d)\/sbd(?:\.txt)?$/, 'sbd'],
  [/\/keepalived\.conf$/, 'keepalived'],
  [/\/drbd\.conf$|\.res$|\/global_common\.conf$|\/drbd\.d\/.*\.conf$/, 'drbd'],
  [/\/(?:cib\.xml|pcs_cluster_cib|cibadmin_[-\w]*)$/, 'cib'],
  [/\/(?:cib\.txt|configure_show\.txt|crm_configure_show)$|\.crm$/, 'crmsh'],
  [/(?<!\/proc\/fs\/nfsd?)[/.]exports$/, 'exports'],
  [/(?<!\.d)\/nfs\.conf(?:\.d\/.*\.conf)?$/, 'nfs.conf'],
  [/\/sysconfig\/nfs$/, 'nfs-variables'],
  [/\/etc\/hosts$|^\/hosts$/, 'hosts'],
  [/\/lvm(?:local)?\.conf$/, 'lvm'],
  [/\/fstab$/, 'fstab'],
  [/\/etc\/hostname$/, 'hostname'],
  [/^\/lab\.yaml$/, 'lab.yaml'],
  [/\/(?:sysinfo\.txt|installed-rpms|installed-debs|packages\.txt|proc\/drbd|os-release)$/, 'versions'],
];

/**
 * Matches files that are never used as configuration: keys, notes, logs, backups, hidden files, and
 * heartbeat's own scripts.
 */
const neverConfiguration =
  /\/(?:authkeys?|debian\.cnf|readme[^/]*|shellfuncs|harc|messages|syslog|ha-log|ha-debug)$|\/rc\.d\/|\.(?:md|html|log|key|pem|deb|ts|raw|sig|bak|old|orig|example|dpkg-\w+|rpm\w*)$|~$|\/\.[^/]*$/;

/** Matches the folders of other programs, whose files are often named after a package, e.g. drbd.conf. */
const ofOtherProgram =
  /\/(?:modules-load|modprobe|depmod|sysctl|tmpfiles|sysusers|logrotate|rsyslog|cron|sudoers|limits|dracut\.conf|ld\.so\.conf|[^/]+\.service)\.d\/[^/]+$|\/etc\/(?:init|dbus-1\/system\.d)\/[^/]+$/;

/**
 * Returns the path that the patterns are matched against. A template such as ha.cf.j2 counts as the file that
 * it generates.
 */
export const pathToMatch = (file: string): string =>
  `/${file.toLowerCase().replace(/\.(?:j2|erb|tm?pl|template)$/, '')}`;

export const isNeverConfiguration = (file: string): boolean => neverConfiguration.test(pathToMatch(file));

export function kindByPath(file: string): Kind | undefined {
  const path = pathToMatch(file);
  if (neverConfiguration.test(path) || ofOtherProgram.test(path)) return undefined;
  return kindsByPath.find(([pattern]) => pattern.test(path))?.[1];
}

export const backupPath = /(?:^|\/)(?:backups?|bak|old|orig)(?:[^/]*\/|[_.-])/i;

export const hasNonstandardName = memoised(({ file, path = file }: Source) => kindByPath(path) === undefined);

/**
 * Sorts files by preference: originals before backups, then standard file names first, then shallower paths
 * first.
 */
export function bestFirst(among: readonly Source[]): Source[] {
  const rank = (each: Source): number =>
    2 * Number(backupPath.test(each.file)) + Number(hasNonstandardName(each));
  const depth = ({ file }: Source): number => file.split('/').length;
  return among.toSorted((a, b) => rank(a) - rank(b) || (a.kind === b.kind ? depth(a) - depth(b) : 0));
}
