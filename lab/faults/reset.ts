import type { Fault } from '../fault.ts';
import { TimeoutError } from '../util/errors.ts';
import { restartFault, type ProofTimeLimit } from './parts/power-fault.ts';

/** The reset button: power is cut and restored at once, and the node boots. */
export function reset(limits?: ProofTimeLimit): Fault {
  let wasOff = false;
  return restartFault(
    {
      name: 'reset',
      title: 'reset',
      effects: { power: 'reset' },
      inject: async ({ lab, node }) => {
        await lab.power(node, 'off');
        wasOff = (await lab.powerState(node)) === 'off';
        await lab.power(node, 'on');
      },
      evidence: ({ lab, node }) =>
        wasOff
          ? Promise.resolve(`${lab.provider} reported that ${node} was off`)
          : Promise.reject(new TimeoutError(`${node} to be off`, 0, 'running')),
    },
    limits,
  );
}
