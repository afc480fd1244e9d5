import type { Fault, FaultTimeLimits } from '../fault.ts';
import { shellQuote } from '../util/programs/shell-quote.ts';
import { directRead, replaceDmTarget } from './parts/disk-table.ts';
import { guestFault } from './parts/guest-fault.ts';

/**
 * Every read, write and flush of a disk takes longer.
 * @param disk name of the device-mapper device on top of the disk, with a single linear target
 */
export function slowDisk(disk: string, latencyMs: number, limits?: FaultTimeLimits): Fault {
  const table = `dmsetup table ${shellQuote(disk)}`;
  const msOf = (output: string): number => 1000 * Number(/ copied, (\S+) s/.exec(output)?.[1]);
  return guestFault(
    {
      name: 'slow-disk',
      title: `latency of ${latencyMs} ms on ${disk}`,
      effects: { disk: 'slow', diskLatencyMs: latencyMs },
      ...replaceDmTarget(disk, `slow-disk-${disk}`, `delay $beneath ${Math.ceil(latencyMs)}`),
      proven: {
        until: `reads of ${disk} to be slow`,
        command: `${table} | grep -q ' delay ' && LC_ALL=C ${directRead(disk)} 2>&1`,
        // Allow 4 ms less, because the kernel measures the delay in ticks of 4 ms.
        accepts: (output) => msOf(output) >= latencyMs - 4,
      },
      proof: (output) => `a direct read of ${disk} takes ${Math.round(msOf(output))} ms`,
      healed: {
        until: `${disk} to be fast again`,
        command: table,
        accepts: (output) => output.includes(' linear '),
      },
    },
    limits,
  );
}
