import { largeFrames } from '../../../lab/faults/large-frames.ts';
import type { FaultCase } from '../fault-case.ts';
import { address, reaches, says } from '../looks.ts';

export const cases: FaultCase[] = [
  {
    what: 'those that a client receives',
    node: 'sv02',
    make: (bounds) => largeFrames('192.168.33.0/24', 1000, bounds),
    broken: async (lab) =>
      (await reaches(lab, 'sv02', address.nfs02)) &&
      (await says(lab, 'sv02', `ping -nq -c 1 -W 1 -s 1200 ${address.nfs02} >/dev/null; echo $?`)) !== '0',
  },
];
