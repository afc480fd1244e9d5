import type { ExecOptions, ExecResult, Machine } from '../../machines/machine.ts';
import { CommandError, TimeoutError } from '../../util/errors.ts';
import { shellQuote } from '../../util/programs/shell-quote.ts';
import { hostClock } from '../../util/time/lab-clock.ts';
import { openChannel, type Access } from '../access/channel.ts';
import { endWithin } from '../access/start-program.ts';
import { startFailure } from '../access/unreachable.ts';
import type { Server } from '../targets.ts';

/** A server of a real cluster. lab only asks it questions. */
export type ServerMachine = Pick<Machine, 'name' | 'exec'>;

export interface ServerAccess extends Access {
  sudo: boolean;
  /** The files that lab may read besides the journal. */
  logFiles?: readonly string[];
}

/**
 * Returns the command that starts a shell on a server. bash reads no further than the command that it runs.
 */
export const shellOf = ({ sudo }: ServerAccess): [string, ...string[]] =>
  sudo ? ['sudo', '-n', 'bash'] : ['bash'];

/** What a login prints before this line, such as a banner, is not part of the answer. */
const answerBegins = 'lab-answer';
const loginMs = 15_000;

export function serverMachine(access: ServerAccess, server: Server): ServerMachine {
  return { name: server.name, exec: (command, options = {}) => ask(access, server, command, options) };
}

async function ask(
  access: ServerAccess,
  { name, destination }: Server,
  command: string,
  { timeoutMs = 60_000, signal, input = '', allowFailure = false }: ExecOptions,
): Promise<ExecResult> {
  const lines: string[] = [];
  const channel = openChannel(access, destination, shellOf(access), (line) => void lines.push(line));
  const limited = `timeout ${Math.ceil(timeoutMs / 1000)} sh -c ${shellQuote(command)}`;
  channel.write(
    `export LC_ALL=C PATH="$PATH:/usr/sbin:/sbin"; cd /; echo; echo ${answerBegins}; exec ${limited}\n`,
  );
  if (typeof input === 'string') channel.write(input);
  channel.close();
  const deadlineMs = hostClock.nowMs() + timeoutMs + loginMs;
  const end = await endWithin(channel, timeoutMs + loginMs, signal);
  if (!lines.includes(answerBegins)) throw startFailure(destination, shellOf(access), end);
  if (hostClock.nowMs() >= deadlineMs) throw new TimeoutError(`an answer of ${name}`, timeoutMs, 'no answer');
  if (end.status !== 0 && !allowFailure)
    throw new CommandError(name, 'a question', end.status, end.complaint);
  const answer = lines.slice(lines.indexOf(answerBegins) + 1);
  return { stdout: answer.map((line) => `${line}\n`).join(''), stderr: end.complaint, status: end.status };
}
