import { interfaceDown } from '../../../lab/faults/interface-down.ts';
import type { FaultCase } from '../fault-case.ts';
import { address, reaches } from '../looks.ts';

export const cases: FaultCase[] = [
  {
    what: 'the card of a client',
    ttlMs: 25_000,
    node: 'sv02',
    make: (bounds) => interfaceDown('eth1', bounds),
    broken: async (lab) => {
      const { stdout } = await lab.machine('sv02').exec('ip -4 -o address show dev eth1');
      return stdout.includes(' inet ') && !(await reaches(lab, 'sv02', address.sv01));
    },
  },
];
