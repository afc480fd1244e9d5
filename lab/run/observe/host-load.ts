import type { Lab } from '../../provider.ts';
import type { Load } from '../../results/record.ts';
import { processorTimes } from './host-facts.ts';
import { round, type Journal } from './journal.ts';
import { thousandths } from '../../util/statistics.ts';
import { processStat } from '../../util/programs/process-stat.ts';

const everyMs = 5000;

/** CPU ticks of this host, and of each process of the lab. */
export interface Ticks {
  total: number;
  idle: number;
  steal: number;
  /** The ticks of the lab's own processes, by pid. */
  own: ReadonlyMap<number, number>;
}

/**
 * Returns the share of CPU time that other programs used, and the share that was idle.
 * @returns undefined if it is not known: no time has passed, or a process of the lab has ended
 */
export function otherCpuUse(before: Ticks, now: Ticks): { share: number; idle: number } | undefined {
  const total = now.total - before.total;
  if (total <= 0 || [...before.own.keys()].some((pid) => !now.own.has(pid))) return undefined;
  const own = [...now.own].reduce((sum, [pid, ticks]) => sum + ticks - (before.own.get(pid) ?? 0), 0);
  const idle = now.idle - before.idle;
  const others = total - idle - (now.steal - before.steal) - own;
  return { share: thousandths(Math.max(0, others) / total), idle: thousandths(idle / total) };
}

/**
 * Measures every few seconds how much CPU time a hypervisor withheld from this host, and how much other
 * programs used.
 */
export async function startHostLoad(
  lab: Pick<Lab, 'hostProcesses'>,
  journal: Journal,
): Promise<{ stop(): Promise<Pick<Load, 'steal' | 'others'>> }> {
  const steal: Load['steal'] = [];
  const others: NonNullable<Load['others']> = [];
  const readTicks = async (): Promise<Ticks & { atMs: number }> => {
    const processes = ticksOf([process.pid, ...((await lab.hostProcesses?.()) ?? [])]);
    return { ...processorTimes(), own: processes, atMs: journal.nowMs() };
  };
  let before = await readTicks();
  const takeSample = async (): Promise<void> => {
    const now = await readTicks();
    const stretch = { fromMs: round(before.atMs), toMs: round(now.atMs) };
    const total = now.total - before.total;
    if (total > 0) steal.push({ ...stretch, share: thousandths((now.steal - before.steal) / total) });
    const found = otherCpuUse(before, now);
    if (found !== undefined) others.push({ ...stretch, ...found });
    before = now;
  };
  // Chain the samples so that they never overlap. Ignore errors, because the run does not depend on them.
  let sampling: Promise<void> = Promise.resolve();
  const queueSample = (): Promise<void> => (sampling = sampling.then(takeSample).catch(() => undefined));
  const timer = setInterval(() => void queueSample(), everyMs);
  return {
    stop: async () => {
      clearInterval(timer);
      await queueSample();
      return { steal, others: lab.hostProcesses === undefined ? null : others };
    },
  };
}

/** Returns the CPU ticks of processes by pid. Those that no longer exist are left out. */
function ticksOf(pids: readonly number[]): Map<number, number> {
  const ticks = new Map<number, number>();
  for (const pid of pids) {
    const stat = processStat(pid);
    if (stat !== undefined) ticks.set(pid, stat.cpuTicks);
  }
  return ticks;
}
