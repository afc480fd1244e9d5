import type { Fault, FaultTimeLimits } from '../../fault.ts';
import { guestProgram, perlCommand } from '../../util/programs/guest-program.ts';
import { shellQuote } from '../../util/programs/shell-quote.ts';
import { guestFault } from './guest-fault.ts';
import { faultFolder } from './reversible-command.ts';

/**
 * A process that the cluster does not manage keeps a mount point or its device open, and respawns when it is
 * killed.
 * @param column the findmnt(8) column with the path to keep open: TARGET for the mount point, SOURCE for the
 *   device
 */
export function keepOpen(
  { name, title }: Pick<Fault, 'name' | 'title'>,
  mountPoint: string,
  column: 'TARGET' | 'SOURCE',
  limits?: FaultTimeLimits,
): Fault {
  const pidFile = `${faultFolder}/${name}.pid`;
  const find = `findmnt -fno ${column} -M ${shellQuote(mountPoint)}`;
  const program = perlCommand(guestProgram(new URL('keep-open.pl', import.meta.url)));
  // Prints the path that the process holds open, or nothing.
  const held = `[ ! -s ${pidFile} ] || for child in $(pgrep -P "$(cat ${pidFile})"); do readlink /proc/$child/fd/3; done`;
  return guestFault(
    {
      name,
      title,
      id: name,
      mustRun: { what: `the file system ${mountPoint}`, command: find },
      inject: `setsid ${program} "$(${find})" </dev/null >/dev/null 2>&1 &\necho $! >${pidFile}`,
      heal: `[ ! -s ${pidFile} ] || { kill -s KILL -- -"$(cat ${pidFile})" 2>/dev/null; rm -f ${pidFile}; }`,
      proven: {
        until: `the ${title} to take effect`,
        command: held,
        accepts: (output) => output.startsWith('/'),
      },
      proof: (output) => `a process has ${output} open`,
      healed: { until: `the ${title} to end`, command: held, accepts: (output) => output === '' },
    },
    limits,
  );
}
