import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, realpathSync } from 'node:fs';
import { dirname, extname, join, posix, win32 } from 'node:path';
import { isExecutable } from '../../machines/host/programs.ts';
import { HostError, InfrastructureError } from '../../util/errors.ts';
import { runProgram } from '../../util/programs/run-program.ts';
import { reconnecting, refusalOf } from './refusal.ts';

/** The programs of VirtualBox that lab uses. */
export interface VirtualBoxTools {
  /** Time on a monotonic clock. */
  nowMs(): number;
  /**
   * Runs one VBoxManage command and returns its stdout.
   * @throws HostError when VirtualBox is missing or cannot run machines; VBoxManageRefusal with the reason
   */
  manage(args: readonly string[], timeoutMs?: number): Promise<string>;
  /**
   * Starts a machine paused, which VBoxManage startvm cannot do. Returns once its process has started; if
   * that process ends, `failed` resolves with its output.
   */
  startPaused(id: string): Promise<StartingMachine>;
  /** @throws HostError if the program for `startPaused` is missing */
  ensureCanStartPaused(): void;
}

export interface StartingMachine {
  /** Resolves with the output of VBoxHeadless when it exits. Stays pending while the machine runs. */
  failed: Promise<string>;
  /** Detaches from the process, which continues. */
  release(): void;
}

/** Most commands answer within 0.1 s; the first command takes a few seconds, because it starts VBoxSVC. */
const commandTimeoutMs = 60_000;

/**
 * Wraps the installed VirtualBox. VBoxManage is located on first use, so this call works even if it is
 * missing.
 */
export function installedTools(env: NodeJS.ProcessEnv): VirtualBoxTools {
  let found: string | undefined;
  const program = (): string => {
    found ??= findVBoxManage(env, process.platform);
    if (found === undefined)
      throw new HostError('VirtualBox is not installed (VBoxManage was not found)', 'run lab doctor');
    return found;
  };
  let previousCommand: Promise<unknown> = Promise.resolve();
  return {
    nowMs: () => performance.now(),
    manage: async (args, timeoutMs = commandTimeoutMs) => {
      // Commands run one at a time. If several start at once, one of them sometimes takes ten seconds to
      // reach VBoxSVC.
      const running = previousCommand.then(() =>
        reconnecting(() => runVBoxManage(program(), args, timeoutMs)),
      );
      previousCommand = running.catch(() => undefined);
      return await running;
    },
    startPaused: async (id) => await spawnHeadless(findVBoxHeadless(program()), id),
    ensureCanStartPaused: () => void findVBoxHeadless(program()),
  };
}

/** Where VBoxManage may be, in the order of preference. */
export function vboxManagePlaces(env: NodeJS.ProcessEnv, platform: NodeJS.Platform): string[] {
  const windows = platform === 'win32';
  const flavour = windows ? win32 : posix;
  const program = windows ? 'VBoxManage.exe' : 'VBoxManage';
  const path = env['PATH'] ?? env['Path'] ?? '';
  // VirtualBox's installer for Windows sets these and leaves PATH alone.
  const installed = windows ? [env['VBOX_MSI_INSTALL_PATH'], env['VBOX_INSTALL_PATH']] : [];
  const usual =
    platform === 'darwin' ? ['/usr/local/bin', '/Applications/VirtualBox.app/Contents/MacOS'] : [];
  return [...path.split(flavour.delimiter), ...installed, ...usual]
    .filter((folder) => folder !== undefined && folder !== '')
    .map((folder) => flavour.join(folder ?? '', program));
}

export function findVBoxManage(env: NodeJS.ProcessEnv, platform: NodeJS.Platform): string | undefined {
  return vboxManagePlaces(env, platform).find(isExecutable);
}

/**
 * Returns VBoxHeadless, which lies beside VBoxManage, or beside the file that VBoxManage is a link to.
 * @throws HostError if it is not there
 */
export function findVBoxHeadless(manage: string): string {
  const places = [manage, realpathSync(manage)].map((file) =>
    join(dirname(file), `VBoxHeadless${extname(manage)}`),
  );
  const found = places.find((file) => existsSync(file));
  if (found !== undefined) return found;
  throw new HostError(
    `there is no VBoxHeadless beside ${manage}; restoring a cluster needs it`,
    "put VirtualBox's own folder first in PATH",
  );
}

/** Forces English messages, which the error patterns expect, while keeping file names in UTF-8. */
const englishLocale = { LC_ALL: 'C.UTF-8', LANG: 'C.UTF-8', LANGUAGE: 'C' };

/** @throws HostError, VBoxManageRefusal; InfrastructureError when it does not end in time */
export async function runVBoxManage(
  program: string,
  args: readonly string[],
  timeoutMs: number,
): Promise<string> {
  const result = await runProgram(program, args, { timeoutMs, env: englishLocale });
  // Check stderr too, because some commands fail with exit status 0: discardstate, or modifyvm with a
  // nonexistent NIC.
  if (result.succeeded && !/^VBoxManage(?:\.exe)?: error: /m.test(result.stderr)) return result.stdout;
  const command = `VBoxManage ${args.join(' ')}`;
  if (result.timedOut)
    throw new InfrastructureError(
      `${command} ${result.how}`,
      'end the processes VBoxSVC and VBoxHeadless if they hang',
    );
  // Some refusals go to stdout, mixed with the normal output.
  const onStdout = /^This machine does not have any snapshots/m.exec(result.stdout)?.[0] ?? '';
  throw refusalOf(command, `${result.stderr}\n${onStdout}`, result.status);
}

/**
 * Starts a machine paused (see VBoxHeadless(1)). The process is detached, because a signal to lab's process
 * group would otherwise make VBoxHeadless save the machine and exit.
 */
async function spawnHeadless(program: string, id: string): Promise<StartingMachine> {
  const child = spawn(program, ['--startvm', id, '--start-paused'], {
    detached: true,
    cwd: '/',
    stdio: ['ignore', 'pipe', 'pipe'],
    env: { ...process.env, ...englishLocale },
    windowsHide: true,
  });
  let output = '';
  const read = (chunk: Buffer): void => {
    if (output.length < 10_000) output += chunk.toString('utf8');
  };
  child.stdout.on('data', read);
  child.stderr.on('data', read);
  const failed = new Promise<string>((resolve) => {
    child.once('close', (status, signal) => {
      resolve(`${output.trim()} (ended with ${signal ?? `status ${String(status)}`})`.trim());
    });
  });
  try {
    await once(child, 'spawn');
  } catch (error) {
    throw new HostError(`cannot run ${program}`, 'run lab doctor', error);
  }
  return {
    failed,
    release: () => {
      child.stdout.destroy();
      child.stderr.destroy();
      child.unref();
    },
  };
}

/**
 * Returns the version (the last line, e.g. `7.0.20r163906`) and any warning that VirtualBox's wrapper script
 * printed on stdout before it.
 */
export function parseVersion(stdout: string): { version: string | undefined; warning: string | undefined } {
  const lines = stdout
    .split(/\r?\n/)
    .map((line) => line.trim())
    .filter((line) => line !== '');
  const last = lines.at(-1) ?? '';
  const version = /^\d+\.\d+\.\d+/.test(last) ? last : undefined;
  const before = (version === undefined ? lines : lines.slice(0, -1)).join(' ');
  return { version, warning: before === '' ? undefined : before };
}
