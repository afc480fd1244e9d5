import type { Fault } from '../fault.ts';
import { powerFault, untilPowerState, type ProofTimeLimit } from './parts/power-fault.ts';

/** The power of the node is cut: nothing on the node can notice or react. */
export function powerOff(limits?: ProofTimeLimit): Fault {
  return powerFault(
    {
      name: 'power-off',
      title: 'power off',
      effects: { power: 'off' },
      inject: ({ lab, node }) => lab.power(node, 'off'),
      evidence: async (context, withinMs) => {
        await untilPowerState(context, 'off', withinMs);
        return `${context.lab.provider} reports that ${context.node} is off`;
      },
    },
    limits,
  );
}
