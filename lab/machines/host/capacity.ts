import { existsSync, statfsSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { availableParallelism, cpus, freemem } from 'node:os';
import { dirname } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { Warning } from './candidates.ts';
import { limitsOf } from './limits.ts';
import { readOrEmpty } from '../../util/files.ts';

/** The built system is a tree of 0.9 GB and a disk of about the same, and both exist at once while it is built. */
export const imageSpaceMib = 3072;
/** Overlays and one frozen state of four machines. */
export const labSpaceMib = 1536;

export interface Capacity {
  /** Memory that can be had without swapping. */
  memoryMib: number;
  cores: number;
  /** Space that this user can fill, where images and where labs are kept. */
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

const glanceMs = 250;

/** How many cores this process may use that other programs leave idle. Takes a moment. */
export async function freeCores(): Promise<number> {
  const idleMs = (): number => cpus().reduce((sum, { times }) => sum + times.idle + times.nice, 0);
  const [beforeMs, beganMs] = [idleMs(), performance.now()];
  await pause(glanceMs);
  // Some sandboxes do not count idle time.
  const idle = beforeMs === 0 ? Infinity : (idleMs() - beforeMs) / (performance.now() - beganMs);
  return Math.min(usableCores(), Math.round(idle));
}

/** What QEMU itself takes for a machine, beside the guest's memory. */
const overheadMib = 64;

/**
 * Memory the machines can come to take: a guest fills what it is given with its page cache.
 * @param nodesMib what each node is given
 */
export function neededMemoryMib(nodesMib: readonly number[]): number {
  return nodesMib.reduce((sum, mib) => sum + mib + overheadMib, 0);
}

/** Returns what a lab of this size lacks, with the figures. */
export function shortages(
  capacity: Capacity,
  needed: { memoryMib: number; imageIsBuilt: boolean },
  folders: { cache: string; labs: string },
): Warning[] {
  const found: Warning[] = [];
  if (capacity.memoryMib < needed.memoryMib)
    found.push({
      why: `not enough memory: the cluster needs ${needed.memoryMib} MiB, but only ${capacity.memoryMib} MiB are free`,
      hint: "close other programs, or stop your other labs with 'lab down --all'",
    });
  if (!needed.imageIsBuilt && capacity.cacheMib < imageSpaceMib)
    found.push(
      noSpace(folders.cache, 'the system image', imageSpaceMib, capacity.cacheMib, 'set XDG_CACHE_HOME'),
    );
  if (capacity.labsMib < labSpaceMib)
    found.push(
      noSpace(folders.labs, 'a cluster', labSpaceMib, capacity.labsMib, 'run lab in another folder'),
    );
  return found;
}

function noSpace(
  folder: string,
  what: string,
  neededMib: number,
  freeMib: number,
  otherDisk: string,
): Warning {
  return {
    why: `not enough disk space in ${folder}: ${what} needs ${neededMib} MiB, but only ${freeMib} MiB are free`,
    hint: `free some space, e.g. with 'lab down --all --purge', or use another disk: ${otherDisk}`,
  };
}

/** MemAvailable of proc(5), within the limit of a container; elsewhere what the system calls free. */
export function availableMemoryMib(): number {
  const kib = /^MemAvailable:\s+(\d+) kB$/m.exec(readOrEmpty('/proc/meminfo'))?.[1];
  if (kib !== undefined) return Math.min(Math.floor(Number(kib) / 1024), limitsOf().freeMemoryMib);
  return Math.floor(freemem() / 2 ** 20);
}

/** Of the file system that would hold the folder, which need not exist yet. */
function freeSpaceMib(folder: string): number {
  let existing = folder;
  while (!existsSync(existing) && dirname(existing) !== existing) existing = dirname(existing);
  const { bavail, bsize } = statfsSync(existing);
  return Math.floor((bavail * bsize) / 2 ** 20);
}

export type KvmDevice = 'usable' | 'no permission' | 'absent';

/** Whether /dev/kvm can be opened, which a container may refuse to root. That a kernel boots under it is another question. */
export async function kvmDevice(): Promise<KvmDevice> {
  try {
    await (await open('/dev/kvm', 'r+')).close();
    return 'usable';
  } catch (error) {
    const code = error instanceof Error && 'code' in error ? error.code : undefined;
    return code === 'EACCES' || code === 'EPERM' ? 'no permission' : 'absent';
  }
}
