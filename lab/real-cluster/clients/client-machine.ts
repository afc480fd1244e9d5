import type { ExecOptions, ExecResult, Machine } from '../../machines/machine.ts';
import {
  CommandError,
  HostError,
  InfrastructureError,
  InterruptedError,
  TimeoutError,
} from '../../util/errors.ts';
import { commandInBrief, guestProgram, perlCommand } from '../../util/programs/guest-program.ts';
import type { Keeper } from './keeper.ts';

/**
 * A client of a real cluster. Unlike a machine of a lab, it has no power switch, no clock to set and no
 * upload, and its commands run as the user who has logged in.
 */
export type ClientMachine = Pick<Machine, 'name' | 'exec' | 'stream' | 'monotonicClock'>;

export function clientMachine(name: string, keeper: Keeper): ClientMachine {
  return {
    name,
    monotonicClock: keeper.monotonicClock,
    stream: (command, onLine) => Promise.resolve(keeper.start(command, { onLine })),
    exec: (command, options = {}) => runToEnd(name, keeper, command, options),
  };
}

/** The time limit of each command that prepares a client. */
export const preparationMs = 30_000;

/** Returns the shell command that runs a Perl program of this folder. */
export const clientScript = (file: string, ...args: (string | number)[]): string =>
  `exec ${perlCommand(guestProgram(new URL(file, import.meta.url)), ...args)}`;

/** Returns the first of some programs that a client has. @throws HostError if it has none */
export async function programOn(
  { machine, where }: { machine: ClientMachine; where: string },
  names: readonly string[],
  packages: string,
  signal: AbortSignal,
): Promise<string> {
  const options = { timeoutMs: preparationMs, signal, allowFailure: true };
  for (const name of names) if ((await machine.exec(`command -v ${name}`, options)).status === 0) return name;
  throw new HostError(`${where} has no program ${names.join(' or ')}`, `install it there: ${packages}`);
}

/** The keeper enforces the time limit, so a broken connection does not use it up. */
async function runToEnd(
  name: string,
  keeper: Keeper,
  command: string,
  { timeoutMs = 60_000, signal, input, allowFailure = false }: ExecOptions,
): Promise<ExecResult> {
  if (signal?.aborted === true) throw new InterruptedError();
  const output = lineCollector();
  const complaints: string[] = [];
  const job = keeper.start(command, {
    onLine: output.add,
    onComplaint: (line) => void complaints.push(`${line}\n`),
  });
  if (typeof input === 'string' && input !== '') job.write(input);
  const status = await new Promise<number | null>((resolve, reject) => {
    const interrupt = (): void => {
      void job.stop(0);
      reject(new InterruptedError());
    };
    signal?.addEventListener('abort', interrupt, { once: true });
    void job.stop(timeoutMs).then((ended) => {
      signal?.removeEventListener('abort', interrupt);
      resolve(ended);
    });
  });
  if (keeper.whyLost !== undefined) throw new InfrastructureError(`lab has lost ${name}: ${keeper.whyLost}`);
  if (status === null) throw new TimeoutError(`a command on ${name}`, timeoutMs, 'no answer');
  const result = { stdout: output.text(), stderr: complaints.join(''), status };
  if (status !== 0 && !allowFailure)
    throw new CommandError(name, commandInBrief(command), status, result.stderr);
  return result;
}

const linesPerBlock = 500;

/** Joins lines as they come. A read-back has so many that keeping each by itself would double the memory. */
function lineCollector(): { add: (line: string) => void; text: () => string } {
  const blocks: Buffer[] = [];
  let lines: string[] = [];
  const closeBlock = (): void => {
    blocks.push(Buffer.from(lines.map((line) => `${line}\n`).join('')));
    lines = [];
  };
  return {
    add: (line) => {
      if (lines.push(line) === linesPerBlock) closeBlock();
    },
    text: () => {
      closeBlock();
      return Buffer.concat(blocks.splice(0)).toString();
    },
  };
}
