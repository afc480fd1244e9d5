import { oldestQemu, redHatQemu } from './qemu-versions.ts';

/** A program or file that lab needs on this host, and the packages that provide it. */
export interface Requirement {
  kind: 'program' | 'file';
  /** The name of a program in PATH, or the path of a file. */
  name: string;
  /** The path of a program on systems that have it under another name. */
  elsewhere?: string;
  /**
   * What it is needed for, as the rest of a sentence that begins with "it", e.g. `runs the virtual machines`.
   */
  why: string;
  /** The oldest supported version, and the argument that makes the program print its version. */
  version?: { least: string; argument: string };
  who: 'everyone' | 'not root';
  /** The name of its package on each system; null if that system has none. */
  packages: { debian: string; fedora: string | null; homebrew: string | null };
}

/**
 * @param name the name of a program, or the path of a file
 * @param packages the package names in Debian 12 and Ubuntu 24.04, in Fedora, and in Homebrew
 */
function needed(
  name: string,
  why: string,
  [debian, fedora, homebrew]: readonly [string, string, string?],
  more: Partial<Requirement> = {},
): Requirement {
  const kind = name.startsWith('/') ? 'file' : 'program';
  const packages = { debian, fedora, homebrew: homebrew ?? null };
  return { kind, name, why, who: 'everyone', packages, ...more };
}

const qemuVersion = { least: oldestQemu, argument: '--version' };
const e2fsprogs = ['e2fsprogs', 'e2fsprogs', 'e2fsprogs'] as const;

/** What the provider `qemu` needs. */
export const requirements: readonly Requirement[] = [
  needed('qemu-system-x86_64', 'runs the virtual machines', ['qemu-system-x86', 'qemu-kvm-core', 'qemu'], {
    elsewhere: redHatQemu,
    version: qemuVersion,
  }),
  needed('qemu-img', 'creates the disks of the virtual machines', ['qemu-utils', 'qemu-img', 'qemu'], {
    version: qemuVersion,
  }),
  needed('mmdebstrap', 'builds the system image from Debian packages', ['mmdebstrap', 'mmdebstrap']),
  needed('mke2fs', 'creates the file system of the system image', e2fsprogs, {
    version: { least: '1.43', argument: '-V' },
  }),
  needed('unshare', 'isolates the build of the system image', ['util-linux', 'util-linux'], {
    version: { least: '2.38', argument: '--version' },
  }),
  needed('setpriv', 'stops child processes if lab is killed', ['util-linux', 'util-linux']),
  needed('mount', 'builds the system image', ['mount', 'util-linux-core']),
  needed('ps', 'checks whether a virtual machine is running', ['procps', 'procps-ng']),
  needed(
    '/usr/share/keyrings/debian-archive-keyring.gpg',
    'verifies the Debian packages of the system image',
    ['debian-archive-keyring', 'debian-keyring'],
  ),
  needed('newuidmap', 'builds the system image without root', ['uidmap', 'shadow-utils'], {
    who: 'not root',
  }),
];

/** What a Git checkout of lab needs to build the plugin for virtual time. */
export const compilerRequirements: readonly Requirement[] = [
  needed('gcc', 'builds the plugin for virtual time', ['gcc', 'gcc']),
  needed('/usr/include/pthread.h', 'is needed to build the plugin for virtual time', [
    'libc6-dev',
    'glibc-devel',
  ]),
];

/**
 * What packing a Vagrant box needs: the tools that build an image, and those that turn it into a bootable
 * disk and an archive.
 */
export const boxRequirements: readonly Requirement[] = [
  ...requirements.filter((each) => each.name !== 'qemu-system-x86_64'),
  needed('debugfs', "changes the files of a box's disk without mounting it", e2fsprogs),
  needed('e2fsck', "verifies the file system of a box's disk", e2fsprogs),
  needed('dd', "copies the file system to a box's disk", ['coreutils', 'coreutils', 'coreutils']),
  needed('tar', 'packs a box', ['tar', 'tar', 'gnu-tar']),
];

export type PackageManager = 'apt' | 'dnf' | 'homebrew' | 'unknown';

/** @param osRelease text of /etc/os-release (os-release(5)); empty where there is none */
export function packageManagerOf(osRelease: string, platform: NodeJS.Platform): PackageManager {
  if (platform === 'darwin') return 'homebrew';
  const ids = [...osRelease.matchAll(/^(?:ID|ID_LIKE)=(.*)$/gm)].flatMap((match) =>
    (match[1] ?? '').replaceAll(/["']/g, '').split(' '),
  );
  if (ids.some((id) => id === 'debian' || id === 'ubuntu')) return 'apt';
  return ids.some((id) => id === 'fedora' || id === 'rhel') ? 'dnf' : 'unknown';
}

export function installRequirementsCommand(
  missing: readonly Requirement[],
  manager: PackageManager,
  options: { root: boolean },
): string {
  const sudo = options.root ? '' : 'sudo ';
  if (manager === 'apt')
    return `${sudo}apt-get install -y --no-install-recommends ${packagesOf(missing, 'debian').join(' ')}`;
  if (manager === 'dnf') return `${sudo}dnf install ${packagesOf(missing, 'fedora').join(' ')}`;
  if (manager === 'homebrew') {
    const unavailable = missing.filter((each) => each.packages.homebrew === null).map((each) => each.name);
    const note =
      unavailable.length === 0 ? '' : ` (Homebrew has no ${unavailable.join(', ')}; use a Linux host)`;
    return `brew install ${packagesOf(missing, 'homebrew').join(' ')}${note}`;
  }
  return `install these packages, or their equivalents on your system: ${packagesOf(missing, 'debian').join(', ')}`;
}

export function packagesOf(missing: readonly Requirement[], system: keyof Requirement['packages']): string[] {
  return [...new Set(missing.flatMap((each) => each.packages[system] ?? []))];
}
