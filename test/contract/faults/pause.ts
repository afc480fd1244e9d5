import { pause } from '../../../lab/faults/pause.ts';
import type { FaultCase } from '../fault-case.ts';
import { address, reaches, says } from '../looks.ts';

/** Prints the names of the processes that wait in the freezer of the kernel. */
const heldProcesses = 'grep -lsE "get_signal|freezer" /proc/[0-9]*/wchan | sed s/wchan/comm/ | xargs -r cat';

export const cases: FaultCase[] = [
  {
    what: 'a standby whose services stand still, although its kernel runs',
    node: 'nfs02',
    make: pause,
    broken: async (lab) =>
      !(await reaches(lab, 'sv01', address.nfs02)) &&
      (await says(lab, 'nfs02', heldProcesses)).includes('heartbeat'),
    unsettles: true,
  },
];
