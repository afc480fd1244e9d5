import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { Candidate } from './candidates.ts';
import type { Capacity, KvmDevice } from './capacity.ts';
import type { FoundRequirement, HostKind } from './programs.ts';

/** The facts about this host that `lab doctor` collects. diagnose.ts evaluates them. */
export interface Findings {
  host: HostKind;
  nodeVersion: string;
  requirements: FoundRequirement[];
  capacity: Capacity;
  folders: { cache: string; labs: string };
  /** Where VirtualBox keeps the disks of machines; undefined if VirtualBox is not usable. */
  machineFolder?: { path: string; freeMib: number } | 'unknown' | undefined;
  neededMemoryMib: number;
  imageIsBuilt: boolean;
  /** Whether this user may create the namespaces in which the system image is built, and if not, why. */
  namespaces: 'allowed' | 'not tested' | { why: string; remedy: string };
  /**
   * Why this user may not create the namespaces in which the audit and twins read configuration files;
   * undefined if they may.
   */
  sandboxRefusal?: { why: string; remedy: string } | undefined;
  kvm: KvmDevice;
  /** The accelerator with which a test kernel booted, or why no test was possible. */
  accelerator:
    | { name: 'kvm' | 'tcg'; threads: 'multi' | 'single'; why: string }
    | { name: null; why: string };
  /** Why virtual time is not possible; undefined if it is. */
  virtualTimeRefusal: string | undefined;
  /** True if virtual time works, but cannot delay disk flushes. */
  hasInstantFlushes?: boolean;
  /** Providers that use Vagrant, the preferred one first. */
  candidates: Candidate[];
}

/** Returns the kernel of a complete system image. An image is complete if it has an image.json. */
export function kernelOfCachedImage(cache: string): string | undefined {
  const images = join(cache, 'images');
  if (!existsSync(images)) return undefined;
  return readdirSync(images)
    .filter((name) => existsSync(join(images, name, 'image.json')))
    .map((name) => join(images, name, 'vmlinuz'))
    .find((kernel) => existsSync(kernel));
}
