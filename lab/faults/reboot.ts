import type { Fault } from '../fault.ts';
import { restartFault, untilKernelStops, type ProofTimeLimit } from './parts/power-fault.ts';

/** Time limit for the shutdown, in which the services stop one after the other. */
const shutdownMs = 180_000;

/** An orderly reboot: the node stops its services, restarts, and boots. */
export function reboot({ provenWithinMs = shutdownMs }: ProofTimeLimit = {}): Fault {
  return restartFault(
    {
      name: 'reboot',
      title: 'reboot',
      effects: { power: 'rebooted' },
      inject: async ({ lab, node, signal }) => {
        // In the background, so that the command ends before its connection does.
        const command = '(sleep 0.2; systemctl reboot) </dev/null >/dev/null 2>&1 &';
        await lab.machine(node).exec(command, { signal });
      },
      evidence: (context, withinMs) => untilKernelStops(context, 'Restarting system', withinMs),
    },
    { provenWithinMs },
  );
}
