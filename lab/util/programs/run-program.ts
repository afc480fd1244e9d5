import { existsSync } from 'node:fs';
import { execa, execaSync } from 'execa';
import { HostError, InterruptedError } from '../errors.ts';
import { hostWork } from '../time/lab-clock.ts';

export interface ProgramOptions {
  timeoutMs: number;
  cwd?: string;
  /** Added to the environment of this process. */
  env?: Readonly<NodeJS.ProcessEnv>;
  /** Its standard input; empty by default. */
  input?: string;
  signal?: AbortSignal | undefined;
  /**
   * The signal that stops the program on an interrupt or a timeout. If given, Linux also sends it when this
   * process dies, even by kill -9.
   */
  endWith?: 'INT' | 'TERM';
  /** The time between that signal and SIGKILL; 5 s by default. */
  graceMs?: number;
  /** True for a program that goes into the background and outlives this process. */
  detaches?: boolean;
  /** Called with each line of stdout or stderr as it is printed. If it throws, the program is stopped. */
  onLine?: (line: string) => void;
}

export interface ProgramEnd {
  succeeded: boolean;
  /** Undefined when a signal ended it. */
  status: number | undefined;
  timedOut: boolean;
  /** A description for messages, e.g. `ended with status 1` or `did not end within 60 s`. */
  how: string;
  stdout: string;
  stderr: string;
  /** Both streams, in the order in which they were printed. */
  output: string;
}

const defaultGraceMs = 5000;

/**
 * Runs a program on this host and waits until it exits. A non-zero exit status is returned, not thrown.
 * @throws HostError when it cannot be started; InterruptedError when the signal fires
 */
export async function runProgram(
  program: string,
  args: readonly string[],
  options: ProgramOptions,
): Promise<ProgramEnd> {
  const { timeoutMs, cwd, signal, endWith, graceMs = defaultGraceMs, onLine } = options;
  if (isAborted(signal)) throw new InterruptedError();
  const [file, ...words] = [...(endWith === undefined ? [] : diesWithParent(endWith)), program];
  const running = start(file, [...words, ...args], options);
  let closeStreams: NodeJS.Timeout | undefined;
  const stop = (): void => {
    if (closeStreams !== undefined) return;
    // Close the output streams after the grace period, because a surviving child of the program could keep
    // them open.
    closeStreams = setTimeout(() => {
      for (const stream of [running.stdout, running.stderr]) stream.destroy();
    }, graceMs + 1000);
    const { exitCode, signalCode } = running.nodeChildProcess;
    if (exitCode === null && signalCode === null) killChildren(String(running.pid), endWith);
    running.kill();
  };
  const limit = setTimeout(stop, timeoutMs);
  signal?.addEventListener('abort', stop);
  const end = async (): Promise<Awaited<typeof running>> => {
    for await (const line of onLine === undefined ? [] : running.iterable({ from: 'all' }))
      try {
        onLine?.(line);
      } catch (error) {
        stop(); // Leaving the loop waits for the program to exit.
        throw error;
      }
    return await running;
  };
  const result = await hostWork(
    end().finally(() => {
      signal?.removeEventListener('abort', stop);
      clearTimeout(limit);
      clearTimeout(closeStreams);
    }),
  );
  if (isAborted(signal)) throw new InterruptedError();
  const { exitCode: status, stdout, stderr, all: output } = result;
  const timedOut = closeStreams !== undefined;
  // If the program is started through setpriv(1), a missing program shows as status 127 and an error from
  // setpriv, not as ENOENT.
  if (endWith !== undefined && status === 127 && /^setpriv: /.test(output)) throw notInstalled(program);
  if (result.code === 'ENOENT' && (cwd === undefined || existsSync(cwd))) throw notInstalled(file);
  if (status === undefined && !timedOut && !result.isTerminated)
    throw new HostError(
      `cannot run ${program}: ${result.originalMessage ?? 'no reason given'}`,
      'lab doctor',
    );
  const how = timedOut ? `did not end within ${timeoutMs / 1000} s` : endInWords(status, result.signal);
  return { succeeded: status === 0 && !timedOut, status, timedOut, how, stdout, stderr, output };
}

function start(file: string, args: readonly string[], options: ProgramOptions) {
  const { cwd, env, input, endWith = 'TERM', graceMs = defaultGraceMs, detaches = false } = options;
  return execa(file, args, {
    all: true,
    reject: false,
    killSignal: `SIG${endWith}`,
    forceKillAfterDelay: graceMs,
    cleanup: !detaches,
    ...(input === undefined ? { stdin: 'ignore' } : { input }),
    ...(cwd === undefined ? {} : { cwd }),
    ...(env === undefined ? {} : { env }),
  });
}

const notInstalled = (program: string): HostError =>
  new HostError(`${program} is not installed`, 'lab doctor shows how to install it');

function endInWords(status: number | undefined, signal = 'a signal'): string {
  return status === undefined ? `was ended by ${signal}` : `ended with status ${status}`;
}

/**
 * Stops the children of a process. On Windows and macOS, `vagrant` is only a launcher, and its Ruby child
 * would keep running.
 */
function killChildren(pid: string, signal = 'TERM'): void {
  const options = { reject: false, timeout: 10_000 };
  if (process.platform === 'win32') execaSync('taskkill', ['/T', '/F', '/PID', pid], options);
  if (process.platform === 'darwin') execaSync('pkill', [`-${signal}`, '-P', pid], options);
}

/**
 * Reads `aborted` through a function, because TypeScript assumes that it cannot change during an await and
 * rejects a second test.
 */
function isAborted(signal: AbortSignal | undefined): boolean {
  return signal?.aborted === true;
}

export function lastLines(text: string, count: number): string {
  return text.trim().split('\n').slice(-count).join('\n');
}

/**
 * Returns a command prefix that makes Linux signal the command when this process dies, even by kill -9
 * (prctl(2), PR_SET_PDEATHSIG).
 */
export function diesWithParent(signal: 'TERM' | 'KILL' | 'INT'): string[] {
  return process.platform === 'linux' ? ['setpriv', '--pdeathsig', signal] : [];
}
