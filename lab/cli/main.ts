import { CommanderError } from '@commander-js/extra-typings';
import { setTimeout as pause } from 'node:timers/promises';
import { InterruptedError, UsageError, exitCode, firstError, messageOf } from '../util/errors.ts';
import { asLabError } from '../util/files/file-errors.ts';
import { createProgram, type CliContext } from './program.ts';
import { printNote } from './output.ts';
import { commandNameOf, knownCommands } from './load-commands.ts';

const flushTimeoutMs = 10_000;

/** Runs one command line and ends the process with its exit code (docs/reference/command-line.md). */
export async function main(argv: readonly string[]): Promise<never> {
  unsetEmptyVariables(process.env);
  hideArguments(argv);
  const interruption = listenForInterrupts();
  const output = outliveOutputErrors();
  const code = await runCommandLine(argv, {
    cwd: process.cwd(),
    env: process.env,
    stdin: process.stdin,
    stdout: process.stdout,
    stderr: process.stderr,
    ...interruption,
  });
  await flush(process.stdout);
  const { failure } = output;
  if (failure !== undefined)
    process.stderr.write(
      `error: cannot write to standard output: ${failure.message}\nhint: the command went on, and has saved its runs, if any; 'lab list runs' lists them\n`,
    );
  await flush(process.stderr);
  if (interruption.signal.aborted) process.exit(exitCode.interrupted);
  process.exit(failure !== undefined && code <= exitCode.unknown ? exitCode.unavailable : code);
}

/** Writes to a pipe are asynchronous in Node.js, so exiting at once would truncate the output. */
async function flush(stream: NodeJS.WriteStream): Promise<void> {
  if (stream.writableLength > 0)
    await Promise.race([new Promise((done) => stream.write('', done)), pause(flushTimeoutMs)]);
  // The error of a write arrives later.
  await pause(0);
}

/** Every user of the host can see the arguments of a process, and a command or a query may be among them. */
function hideArguments(argv: readonly string[]): void {
  if (argv.some((each) => /^--(?:client(?:=|$)|$)|client\.(?:command|verify)=|:\/\/.*[?;&]/s.test(each)))
    process.title = `lab ${commandNameOf(argv) ?? ''}`;
}

/** Removes empty LAB_* variables, because CI systems pass a missing secret as an empty string. */
function unsetEmptyVariables(env: NodeJS.ProcessEnv): void {
  for (const [name, value] of Object.entries(env))
    if (name.startsWith('LAB_') && value === '') Reflect.deleteProperty(env, name);
}

/** Runs one command line and prints errors on stderr. Returns the exit code. */
export async function runCommandLine(
  argv: readonly string[],
  process: Omit<CliContext, 'exitWith'>,
): Promise<number> {
  let code: number = exitCode.pass;
  const context: CliContext = {
    ...process,
    argv,
    exitWith: (asked) => {
      code = asked;
    },
  };
  const commandName = commandNameOf(argv);
  // Configure error handling first, because a command inherits it at the moment it is added.
  const program = createProgram()
    .exitOverride()
    .configureOutput({
      writeOut: (text) => context.stdout.write(text),
      writeErr: () => undefined,
      outputError: () => undefined,
      getOutHelpWidth: () => context.stdout.columns ?? 100,
    });
  try {
    for (const known of knownCommands) {
      if (known.name === commandName) await known.addTo(program, context);
      else program.command(known.name).description(known.summary);
    }
    await program.parseAsync(argv, { from: 'user' });
    return code;
  } catch (error) {
    if (error instanceof CommanderError && error.exitCode === 0) return exitCode.pass;
    if (error instanceof CommanderError && error.code === 'commander.help' && commandName === undefined) {
      context.stderr.write(program.helpInformation());
      return exitCode.usage;
    }
    const shown = error instanceof CommanderError ? usageErrorOf(error, commandName) : error;
    return printError(shown, context, argv.includes('--verbose') || argv.includes('-v'));
  }
}

/** Returns the exit code. */
function printError(thrown: unknown, context: CliContext, verbose: boolean): number {
  const error = firstError(thrown);
  if (error instanceof InterruptedError || (error instanceof Error && error.name === 'AbortError')) {
    printNote(context, 'interrupted');
    return exitCode.interrupted;
  }
  const known = asLabError(error);
  const hint = known ? known.hint : 'this is a bug in lab; please report it with the output of --verbose';
  printNote(context, `error: ${messageOf(error)}`);
  if (hint !== undefined) printNote(context, `hint: ${hint}`);
  if (verbose) printNote(context, stackTraceOf(thrown));
  return known?.exitCode ?? exitCode.bug;
}

function usageErrorOf(error: CommanderError, command = ''): UsageError {
  const known = knownCommands.some(({ name }) => name === command);
  const help = known ? `see 'lab ${command} --help'` : "'lab --help' lists the commands";
  if (error.code === 'commander.help')
    return new UsageError(known ? 'no command given' : `unknown command '${command}'`, help);
  const [first = '', ...rest] = error.message.replace(/^error: /, '').split('\n');
  const suggestion = /^\((.*)\)$/.exec(rest.join(' '))?.[1]?.replace(/^Did/, 'did');
  const commandHint =
    error.code === 'commander.unknownCommand' && Object.hasOwn(commandHints, command)
      ? commandHints[command]
      : undefined;
  return new UsageError(first, commandHint ?? suggestion ?? help);
}

function stackTraceOf(error: unknown): string {
  if (error instanceof SuppressedError)
    return `${stackTraceOf(error.suppressed)}\nthe clean-up failed too: ${stackTraceOf(error.error)}`;
  if (!(error instanceof Error)) return String(error);
  const trace = error.stack ?? error.message;
  return error.cause === undefined ? trace : `${trace}\ncaused by: ${stackTraceOf(error.cause)}`;
}

/** The first Ctrl-C makes lab heal its faults and clean up; the second exits at once. */
function listenForInterrupts(): Required<Pick<CliContext, 'signal' | 'onNextInterrupt'>> {
  const controller = new AbortController();
  let ownHandler: ((signal: NodeJS.Signals) => void) | undefined;
  const interrupt = (): void => {
    if (controller.signal.aborted) process.exit(exitCode.interrupted);
    process.stderr.write('\ninterrupted: healing faults and cleaning up (Ctrl-C again exits at once)\n');
    controller.abort(new InterruptedError());
  };
  const onSignal = (signal: NodeJS.Signals): void => {
    const handler = ownHandler ?? interrupt;
    ownHandler = undefined;
    handler(signal);
  };
  for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(name, onSignal);
  return { signal: controller.signal, onNextInterrupt: (handler) => (ownHandler = handler) };
}

/**
 * Lets a command finish, clean up and save its runs, whatever happens to its output. The result gets the first
 * error of stdout, unless its reader has only left early, as in `lab list | head -1`.
 */
function outliveOutputErrors(): { failure?: Error } {
  const output: { failure?: Error } = {};
  process.stderr.on('error', () => undefined);
  process.stdout.on('error', (error: NodeJS.ErrnoException) => {
    const isClosedTerminal = error.code === 'EIO' && process.stdout.isTTY;
    if (error.code !== 'EPIPE' && !isClosedTerminal) output.failure ??= error;
  });
  return output;
}

const firstScenario = 'lab scenario hard-halt --stack heartbeat-sarge';
const runHint = `'${firstScenario}' runs a scenario`;
const deleteHint = "'lab down --purge' deletes a cluster";

/** Hints for commands that users often try, but that lab does not have. */
const commandHints: Readonly<Record<string, string>> = {
  run: runHint,
  test: runHint,
  bench: runHint,
  halt: `'${firstScenario}' halts a server and measures the clients; 'lab down' stops a cluster`,
  start: "'lab up <stack>' starts a cluster",
  create: "'lab up <stack>' starts a cluster",
  init: "'lab up <stack>' starts a cluster; nothing needs to be prepared",
  stop: "'lab down' stops a cluster",
  destroy: deleteHint,
  delete: deleteHint,
  remove: deleteHint,
  rm: deleteHint,
  clean: `${deleteHint}; 'lab prune' shows what is using disk space`,
  rerun: "'lab scenario --failed' repeats what failed",
  retry: "'lab scenario --failed' repeats what failed",
  repeat: "'lab scenario <name> --repeat 5' repeats a scenario, 'lab scenario --failed' what failed",
  ls: "'lab list' lists stacks, scenarios and providers, 'lab status' the clusters",
  ps: "'lab status' shows running clusters",
  stacks: "'lab list stacks' lists them",
  scenarios: "'lab list scenarios' lists them",
  faults: "'lab list faults' lists them",
  runs: "'lab list runs' lists them",
  settings: "'lab list settings <stack>' lists them",
  shell: "'lab ssh <node>' opens a shell",
  version: "'lab --version' prints the version",
};
