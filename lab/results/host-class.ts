import type { RunRecord } from './record.ts';

/**
 * Returns the kind of host of a run: accelerator, CPU model and number of cores, e.g.
 * `tcg / Intel(R) Xeon(R) Processor / 2 cores`. Runs on different kinds of host are never compared. A part
 * that the record lacks is `unknown`.
 */
export function hostClassOf({ accelerator, host }: Pick<RunRecord, 'accelerator' | 'host'>): string {
  // In virtual time, figures depend on the modelled hardware instead of the host.
  if (accelerator === virtual) {
    const { mips, flushMs } = host;
    return mips === undefined ? virtual : `${virtual} / ${oneLine(mips)} MIPS / flush ${flushMs} ms`;
  }
  if (accelerator === 'real') return realCluster;
  const cpu = oneLine(host['cpu'] ?? '');
  const cores = oneLine(host['cores'] ?? '');
  const parts = [oneLine(accelerator), cpu, cores && `${cores} ${cores === '1' ? 'core' : 'cores'}`];
  return parts.map((part) => part || 'unknown').join(' / ');
}

const virtual = 'virtual';

/** The kind of host of a run from `lab measure`. */
export const realCluster = 'real cluster';

/** Whether runs on this kind of host were in virtual time, where the same run always has the same figures. */
export function isVirtual(hostClass: string): boolean {
  return hostClass.split(' / ')[0] === virtual;
}

function oneLine(text: string): string {
  return text.replaceAll(/\s+/g, ' ').trim();
}
