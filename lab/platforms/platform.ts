import type { Box } from './box.ts';

/** A guest operating system, as data. */
export interface Platform {
  name: string;
  title: string;
  /** How services are managed; decides the commands of faults and plans. */
  init: 'systemd' | 'sysv';
  /** Stops the kernel at once, without stopping services; `halt -f` in the articles. */
  haltNowCommand: string;
  /** Kernel and user land of the embedded provider's image; absent where only a user's own box can serve. */
  image?: {
    distribution: 'debian';
    suite: string;
    packages: readonly string[];
    /** Modules the initial ram disk needs to find its root. */
    initrdModules: readonly string[];
    /** Further units that must not start at boot. */
    disabledUnits?: readonly string[];
    own?: OwnPackages;
  };
  /** A public Vagrant box of it; absent where only a user's own box can serve. */
  box?: Box;
  /** The public box for VirtualBox, if it is another one. */
  virtualboxBox?: Box;
  /** Devices that its kernel has drivers for; absent means virtio. */
  nicModel?: 'virtio' | 'e1000';
  diskBus?: 'virtio' | 'ide';
  /** Old servers speak old algorithms only; absent means the library's defaults. */
  ssh?: { kex?: readonly string[]; serverHostKey?: readonly string[]; cipher?: readonly string[] };
}

/** A user's packages. They are installed last, and replace those of Debian. */
export interface OwnPackages {
  debs: readonly { file: string; sha256: string }[];
  /** `source` is a line of sources.list without `deb`; `key` signs it, in ASCII armour. */
  apt?: { source: string; key: string; packages: readonly string[] };
}

export function publicBox(
  { box, virtualboxBox }: Pick<Platform, 'box' | 'virtualboxBox'>,
  provider: string,
): Box | undefined {
  return provider === 'virtualbox' ? (virtualboxBox ?? box) : box;
}
