import type { Settings } from '../../stack.ts';
import type { FileAppend } from '../../probe.ts';
import { failoverOptionsOf } from '../../results/clients/mount-options.ts';
import { withoutSecrets } from '../../util/text/secrets.ts';

/** A line of /proc/self/mountinfo (proc(5)). */
export interface Mount {
  point: string;
  /** The mount point as /proc shows it, with octal escapes. */
  escapedPoint: string;
  type: string;
  source: string;
  /** The options of the file system, e.g. `vers=4.2`. */
  options: string[];
}

const networkTypes =
  /^(?:nfs4?|cifs|smb3|ceph|gfs2|ocfs2|lustre|gpfs|beegfs|afs|9p|virtiofs|fuse\.(?:ceph.*|glusterfs|sshfs|juicefs|mfs))$/;

const unescaped = (text: string): string =>
  text.replaceAll(/\\([0-7]{3})/g, (_, octal: string) => String.fromCharCode(Number.parseInt(octal, 8)));

export function parseMount(line: string): Mount | undefined {
  const [, escapedPoint, type, source, options] =
    /^(?:\S+ ){4}(\S+) .*? - (\S+) (\S*) (\S*)$/.exec(line) ?? [];
  if (escapedPoint === undefined || type === undefined) return undefined;
  const point = unescaped(escapedPoint);
  return {
    point,
    escapedPoint,
    type,
    source: withoutSecrets(unescaped(source ?? '')),
    options: options?.split(',') ?? [],
  };
}

/** Returns the mount that has a path. A later mount hides an earlier one at the same place. */
export function mountOf(path: string, mounts: readonly Mount[]): Mount | undefined {
  const above = mounts.filter(({ point }) => point === '/' || `${path}/`.startsWith(`${point}/`));
  const longest = Math.max(...above.map(({ point }) => point.length));
  return above.findLast(({ point }) => point.length === longest);
}

export const isNfs = ({ type }: Mount): boolean => type === 'nfs' || type === 'nfs4';

export const isOnNetwork = ({ type }: Mount): boolean => networkTypes.test(type);

export function optionOf({ options }: Mount, name: string): string | undefined {
  return options.find((option) => option.startsWith(`${name}=`))?.slice(name.length + 1);
}

/** Returns the IPv4 address of an NFS or SMB server. */
export function serverAddressOf(mount: Mount): string | undefined {
  return /^\d+(?:\.\d+){3}$/.exec(optionOf(mount, 'addr') ?? '')?.[0];
}

export function workloadOn(mount: Mount): FileAppend['kind'] {
  if (isNfs(mount)) return 'nfs-append';
  return mount.type === 'cifs' || mount.type === 'smb3' ? 'smb-append' : 'block-append';
}

export function softOptionOf({ options }: Mount): string | undefined {
  return options.find((option) => option === 'soft' || option === 'softerr');
}

/** Returns the version and the options of an NFS mount, under the names of a lab's settings. */
export function settingsOfMount(mount: Mount): Settings {
  if (!isNfs(mount)) return {};
  const version = optionOf(mount, 'vers');
  return {
    'nfs.mountOptions': failoverOptionsOf(mount.options),
    ...(version !== undefined && { 'nfs.version': version }),
  };
}
