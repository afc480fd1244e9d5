import { crc32 } from 'node:zlib';
import { fenceAgentPath, fenceBehaviourLine, type FenceBehaviour } from '../machines/fabric/fencing.ts';
import type { Fault, FaultTimeLimits } from '../fault.ts';
import { shellQuote } from '../util/programs/shell-quote.ts';
import { guestFault } from './parts/guest-fault.ts';

/**
 * The lab's power switch fails or responds slowly whenever this node uses it to fence another node.
 * @param devices ids of the fence devices (default: all)
 */
export function fenceDevice(
  behaviour: FenceBehaviour,
  devices: readonly string[] = ['*'],
  limits?: FaultTimeLimits,
): Fault {
  const id = `fence-device-${crc32(devices.join()).toString(16)}`;
  const file = `/run/lab-fence-${id}`;
  const lines = devices.map((device) => fenceBehaviourLine(device, behaviour));
  const wanted = fenceBehaviourLine('', behaviour).trim().split(' ');
  const command = `${fenceAgentPath} --action=behaviour --name=${shellQuote(devices[0] ?? '*')}`;
  return guestFault(
    {
      name: 'fence-device',
      title: `${behaviour.fails === true ? 'failure' : 'delay'} of ${devices[0] === '*' ? 'the fence device' : devices.join(' and ')}`,
      effects: { fencing: behaviour.fails === true ? 'fails' : 'slow' },
      id,
      mustRun: { what: 'a fence agent', command: `test -x ${fenceAgentPath}` },
      inject: `printf %s ${shellQuote(lines.join(''))} >${file}`,
      heal: `rm -f ${file}`,
      proven: {
        until: 'the fence agent to report the fault',
        command,
        accepts: (output) => wanted.every((word) => output.split(' ').includes(word)),
      },
      proof: (output) => `the fence agent reports ${output}`,
      healed: {
        until: 'the fence agent to work again',
        command: `[ -e ${file} ] || echo gone`,
        accepts: (output) => output === 'gone',
      },
    },
    limits,
  );
}
