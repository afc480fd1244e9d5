import type { Fault, FaultTimeLimits } from '../fault.ts';
import { shellQuote } from '../util/programs/shell-quote.ts';
import { directRead } from './parts/disk-table.ts';
import { guestFault } from './parts/guest-fault.ts';
import { faultFolder } from './parts/reversible-command.ts';

/** A read that takes this long counts as hung; a healthy disk answers within milliseconds. */
const hungAfterSeconds = 2;

/**
 * A disk hangs: requests neither fail nor return until the fault is healed.
 * @param disk name of the device-mapper device on top of the disk (dmsetup(8), `suspend`)
 */
export function diskStall(disk: string, limits?: FaultTimeLimits): Fault {
  const name = shellQuote(disk);
  const id = `disk-stall-${disk}`;
  const state = `"$(dmsetup info -c --noheadings -o suspended ${name})"`;
  const read = directRead(disk);
  const doneFile = `${faultFolder}/${id}.read`;
  return guestFault(
    {
      name: 'disk-stall',
      title: `hanging disk ${disk}`,
      effects: { disk: 'hangs', blocksClients: true },
      id,
      inject: `dmsetup suspend --noflush --nolockfs ${name}`,
      heal: `[ ${state} != Suspended ] || dmsetup resume ${name}`,
      proven: {
        until: `reads of ${disk} to hang`,
        // Reads in the background: a process that waits for the device cannot be killed.
        command: [
          `[ ${state} = Suspended ] || { echo not suspended; exit; }`,
          `mkdir -p ${faultFolder}; rm -f ${doneFile}`,
          `(setsid sh -c '${read} && : > ${doneFile}' </dev/null >/dev/null 2>&1 &)`,
          `sleep ${hungAfterSeconds}`,
          `[ -e ${doneFile} ] && echo answered || echo hangs`,
        ].join('\n'),
        accepts: (output) => output === 'hangs',
      },
      proof: () => `a direct read of ${disk} got no answer for ${hungAfterSeconds} s`,
      healed: {
        until: `reads of ${disk} to succeed`,
        command: `[ ${state} = Active ] && ${read} 2>/dev/null && echo succeeded`,
        accepts: (output) => output === 'succeeded',
      },
    },
    limits,
  );
}
