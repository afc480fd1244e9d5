import { clientProgram } from '../../run/writers/client-program.ts';
import { perlCommand } from '../../util/programs/guest-program.ts';
import type { ClientMachine } from '../clients/client-machine.ts';
import type { Host } from './database.ts';
import { parseServerState, type HostState, type ServerState } from './server-state.ts';

export interface Limits {
  timeoutMs: number;
  signal: AbortSignal;
}

/** What a login has led to. */
export interface Answer {
  server: ServerState | undefined;
  /** True if the SQL has run, and succeeded. */
  isDone: boolean;
  /** What the client program has printed, with its errors. */
  output: string;
}

export interface Question {
  /** What earlier answers have shown. Without any, the cluster is taken to be healthy. */
  known: readonly ServerState[];
  stateSql: string;
  /** It runs only on a primary, and must print `lab-done` at its end. */
  sql?: string;
  /** Unless this is set, the server must also be proven to be the present primary. */
  onlyReads?: boolean;
  logins: readonly string[];
}

/** A host that hangs must not delay the answers of the others for long. */
export const stateLimitMs = 10_000;
const marginMs = 10_000;

export const knownArgument = (known: readonly ServerState[]): string =>
  known.map(({ line }) => line).join('\n');

/** Asks all logins at once what their servers are. Returns an answer for each. @throws LabError */
export async function askHosts(
  machine: ClientMachine,
  { known, stateSql, sql = '', onlyReads = false, logins }: Question,
  { timeoutMs, signal }: Limits,
): Promise<Answer[]> {
  const program = clientProgram('ask-database');
  const words = [knownArgument(known), stateSql, timeoutMs, sql, Number(!onlyReads), ...logins];
  const command = perlCommand(program, ...words);
  const { stdout } = await machine.exec(`exec ${command}`, { timeoutMs: timeoutMs + marginMs, signal });
  return stdout
    .split(/^lab-host /m)
    .slice(1)
    .map((part) => {
      const [head = '', outcome, state = ''] = /^(\w+) (.*)\n/.exec(part) ?? [];
      const output = outcome === 'late' ? noAnswerWithin(timeoutMs) : part.slice(head.length);
      return { server: parseServerState(state), isDone: outcome === 'done', output };
    });
}

/** What the client programs print if no server has spoken to them. Any other failure is a sign of life. */
const silence =
  /^no answer within|Connection refused|time(?:out expired|d out)|No route to host|is unreachable|could not translate host name|Is the server running|closed the connection unexpectedly|Can't connect to|Unknown (?:MySQL )?server host|initial communication packet/m;

export function isRefusal({ server, output }: Pick<Answer, 'server' | 'output'>): boolean {
  // Such a standby of PostgreSQL accepts no login, but has said what it is.
  if (server !== undefined || output.includes('Hot standby mode is disabled')) return false;
  // psql tries each address of a name, and only one of them may have answered.
  return output.includes('FATAL:') || !silence.test(output);
}

export function hostStatesOf(hosts: readonly Pick<Host, 'name'>[], answers: readonly Answer[]): HostState[] {
  return hosts.map(({ name }, n) => {
    const answer = answers[n];
    return { host: name, server: answer?.server, refuses: answer !== undefined && isRefusal(answer) };
  });
}

export const noAnswerWithin = (timeoutMs: number): string => `no answer within ${timeoutMs / 1000} s`;
