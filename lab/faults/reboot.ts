import type { Fault } from '../fault.ts';
import { restartFault, untilKernelPrints, type PowerBounds } from './parts/power-fault.ts';

/** The services stop first, one after the other. */
const shutdownMs = 180_000;

/** An orderly reboot: the node stops its services, restarts, and boots. */
export function reboot({ provenWithinMs = shutdownMs }: PowerBounds = {}): Fault {
  return restartFault(
    {
      name: 'reboot',
      title: 'reboot',
      inject: async ({ lab, node, signal }) => {
        // In the background, so that the command ends before its connection does.
        const command = '(sleep 0.2; systemctl reboot) </dev/null >/dev/null 2>&1 &';
        await lab.machine(node).exec(command, { signal });
      },
      evidence: async (context, withinMs) => {
        const seen = await untilKernelPrints(context, 'Restarting system', withinMs);
        // Only now: until then, its monitors see how it gives up the service.
        context.lab.machine(context.node).setAway('it reboots');
        return seen;
      },
    },
    { provenWithinMs },
  );
}
