import { capacityOf, freeCores, labSpaceMib, neededMemoryMib } from '../../machines/host/capacity.ts';
import type { Topology } from '../../machines/topology.ts';
import { counted } from '../../util/text/counted.ts';

/** The resources that are free on the host before any run begins. */
export interface FreeResources {
  memoryMib: number;
  diskMib: number;
  cores: number;
  /** Cores that other programs leave idle. */
  freeCores: number;
  /** True if machines run in software emulation. */
  emulated: boolean;
  /** True in virtual time, where a busy host slows runs down but does not change their results. */
  virtual: boolean;
}

/** @param accelerator its name as stored in records, e.g. `tcg` or `virtual` */
export async function freeOnHost(
  folders: { cache: string; labs: string },
  accelerator: string,
): Promise<FreeResources> {
  const { memoryMib, labsMib, cores } = capacityOf(folders);
  const virtual = accelerator === 'virtual';
  const emulated = virtual || accelerator === 'tcg';
  return { memoryMib, diskMib: labsMib, cores, freeCores: await freeCores(), emulated, virtual };
}

export interface Jobs {
  /** The number of runs that execute in parallel. */
  count: number;
  /** Explains why `count` is lower than the user asked for. */
  note?: string;
}

/** Reserved for the command itself and the page cache. */
const reserveMib = 512;
/** The memory for a worker process and its virtual switch. */
const workerMib = 256;
/**
 * Host cores needed for each virtual CPU when running in real time. In emulation, four machines keep two
 * cores busy during a boot or a takeover, and with fewer cores the measurement is not valid. With hardware
 * virtualisation, the machines are idle most of the time.
 */
const coresPerVcpu = { emulated: 0.5, virtualised: 0.25 };

/**
 * Returns how many runs fit in parallel, assuming that each uses the largest of these clusters. The result is
 * at least 1; whether that one run fits is checked when it starts.
 * @param requested the number that the user asked for; if undefined, enough runs to keep the free cores busy
 */
export function jobsThatFit(
  requested: number | undefined,
  host: FreeResources,
  clusters: readonly Pick<Topology, 'nodes'>[],
): Jobs {
  const maxOf = (of: (nodes: Topology['nodes']) => number): number =>
    clusters.reduce((largest, { nodes }) => Math.max(largest, of(nodes)), 1);
  const memoryMib = workerMib + maxOf((nodes) => neededMemoryMib(nodes.map((node) => node.memoryMib)));
  const vcpus = maxOf((nodes) => nodes.reduce((sum, { cpus }) => sum + cpus, 0));
  const cores = host.virtual ? 1 : vcpus * (host.emulated ? coresPerVcpu.emulated : coresPerVcpu.virtualised);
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
  const count = Math.max(1, Math.floor(Math.min(tightest.jobs, requested ?? host.freeCores / cores)));
  return requested === undefined ? { count } : reducedJobs(requested, count, tightest.why);
}

export function reducedJobs(requested: number, count: number, why: string): Jobs {
  return count < requested
    ? { count, note: `note: ${counted(count, 'job')} instead of ${requested}: ${why}` }
    : { count };
}
