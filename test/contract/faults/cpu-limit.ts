import { cpuLimit } from '../../../lab/faults/cpu-limit.ts';
import type { FaultCase } from '../fault-case.ts';
import { says } from '../looks.ts';

export const cases: FaultCase[] = [
  {
    what: 'the services of the standby',
    node: 'nfs02',
    make: (bounds) => cpuLimit(20, bounds),
    broken: async (lab) =>
      (await says(lab, 'nfs02', 'systemctl show -p CPUQuotaPerSecUSec --value system.slice')) === '200ms',
  },
];
