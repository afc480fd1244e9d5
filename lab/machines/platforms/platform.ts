import type { Box } from './box.ts';

/** A guest operating system, as data. */
export interface Platform {
  name: string;
  title: string;
  /** How services are managed; decides the commands of faults and plans. */
  init: 'systemd' | 'sysv';
  /** Stops the kernel at once, without stopping services; the original HA articles use `halt -f`. */
  haltNowCommand: string;
  /**
   * The definition of the system image for the provider `qemu`. Absent if the system only runs from a Vagrant
   * box.
   */
  image?: {
    distribution: 'debian';
    suite: string;
    packages: readonly string[];
    /** Modules the initial ram disk needs to find its root. */
    initrdModules: readonly string[];
    /** Additional units that must not start at boot. */
    disabledUnits?: readonly string[];
    own?: OwnPackages;
  };
  /**
   * Set if this platform is another one with extra packages. The other's box is copied, and the packages are
   * installed in the copy.
   */
  parent?: Platform;
  /**
   * A public Vagrant box with this system. If `cloudImage` is set, lab builds its own box by default instead.
   */
  box?: Box;
  /** The public box for VirtualBox, if it differs from `box`. */
  virtualboxBox?: Box;
  /** True if Debian publishes a cloud image of this release. Any host can then make a box from that image. */
  cloudImage?: boolean;
  /** Devices that its kernel has drivers for; absent means virtio. */
  nicModel?: 'virtio' | 'e1000';
  diskBus?: 'virtio' | 'ide';
  /**
   * The algorithms for an old SSH server that supports no current ones; absent means the library's defaults.
   */
  ssh?: { kex?: readonly string[]; serverHostKey?: readonly string[]; cipher?: readonly string[] };
}

/** A user's packages. They are installed last, and replace those of Debian. */
export interface OwnPackages {
  debs: readonly { file: string; sha256: string }[];
  /**
   * `source` is a line of sources.list without `deb`; `key` is the repository's ASCII-armoured signing key.
   */
  apt?: { source: string; key: string; packages: readonly string[] };
}

/**
 * Returns the box that is made from Debian's cloud image, if any. Its name has no slash, so Vagrant never
 * looks for it in a registry.
 */
export function baseBox({ name, cloudImage }: Pick<Platform, 'name' | 'cloudImage'>): Box | undefined {
  return cloudImage === true ? { name: `lab-base-${name}` } : undefined;
}

export function publicBox({ box, virtualboxBox }: Platform, provider: string): Box | undefined {
  return provider === 'virtualbox' ? (virtualboxBox ?? box) : box;
}

export function defaultBox(platform: Platform, provider: string): Box | undefined {
  return baseBox(platform) ?? publicBox(platform, provider);
}
