import { Command, Option } from '@commander-js/extra-typings';
import { readFileSync } from 'node:fs';
import type { Readable } from 'node:stream';
import { timeKinds } from '../provider.ts';
import { helpLayout } from './help.ts';

const packageFile = new URL('../../package.json', import.meta.url);
const { version } = JSON.parse(readFileSync(packageFile, 'utf8')) as { version: string };

/** Creates the command-line parser with the global options, which can come before or after the command. */
export function createProgram() {
  return new Command('lab')
    .description(
      'Build a high-availability storage cluster, break it, and measure how long its clients hang.',
    )
    .usage('<command> [options]')
    .helpOption('-h, --help', 'print this help')
    .helpCommand('help [command]', 'print the help for a command')
    .option('--json', 'print the result as JSON')
    .option('-q, --quiet', 'print no progress')
    .option('-v, --verbose', 'print the evidence for a result, and stack traces of errors')
    .option('--no-color, --no-colour', 'print without colour and animation (also with NO_COLOR or CI set)')
    .addOption(
      new Option('--name <cluster>', "name of the cluster (default: the stack's name)").env('LAB_NAME'),
    )
    .addOption(
      new Option('--provider <name>', 'provider of the virtual machines (see: lab list providers)').env(
        'LAB_PROVIDER',
      ),
    )
    .addOption(
      new Option('--time <kind>', 'clock of emulated machines: virtual or real time')
        .env('LAB_TIME')
        .choices(timeKinds),
    )
    .version(version, '-V, --version', 'print the version')
    .configureHelp(helpLayout);
}

export function subcommandOf(program: Program, name: string) {
  return program.command(name);
}

export type Program = ReturnType<typeof createProgram>;
export type GlobalOptions = ReturnType<Program['opts']>;

/** A command of the program before its module has added arguments, options and an action. */
export type Subcommand = ReturnType<typeof subcommandOf>;

/** The examples at the end of a command's help. */
export type Examples = readonly (readonly [command: string, meaning: string])[];

export type OutputStream = NodeJS.WritableStream & { isTTY?: boolean; columns?: number; rows?: number };

/** The parts of the process that a command may use. */
export interface CliContext {
  cwd: string;
  env: NodeJS.ProcessEnv;
  stdin: Readable & { isTTY?: boolean };
  stdout: OutputStream;
  stderr: OutputStream;
  /** Fires at the first Ctrl-C. */
  signal: AbortSignal;
  /** The words of the command line. The parser does not tell where `--` was. */
  argv?: readonly string[];
  /**
   * Lets a command handle the next Ctrl-C, SIGTERM or SIGHUP itself. `signal` then does not fire, and the exit code is the
   * command's.
   */
  onNextInterrupt?(handler: (signal: NodeJS.Signals) => void): void;
  /** Sets the exit code of the process; without a call it is 0. */
  exitWith(code: number): void;
}
