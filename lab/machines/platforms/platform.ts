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
  /** The platform to which its image adds packages. Its box is prepared from the box of that one. */
  addsTo?: Platform;
  /** A public Vagrant box of it. A platform with `cloudImage` uses it only if the user gives a version or an address. */
  box?: Box;
  /** The public box for VirtualBox, if it is another one. */
  virtualboxBox?: Box;
  /** Debian has a cloud image under this platform's name and suite, from which each host makes a box. */
  cloudImage?: boolean;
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

/** Its name has no slash, so Vagrant never looks for it in a registry. */
export function baseBox({ name, cloudImage }: Pick<Platform, 'name' | 'cloudImage'>): Box | undefined {
  return cloudImage === true ? { name: `lab-base-${name}` } : undefined;
}

export function publicBox({ box, virtualboxBox }: Platform, provider: string): Box | undefined {
  return provider === 'virtualbox' ? (virtualboxBox ?? box) : box;
}

/** The box for users who name none. */
export function defaultBox(platform: Platform, provider: string): Box | undefined {
  return baseBox(platform) ?? publicBox(platform, provider);
}
