import { arch, cpus, loadavg, release, totalmem, type as osType } from 'node:os';
import type { Lab } from '../../provider.ts';
import { readOrEmpty } from '../../util/files/files.ts';

/**
 * Increase this number whenever `lab` changes the commands that it runs in the guests during a scenario, or
 * changes all plans. In virtual time such a change shifts the timing of every fault, and a night must not
 * blame the cluster for the difference.
 */
export const observerVersion = 9;

const framesSeen = { fabric: 'seen by the fabric', guests: 'captured in the guests', none: 'not captured' };

/**
 * Returns a function to call at the end of the run. It returns facts about this host, and how busy it was.
 * `steal` is the share of CPU time that a hypervisor withheld from this host (proc(5), /proc/stat).
 */
export function hostFacts(lab: Lab): () => Record<string, string> {
  const before = processorTimes();
  return () => {
    const after = processorTimes();
    const total = after.total - before.total;
    const share = (part: number): string =>
      total <= 0 ? 'unknown' : `${((100 * part) / total).toFixed(1)} %`;
    const loadAverages = loadavg().map((average) => average.toFixed(2));
    const load = {
      loadAverage: loadAverages.join(' '),
      busy: share(total - (after.idle - before.idle)),
      steal: share(after.steal - before.steal),
    };
    return {
      os: `${osType()} ${release()} ${arch()}`,
      cpu: cpus()[0]?.model ?? 'unknown',
      cores: String(cpus().length),
      memoryMib: String(Math.round(totalmem() / 1_048_576)),
      node: process.version,
      ...(lab.accelerator === 'virtual' ? { observer: String(observerVersion) } : load),
      frames: framesSeen[lab.network.observer],
      ...lab.hostFacts,
    };
  };
}

/** Returns the ticks of all CPUs since boot, or zeros if they are not available (proc(5), /proc/stat). */
export function processorTimes(): { total: number; idle: number; steal: number } {
  const [line = ''] = readOrEmpty('/proc/stat').split('\n');
  const times = line.split(/\s+/).slice(1, 9).map(Number);
  const total = times.reduce((sum, time) => sum + time, 0);
  const idle = (times[3] ?? 0) + (times[4] ?? 0);
  return { total, idle, steal: times[7] ?? 0 };
}
