import type { Fault, FaultTimeLimits } from '../fault.ts';
import { guestProgram, perlCommand } from '../util/programs/guest-program.ts';
import { guestFault } from './parts/guest-fault.ts';
import { faultFolder } from './parts/reversible-command.ts';

/** Starts a process that allocates and holds memory, leaving only `leaveMib` available. */
export function memoryPressure(leaveMib: number, limits?: FaultTimeLimits): Fault {
  const id = 'memory-pressure';
  const pidFile = `${faultFolder}/${id}.pid`;
  const availableMib = "awk '/^MemAvailable:/ { print int($2 / 1024) }' /proc/meminfo";
  const isLow = (output: string): boolean => output !== '' && Number(output) <= leaveMib + 8;
  const program = guestProgram(new URL('parts/take-memory.pl', import.meta.url));
  const allocate = `setsid ${perlCommand(program, leaveMib)} </dev/null >/dev/null 2>&1 &`;
  return guestFault(
    {
      name: 'memory-pressure',
      programs: ['perl'],
      title: `memory shortage (${leaveMib} MiB available)`,
      id,
      inject: `${allocate}\necho $! > ${pidFile}`,
      heal: `[ ! -s ${pidFile} ] || { kill -9 "$(cat ${pidFile})" 2>/dev/null; rm -f ${pidFile}; }`,
      proven: {
        until: `available memory to drop to ${leaveMib} MiB`,
        command: `[ -s ${pidFile} ] && kill -0 "$(cat ${pidFile})" && ${availableMib}`,
        accepts: isLow,
        withinMs: 60_000,
      },
      proof: (output) => `only ${output} MiB of memory are available`,
      healed: {
        until: 'memory to be available again',
        command: availableMib,
        accepts: (output) => output !== '' && !isLow(output),
      },
    },
    limits,
  );
}
