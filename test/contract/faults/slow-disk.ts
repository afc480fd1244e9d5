import { slowDisk } from '../../../lab/faults/slow-disk.ts';
import type { FaultCase } from '../fault-case.ts';
import { says } from '../looks.ts';

export const cases: FaultCase[] = [
  {
    what: 'the disk beneath DRBD of the standby',
    node: 'nfs02',
    make: (bounds) => slowDisk('lab-data', 400, bounds),
    // A client waits for both replicas.
    broken: async (lab) =>
      (await says(
        lab,
        'sv01',
        'timeout 0.39 dd if=/dev/zero of=/data/lab/slow bs=4k count=1 conv=fsync; echo $?',
      )) !== '0',
  },
];
