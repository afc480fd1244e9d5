import { labClock } from '../util/time/lab-clock.ts';
import type { Fault } from '../fault.ts';
import { powerFault, untilKernelStops } from './parts/power-fault.ts';

/**
 * `halt -f`, the test that the original articles use. The kernel stops at once, no service is stopped first,
 * and the machine keeps its power.
 */
export const halt: Fault = haltProvenWithin(60_000);

/** Returns the same fault with another time limit for its proof. */
export function haltProvenWithin(provenWithinMs: number): Fault {
  return {
    ...powerFault(
      {
        name: 'halt',
        title: 'halt -f',
        effects: { power: 'halted' },
        inject: async ({ lab, node, signal }) => {
          // In the background, so that the command returns before the kernel stops.
          const command = `(sleep 0.2; ${lab.platform.haltNowCommand}) </dev/null >/dev/null 2>&1 &`;
          await lab.machine(node).exec(command, { signal });
        },
        evidence: (context, withinMs) => untilKernelStops(context, 'System halted', withinMs),
        silentForMs: 3000,
      },
      { provenWithinMs },
    ),

    liftedByCluster: async ({ lab, node }, injectedMs) => {
      const fencings = await lab.network.fencings();
      const fenced = fencings.find((each) => each.node === node && each.atMs >= injectedMs);
      if (fenced?.state !== 'on') return undefined;
      const agoSeconds = ((labClock.nowMs() - fenced.atMs) / 1000).toFixed(1);
      const cycle = fenced.action === 'on' ? 'on' : 'off and on';
      return `${fenced.by} fenced ${node} ${agoSeconds} s ago (power ${cycle}); it is booting`;
    },

    // The power state of a halted machine is still `running`, so try a command instead. It throws if the node
    // is still halted.
    ended: async ({ lab, node, signal }) => {
      await lab.machine(node).exec('true', { timeoutMs: 5000, signal });
      return `${node} runs again`;
    },

    // A halted machine still has power, so `power(node, 'on')` resets it.
    heal: ({ lab, node }) => lab.power(node, 'on'),
  };
}
