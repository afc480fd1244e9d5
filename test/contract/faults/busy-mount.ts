import { busyMount } from '../../../lab/faults/busy-mount.ts';
import type { FaultCase } from '../fault-case.ts';
import { says } from '../looks.ts';

export const cases: FaultCase[] = [
  {
    what: 'the file system of the active server',
    node: 'nfs01',
    make: (bounds) => busyMount('/data', bounds),
    // A user of the mount is there again after it was killed.
    broken: async (lab) =>
      (await says(
        lab,
        'nfs01',
        'for pid in $(fuser /data 2>/dev/null); do kill -9 $pid; done; sleep 0.5; fuser /data 2>/dev/null',
      )) !== '',
  },
];
