import type { Fault, FaultTimeLimits } from '../fault.ts';
import { guestProgram, perlCommand } from '../util/guest-program.ts';
import { guestFault } from './parts/guest-fault.ts';
import { faultFolder } from './parts/reversible-command.ts';

/** A process takes memory until only this much is available, and keeps it. */
export function memoryPressure(leaveMib: number, limits?: FaultTimeLimits): Fault {
  const id = 'memory-pressure';
  const pid = `${faultFolder}/${id}.pid`;
  const availableMib = "awk '/^MemAvailable:/ { print int($2 / 1024) }' /proc/meminfo";
  const isShort = (output: string): boolean => output !== '' && Number(output) <= leaveMib + 8;
  const program = guestProgram(new URL('parts/take-memory.pl', import.meta.url));
  const take = `setsid ${perlCommand(program, leaveMib)} </dev/null >/dev/null 2>&1 &`;
  return guestFault(
    {
      name: 'memory-pressure',
      title: `memory shortage (${leaveMib} MiB available)`,
      id,
      inject: `${take}\necho $! > ${pid}`,
      heal: `[ ! -s ${pid} ] || { kill -9 "$(cat ${pid})" 2>/dev/null; rm -f ${pid}; }`,
      proven: {
        until: `available memory to drop to ${leaveMib} MiB`,
        command: `[ -s ${pid} ] && kill -0 "$(cat ${pid})" && ${availableMib}`,
        accepts: isShort,
        withinMs: 60_000,
      },
      proof: (output) => `only ${output} MiB of memory are available`,
      healed: {
        until: 'memory to be available again',
        command: availableMib,
        accepts: (output) => output !== '' && !isShort(output),
      },
    },
    limits,
  );
}
