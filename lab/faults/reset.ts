import type { Fault } from '../fault.ts';
import { TimeoutError } from '../util/errors.ts';
import { untilNewBoot } from './parts/new-boot.ts';
import { powerFault, type PowerBounds } from './parts/power-fault.ts';

/** The reset button: power is cut and restored at once, and the node boots. */
export function reset(bounds?: PowerBounds): Fault {
  let wasOff = false;
  return untilNewBoot(
    powerFault(
      {
        name: 'reset',
        title: 'reset',
        inject: async ({ lab, node }) => {
          await lab.power(node, 'off');
          wasOff = (await lab.powerState(node)) === 'off';
          await lab.power(node, 'on');
        },
        evidence: ({ lab, node }) =>
          wasOff
            ? Promise.resolve(`${lab.provider} reported that ${node} was off`)
            : Promise.reject(new TimeoutError(`${node} to be off`, 0, 'running')),
        silentForMs: 0,
      },
      bounds,
    ),
  );
}
