import { capacityOf, freeCores, labSpaceMib, neededMemoryMib } from '../../machines/host/capacity.ts';
import type { Topology } from '../../machines/topology.ts';
import { counted } from '../../util/counted.ts';

/** What the host has free before any run begins. */
export interface HostRoom {
  memoryMib: number;
  diskMib: number;
  cores: number;
  /** Cores that other programs leave idle. */
  freeCores: number;
  /** True if machines run in software emulation. */
  emulated: boolean;
  /** True in virtual time, where a lack of CPU time changes no result. */
  virtual: boolean;
}

/** @param accelerator as records name it */
export async function hostRoom(
  folders: { cache: string; labs: string },
  accelerator: string,
): Promise<HostRoom> {
  const { memoryMib, labsMib, cores } = capacityOf(folders);
  const virtual = accelerator === 'virtual';
  const emulated = virtual || accelerator === 'tcg';
  return { memoryMib, diskMib: labsMib, cores, freeCores: await freeCores(), emulated, virtual };
}

export interface Jobs {
  /** How many runs there are at a time. */
  count: number;
  /** Why these are fewer than the user asked for. */
  note?: string;
}

/** Reserved for the command itself and the page cache. */
const reserveMib = 512;
/** A worker and its fabric. */
const workerMib = 256;
/**
 * Cores for each virtual processor in real time. In emulation, four machines keep two cores busy during a boot or a takeover, and with
 * fewer cores the measurement is not valid. With hardware virtualisation, they are idle most of the time.
 */
const coresEach = { emulated: 0.5, virtualised: 0.25 };

/**
 * How many runs fit side by side, if each has the largest of these clusters. One always does; starting it checks the host.
 * @param asked undefined for as many as keep the free cores busy
 */
export function jobsFor(
  asked: number | undefined,
  host: HostRoom,
  clusters: readonly Pick<Topology, 'nodes'>[],
): Jobs {
  const most = (of: (nodes: Topology['nodes']) => number): number =>
    clusters.reduce((largest, { nodes }) => Math.max(largest, of(nodes)), 1);
  const memoryMib = workerMib + most((nodes) => neededMemoryMib(nodes.map((node) => node.memoryMib)));
  const processors = most((nodes) => nodes.reduce((sum, { cpus }) => sum + cpus, 0));
  const cores = host.virtual ? 1 : processors * (host.emulated ? coresEach.emulated : coresEach.virtualised);
  const limits = [
    {
      jobs: (host.memoryMib - reserveMib) / memoryMib,
      why: `each needs ${memoryMib} MiB of memory, and ${host.memoryMib} MiB are free`,
    },
    {
      jobs: host.diskMib / labSpaceMib,
      why: `each needs ${labSpaceMib} MiB of disk space, and ${host.diskMib} MiB are free`,
    },
    {
      jobs: host.virtual ? Infinity : host.cores / cores,
      why: `in real time, each needs ${counted(cores, 'core')}, and there ${host.cores === 1 ? 'is' : 'are'} ${host.cores}`,
    },
  ];
  const tightest = limits.reduce((one, other) => (other.jobs < one.jobs ? other : one));
  const count = Math.max(1, Math.floor(Math.min(tightest.jobs, asked ?? host.freeCores / cores)));
  return asked === undefined ? { count } : reduced(asked, count, tightest.why);
}

export function reduced(asked: number, count: number, why: string): Jobs {
  return count < asked
    ? { count, note: `note: ${counted(count, 'job')} instead of ${asked}: ${why}` }
    : { count };
}
