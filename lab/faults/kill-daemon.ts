import type { Daemon } from '../stack/fault-targets.ts';
import type { Fault, FaultTimeLimits } from '../fault.ts';
import { shellQuote } from '../util/programs/shell-quote.ts';
import { guestFault } from './parts/guest-fault.ts';
import { faultFolder } from './parts/reversible-command.ts';

/** Every process of a daemon gets a signal at once: KILL ends it, STOP makes it hang. */
export function killDaemon(
  { process: name, service, startsAlone: useStartNotRestart }: Daemon,
  signal: 'KILL' | 'STOP' = 'KILL',
  limits?: FaultTimeLimits,
): Fault {
  const id = `kill-daemon-${signal.toLowerCase()}-${name}`;
  const pids = `${faultFolder}/${id}.pids`;
  const process = shellQuote(name);
  const stateOf = `sed -n 's/^State:[^A-Za-z]*\\(.\\).*/\\1/p' /proc/$pid/status`;
  const expected = signal === 'KILL' ? ['gone', 'Z', 'X'] : ['T'];
  const start = `systemctl ${useStartNotRestart === true ? 'start' : 'restart'} --no-block ${shellQuote(service)}`;
  return guestFault(
    {
      name: 'kill-daemon',
      title: `SIG${signal} to ${name}`,
      effects: { kills: name, blocksClients: true },
      id,
      mustRun: { what: name, command: `pgrep -x ${process}` },
      inject: `pgrep -x ${process} > ${pids}\nkill -${signal} $(cat ${pids})`,
      heal:
        signal === 'STOP'
          ? `pkill -CONT -x ${process}; rm -f ${pids}`
          : `{ pgrep -x ${process} >/dev/null || ${start}; } && rm -f ${pids}`,
      proven: {
        until: `${name} to be ${signal === 'KILL' ? 'gone' : 'stopped'}`,
        // Prints a line for each process that got the signal: its state, or `gone`.
        command: `[ -s ${pids} ] && for pid in $(cat ${pids}); do s=$(${stateOf} 2>/dev/null); echo "\${s:-gone}"; done`,
        accepts: (output) => output !== '' && output.split('\n').every((state) => expected.includes(state)),
      },
      proof: (output) => {
        const count = output.split('\n').length;
        const processes = count === 1 ? `${name} is` : `${count} processes of ${name} are`;
        return `${processes} ${signal === 'KILL' ? 'gone' : 'stopped'}`;
      },
      healed: {
        until: `${name} to run`,
        command: `for pid in $(pgrep -x ${process}); do ${stateOf}; done`,
        accepts: (output) =>
          output !== '' && output.split('\n').every((state) => !['T', 'Z', 'X'].includes(state)),
        withinMs: 180_000,
      },
    },
    limits,
  );
}
