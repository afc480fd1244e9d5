import { readFile, readlink } from 'node:fs/promises';
import { hostname } from 'node:os';
import { shortHash } from '../ids/short-hash.ts';

/**
 * The scope in which a process id is valid: one PID namespace (pid_namespaces(7)) of one boot of one host.
 */
export interface ProcessPlace {
  host: string;
  boot: string;
  pids: string; // The inode number of the PID namespace.
}

/** PROC_PID_INIT_INO of Linux: the namespace of the host itself. */
const hostPidNamespace = 0xeffffffc;

/** The place of this process; undefined on systems without PID namespaces. */
export async function thisPlace(): Promise<ProcessPlace | undefined> {
  try {
    const pids = /\d+/.exec(await readlink('/proc/self/ns/pid'))?.[0];
    const boot = await readFile('/proc/sys/kernel/random/boot_id', 'utf8');
    // Identify the host by name and machine-id together: containers often share a machine-id, and hosts a
    // name, but rarely both.
    const machine = await readFile('/etc/machine-id', 'utf8').catch(() => '');
    if (pids === undefined) return undefined;
    return { host: shortHash(`${hostname()}\n${machine}`, 8), boot: shortHash(boot, 8), pids };
  } catch {
    return undefined;
  }
}

/** Returns true if a pid refers to the same process in both places. */
export function samePlace(a: ProcessPlace, b: ProcessPlace): boolean {
  return a.boot === b.boot && a.pids === b.pids;
}

/** Describes where another process runs, relative to this one, e.g. `in another container`. */
export function placeInWords(place: ProcessPlace, mine: ProcessPlace): string {
  if (place.boot !== mine.boot) return 'on another host';
  return Number(place.pids) === hostPidNamespace ? 'outside this container' : 'in another container';
}
