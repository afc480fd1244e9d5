import { existsSync, statfsSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { availableParallelism, cpus, freemem } from 'node:os';
import { dirname } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { Warning } from './candidates.ts';
import { limitsOf } from './limits.ts';
import { readOrEmpty } from '../../util/files/files.ts';

/**
 * Building the system image needs a 0.9 GB file tree and a disk image of about the same size at the same
 * time.
 */
export const imageSpaceMib = 3072;
/** Space for the disk overlays and one snapshot of four machines. */
export const labSpaceMib = 1536;

export interface Capacity {
  /** Memory that is available without swapping. */
  memoryMib: number;
  cores: number;
  /** Disk space available to this user in the image cache and in the folder of the labs. */
  cacheMib: number;
  labsMib: number;
}

export function capacityOf(folders: { cache: string; labs: string }): Capacity {
  return {
    memoryMib: availableMemoryMib(),
    cores: usableCores(),
    cacheMib: freeSpaceMib(folders.cache),
    labsMib: freeSpaceMib(folders.labs),
  };
}

function usableCores(): number {
  return Math.min(availableParallelism(), Math.max(1, Math.round(limitsOf().cores)));
}

const sampleMs = 250;

/** Returns how many of the cores available to this process are idle. Samples the CPU load for 250 ms. */
export async function freeCores(): Promise<number> {
  const idleMs = (): number => cpus().reduce((sum, { times }) => sum + times.idle + times.nice, 0);
  const beforeMs = idleMs();
  const beganMs = performance.now();
  await pause(sampleMs);
  // Some sandboxes always report an idle time of 0. Assume that all cores are free there.
  const idle = beforeMs === 0 ? Infinity : (idleMs() - beforeMs) / (performance.now() - beganMs);
  return Math.min(usableCores(), Math.round(idle));
}

/** The memory that QEMU itself uses per machine, in addition to the guest's memory. */
const overheadMib = 64;

/**
 * Returns the peak memory use of the machines. A guest eventually fills all of its memory with its page
 * cache.
 * @param nodesMib the memory size of each node
 */
export function neededMemoryMib(nodesMib: readonly number[]): number {
  return nodesMib.reduce((sum, mib) => sum + mib + overheadMib, 0);
}

/** Returns a warning for each shortage of memory or disk space, with the needed and the free amount. */
export function shortages(
  capacity: Capacity,
  needed: { memoryMib: number; imageIsBuilt: boolean },
  folders: { cache: string; labs: string },
): Warning[] {
  const found: Warning[] = [];
  const noSpace = (folder: string, what: string, neededMib: number, freeMib: number, how: string): void => {
    found.push({
      why: `not enough disk space in ${folder}: ${what} needs ${neededMib} MiB, but only ${freeMib} MiB are free`,
      hint: `free some space, e.g. with 'lab down --all --purge', or use another disk: ${how}`,
    });
  };
  if (capacity.memoryMib < needed.memoryMib)
    found.push({
      why: `not enough memory: the cluster needs ${needed.memoryMib} MiB, but only ${capacity.memoryMib} MiB are free`,
      hint: "close other programs, or stop your other clusters with 'lab down --all'",
    });
  if (!needed.imageIsBuilt && capacity.cacheMib < imageSpaceMib)
    noSpace(folders.cache, 'the system image', imageSpaceMib, capacity.cacheMib, 'set XDG_CACHE_HOME');
  if (capacity.labsMib < labSpaceMib)
    noSpace(folders.labs, 'a cluster', labSpaceMib, capacity.labsMib, 'run lab in another folder');
  return found;
}

/**
 * Returns MemAvailable (proc(5)), capped by a container's limit. On other systems, returns the free memory.
 */
export function availableMemoryMib(): number {
  const kib = /^MemAvailable:\s+(\d+) kB$/m.exec(readOrEmpty('/proc/meminfo'))?.[1];
  if (kib !== undefined) return Math.min(Math.floor(Number(kib) / 1024), limitsOf().freeMemoryMib);
  return Math.floor(freemem() / 2 ** 20);
}

/** Returns the free space on the file system that would hold the folder. The folder need not exist yet. */
export function freeSpaceMib(folder: string): number {
  let existing = folder;
  while (!existsSync(existing) && dirname(existing) !== existing) existing = dirname(existing);
  const { bavail, bsize } = statfsSync(existing);
  return Math.floor((bavail * bsize) / 2 ** 20);
}

export type KvmDevice = 'usable' | 'no permission' | 'absent';

/**
 * Checks whether /dev/kvm can be opened; a container may deny that even to root. Does not check that a kernel
 * boots under KVM.
 */
export async function kvmDevice(): Promise<KvmDevice> {
  try {
    await (await open('/dev/kvm', 'r+')).close();
    return 'usable';
  } catch (error) {
    const code = error instanceof Error && 'code' in error ? error.code : undefined;
    return code === 'EACCES' || code === 'EPERM' ? 'no permission' : 'absent';
  }
}
