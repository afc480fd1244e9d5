import type { Fault, FaultTimeLimits } from '../fault.ts';
import { directRead, replaceDmTarget } from './parts/disk-table.ts';
import { guestFault } from './parts/guest-fault.ts';

/**
 * Every request to a disk fails with an I/O error.
 * @param disk name of the device-mapper device on top of the disk, with a single linear target (dmsetup(8))
 */
export function diskError(disk: string, limits?: FaultTimeLimits): Fault {
  const read = `${directRead(disk)} 2>&1`;
  return guestFault(
    {
      name: 'disk-error',
      title: `I/O errors of ${disk}`,
      ...replaceDmTarget(disk, `disk-error-${disk}`, 'error'),
      proven: {
        until: `reads of ${disk} to fail`,
        command: read,
        accepts: (output) => output.includes('Input/output error'),
      },
      proof: () => `a direct read of ${disk} fails with EIO`,
      healed: {
        until: `reads of ${disk} to succeed`,
        command: `${read} && echo succeeded`,
        accepts: (output) => output.endsWith('succeeded'),
      },
    },
    limits,
  );
}
