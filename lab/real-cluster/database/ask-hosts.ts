import { clientProgram } from '../../run/writers/client-program.ts';
import { perlCommand } from '../../util/programs/guest-program.ts';
import type { ClientMachine } from '../clients/client-machine.ts';
import { parseServerState, type ServerState } from './server-state.ts';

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
  /** It runs only on a primary. */
  sql?: string;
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
  { known, stateSql, sql = '', logins }: Question,
  { timeoutMs, signal }: Limits,
): Promise<Answer[]> {
  const program = clientProgram('ask-database');
  const command = perlCommand(program, knownArgument(known), stateSql, timeoutMs, sql, ...logins);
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

export const noAnswerWithin = (timeoutMs: number): string => `no answer within ${timeoutMs / 1000} s`;
