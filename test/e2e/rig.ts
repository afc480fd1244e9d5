import { readFileSync, readdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { diesWithParent } from '../../lab/util/programs/run-program.ts';
import { privateRuntimeIn } from '../private-runtime.ts';
import { sweptFolder } from '../swept-folder.ts';

const packageFolder = dirname(dirname(import.meta.dirname));

/**
 * Where the tests' lab lives, apart from every other lab of this user. Images and base machines come from the
 * common cache.
 */
export const { folder: workFolder } = sweptFolder(
  join(tmpdir(), 'lab-e2e-'),
  process.env['LAB_TEST_KEEP'] !== undefined,
);
export const runtimeFolder = privateRuntimeIn(workFolder);
// Otherwise `lab down --all` would stop the developer's own Vagrant labs.
process.env['XDG_STATE_HOME'] = join(workFolder, 'state');

export interface Outcome {
  status: number | undefined;
  stdout: string;
  stderr: string;
}

export function startLab(args: readonly string[], input?: string, env: Record<string, string> = {}) {
  const [program, ...words] = [...diesWithParent('KILL'), process.execPath];
  return execa(program, [...words, join(packageFolder, 'bin', 'lab.js'), ...args], {
    cwd: workFolder,
    env: { LAB_PROVIDER: 'qemu', NO_COLOR: '1', ...env },
    reject: false,
    ...(input === undefined ? { stdin: 'ignore' } : { input }),
    // A tuning on a slow host needs most of this.
    timeout: 50 * 60_000,
    maxBuffer: 100_000_000,
  });
}

/** Runs the real command to its end. */
export async function lab(...args: string[]): Promise<Outcome> {
  const result = await startLab(args);
  return { status: result.exitCode, stdout: result.stdout, stderr: result.stderr };
}

/** Runs the real command with this on its standard input. */
export async function labFed(input: string, ...args: string[]): Promise<Outcome> {
  const result = await startLab(args, input);
  return { status: result.exitCode, stdout: result.stdout, stderr: result.stderr };
}

/**
 * Starts the real command and, once its standard error matches, does something to it or beside it; then waits
 * for its end.
 * @throws Error when it ended without ever matching
 */
export async function labWhen<T>(
  pattern: RegExp,
  act: (running: { kill: (signal: NodeJS.Signals) => void }) => T | Promise<T>,
  ...args: string[]
): Promise<Outcome & { acted: T }> {
  const running = startLab(args);
  let seen = '';
  let acted: Promise<T> | undefined;
  running.stderr.on('data', (chunk: Buffer) => {
    seen += chunk.toString();
    if (acted !== undefined || !pattern.test(seen)) return;
    acted = Promise.resolve(act({ kill: (signal) => running.kill(signal) }));
    acted.catch(() => running.kill('SIGKILL'));
  });
  const result = await running;
  if (acted === undefined)
    throw new Error(`${args.join(' ')} ended without saying ${String(pattern)}:\n${seen}`);
  return {
    status: result.exitCode,
    stdout: result.stdout,
    stderr: result.stderr,
    acted: await acted,
  };
}

/** Processes of the tests' labs: machines and fabrics have the runtime folder on their command line. */
export function processesLeft(): string[] {
  return readdirSync('/proc')
    .filter((entry) => /^\d+$/.test(entry))
    .flatMap((pid) => {
      try {
        const words = readFileSync(join('/proc', pid, 'cmdline'), 'utf8').replaceAll('\0', ' ');
        return words.includes(runtimeFolder) ? [`${pid} ${words}`] : [];
      } catch {
        return [];
      }
    });
}

/** Everything that is left in the runtime folder. */
export function runtimeFilesLeft(): string[] {
  try {
    return readdirSync(runtimeFolder, { recursive: true }).map(String);
  } catch {
    return [];
  }
}

/** The pid of a node's machine. */
export function machinePid(node: string): number {
  const file = readdirSync(runtimeFolder, { recursive: true })
    .map(String)
    .find((entry) => entry.endsWith(`/${node}.pid`));
  if (file === undefined) throw new Error(`no machine of ${node} in ${runtimeFolder}`);
  return Number(readFileSync(join(runtimeFolder, file), 'utf8'));
}
