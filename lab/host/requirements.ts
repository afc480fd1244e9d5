import { oldestQemu, redHatQemu } from '../providers/qemu/versions.ts';

/** Something this host must have for a job of lab, and where it comes from. */
export interface Requirement {
  /** A program that is looked for in PATH, or a file. */
  kind: 'program' | 'file';
  /** Name of the program, or path of the file. */
  name: string;
  /** The path of a program on systems that have it under another name. */
  elsewhere?: string;
  why: string;
  /** Oldest version that will do, and how to ask for it. */
  version?: { least: string; argument: string };
  /** Who needs it: everyone, or only who is not root. */
  who: 'everyone' | 'not root';
  packages: { debian: string; fedora: string | null; homebrew: string | null };
}

/** What the embedded provider needs. Package names are those of Debian 12 and Ubuntu 24.04, Fedora and Homebrew. */
export const requirements: readonly Requirement[] = [
  {
    kind: 'program',
    name: 'qemu-system-x86_64',
    elsewhere: redHatQemu,
    why: 'runs the virtual machines',
    version: { least: oldestQemu, argument: '--version' },
    who: 'everyone',
    packages: { debian: 'qemu-system-x86', fedora: 'qemu-kvm-core', homebrew: 'qemu' },
  },
  {
    kind: 'program',
    name: 'qemu-img',
    why: 'creates the disks of the virtual machines',
    version: { least: oldestQemu, argument: '--version' },
    who: 'everyone',
    packages: { debian: 'qemu-utils', fedora: 'qemu-img', homebrew: 'qemu' },
  },
  {
    kind: 'program',
    name: 'mmdebstrap',
    why: 'builds the system image from Debian packages',
    who: 'everyone',
    packages: { debian: 'mmdebstrap', fedora: 'mmdebstrap', homebrew: null },
  },
  {
    kind: 'program',
    name: 'mke2fs',
    why: 'creates the file system of the system image',
    version: { least: '1.43', argument: '-V' },
    who: 'everyone',
    packages: { debian: 'e2fsprogs', fedora: 'e2fsprogs', homebrew: 'e2fsprogs' },
  },
  {
    kind: 'program',
    name: 'unshare',
    why: 'isolates the build of the system image',
    version: { least: '2.38', argument: '--version' },
    who: 'everyone',
    packages: { debian: 'util-linux', fedora: 'util-linux', homebrew: null },
  },
  {
    kind: 'program',
    name: 'setpriv',
    why: 'ends programs when lab is killed',
    who: 'everyone',
    packages: { debian: 'util-linux', fedora: 'util-linux', homebrew: null },
  },
  {
    kind: 'program',
    name: 'mount',
    why: 'builds the system image',
    who: 'everyone',
    packages: { debian: 'mount', fedora: 'util-linux-core', homebrew: null },
  },
  {
    kind: 'program',
    name: 'ps',
    why: 'checks whether a virtual machine is running',
    who: 'everyone',
    packages: { debian: 'procps', fedora: 'procps-ng', homebrew: null },
  },
  {
    kind: 'file',
    name: '/usr/share/keyrings/debian-archive-keyring.gpg',
    why: 'verifies the Debian packages of the system image',
    who: 'everyone',
    packages: { debian: 'debian-archive-keyring', fedora: 'debian-keyring', homebrew: null },
  },
  {
    kind: 'program',
    name: 'newuidmap',
    why: 'builds the system image without root',
    who: 'not root',
    packages: { debian: 'uidmap', fedora: 'shadow-utils', homebrew: null },
  },
];

/** What a checkout needs to build the plugin for virtual time. */
export const compilerRequirements: readonly Requirement[] = [
  {
    kind: 'program',
    name: 'gcc',
    why: 'builds the plugin for virtual time',
    who: 'everyone',
    packages: { debian: 'gcc', fedora: 'gcc', homebrew: null },
  },
  {
    kind: 'file',
    name: '/usr/include/pthread.h',
    why: 'belongs to the C library, with which the plugin for virtual time is built',
    who: 'everyone',
    packages: { debian: 'libc6-dev', fedora: 'glibc-devel', homebrew: null },
  },
];

/** What packing a Vagrant box needs: all that builds an image, and what makes a bootable disk and an archive of it. */
export const boxRequirements: readonly Requirement[] = [
  ...requirements.filter((each) => each.name !== 'qemu-system-x86_64'),
  {
    kind: 'program',
    name: 'debugfs',
    why: "changes the files of a box's disk without mounting it",
    who: 'everyone',
    packages: { debian: 'e2fsprogs', fedora: 'e2fsprogs', homebrew: 'e2fsprogs' },
  },
  {
    kind: 'program',
    name: 'e2fsck',
    why: "verifies the file system of a box's disk",
    who: 'everyone',
    packages: { debian: 'e2fsprogs', fedora: 'e2fsprogs', homebrew: 'e2fsprogs' },
  },
  {
    kind: 'program',
    name: 'dd',
    why: "copies the file system to a box's disk",
    who: 'everyone',
    packages: { debian: 'coreutils', fedora: 'coreutils', homebrew: 'coreutils' },
  },
  {
    kind: 'program',
    name: 'tar',
    why: 'packs a box',
    who: 'everyone',
    packages: { debian: 'tar', fedora: 'tar', homebrew: 'gnu-tar' },
  },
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

/** The command that a person types to get what is missing. */
export function mendCommand(
  missing: readonly Requirement[],
  manager: PackageManager,
  options: { root: boolean },
): string {
  const sudo = options.root ? '' : 'sudo ';
  if (manager === 'apt')
    return `${sudo}apt-get install -y --no-install-recommends ${debianPackages(missing).join(' ')}`;
  if (manager === 'dnf') return `${sudo}dnf install ${namesOf(missing, 'fedora').join(' ')}`;
  if (manager === 'homebrew') {
    const unavailable = missing.filter((each) => each.packages.homebrew === null).map((each) => each.name);
    const note =
      unavailable.length === 0 ? '' : ` (Homebrew has no ${unavailable.join(', ')}; use a Linux host)`;
    return `brew install ${namesOf(missing, 'homebrew').join(' ')}${note}`;
  }
  return `install these packages, or what your system calls them: ${debianPackages(missing).join(', ')}`;
}

export function debianPackages(missing: readonly Requirement[]): string[] {
  return namesOf(missing, 'debian');
}

function namesOf(missing: readonly Requirement[], system: keyof Requirement['packages']): string[] {
  return [...new Set(missing.flatMap((each) => each.packages[system] ?? []))];
}
