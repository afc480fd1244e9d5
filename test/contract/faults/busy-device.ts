import { busyDevice } from '../../../lab/faults/busy-device.ts';
import type { FaultCase } from '../fault-case.ts';
import { says } from '../looks.ts';

export const cases: FaultCase[] = [
  {
    what: 'DRBD of the active server',
    node: 'nfs01',
    make: (bounds) => busyDevice('/data', bounds),
    broken: async (lab) => (await says(lab, 'nfs01', 'find /proc/[0-9]*/fd -lname /dev/drbd0')) !== '',
  },
];
