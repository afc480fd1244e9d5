import { fenceDevice } from '../../../lab/faults/fence-device.ts';
import { shellQuote } from '../../../lab/util/programs/shell-quote.ts';
import { fenceAgent } from '../../../provisioners/parts/pacemaker/fencing.ts';
import type { FaultCase } from '../fault-case.ts';
import { says } from '../looks.ts';

/**
 * This cluster does not fence, so it gets the agent here. A working device only finds that there is no such
 * server.
 */
const attempt = `[ -x /usr/sbin/fence_lab ] || { printf %s ${shellQuote(fenceAgent())} >/usr/sbin/fence_lab; chmod 755 /usr/sbin/fence_lab; }
fence_lab -o off -n nobody 2>&1`;

export const cases: FaultCase[] = [
  {
    what: 'the fence device of the standby',
    node: 'nfs02',
    make: (bounds) => fenceDevice({ fails: true }, undefined, bounds),
    broken: async (lab) => (await says(lab, 'nfs02', attempt)).includes('the device does not respond'),
  },
];
