import { appendFile, readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { HostError } from '../../util/errors.ts';
import { holdLock } from '../../util/files/file-lock.ts';
import type { Progress } from '../../util/progress.ts';
import { lastLines, runProgram } from '../../util/programs/run-program.ts';
import { pause } from '../../util/time/wait.ts';
import { combinedHostError, type Warning } from './candidates.ts';
import { installCommandFor, missingRequirements, type HostKind } from './programs.ts';
import { packageManagerOf, packagesOf, type Requirement } from './requirements.ts';
import { makeFolder } from '../../util/files/make-folder.ts';
import pRetry from 'p-retry';

export interface InstallOptions {
  host: HostKind;
  env: NodeJS.ProcessEnv;
  /** Folder for the lock and for the log of apt-get. */
  folder: string;
  progress: Progress;
  signal: AbortSignal;
  /** What has to be installed. Default: the requirements of the provider `qemu`. */
  wanted?: readonly Requirement[];
  /** Folder of apt's package lists; only tests override it. */
  aptLists?: string;
}

const installTimeoutMs = 20 * 60_000;
const busyTimeoutMs = 5 * 60_000;
/**
 * Older package lists are updated first, because they may refer to versions that the mirrors have removed.
 */
const maxListAgeMs = 24 * 3_600_000;

/**
 * Makes sure that this host has what the QEMU provider needs. As root on Debian or Ubuntu, lists and installs
 * the missing packages.
 * @throws HostError if apt-get fails, or if lab may not install packages; the hint then gives the command
 *   that installs them
 */
export async function ensureHostPackages(options: InstallOptions): Promise<void> {
  const missing = missingRequirements(options.host, options.wanted);
  if (missing.length === 0) return;
  if (!canInstall(options.host)) throw combinedHostError([missingPackagesWarning(missing, options.host)]);
  await makeFolder(options.folder);
  await using _lock = await holdLock(join(options.folder, 'apt.lock'), 'installing host packages', {
    waitMs: installTimeoutMs,
    signal: options.signal,
  });
  const missingAfterLock = missingRequirements(options.host, options.wanted);
  if (missingAfterLock.length > 0) await installPackages(missingAfterLock, options);
}

export function canInstall({ root, osRelease, platform }: HostKind): boolean {
  return root && packageManagerOf(osRelease, platform) === 'apt';
}

export function missingPackagesWarning(missing: readonly Requirement[], host: HostKind): Warning {
  return {
    why: `lab needs ${missing.map((each) => each.name).join(', ')}, which this host does not have`,
    hint: installCommandFor(missing, host),
  };
}

async function installPackages(missing: readonly Requirement[], options: InstallOptions): Promise<void> {
  const packages = packagesOf(missing, 'debian');
  await options.progress.step(`install host packages: ${packages.join(' ')}`, async (progress) => {
    for (const each of missing) progress.note(`${each.name} is missing: it ${each.why}`);
    const aptOptions = { ...options, progress };
    const updateLists = (): Promise<void> => progress.step('apt-get update', () => update(aptOptions));
    const areFresh = await hasFreshLists(options.aptLists ?? '/var/lib/apt/lists');
    if (!areFresh) await updateLists();
    const flags = ['-y', '--no-install-recommends', '-o', 'DPkg::Lock::Timeout=300'];
    const install = ['install', ...flags, ...packages];
    try {
      await aptGet(install, aptOptions);
    } catch (error) {
      if (!areFresh || !(error instanceof HostError)) throw error;
      await updateLists();
      await aptGet(install, aptOptions);
    }
  });
  const stillMissing = missingRequirements(options.host, options.wanted);
  if (stillMissing.length > 0)
    throw new HostError(
      `apt-get installed ${packages.join(' ')}, but ${stillMissing.map((each) => each.name).join(', ')} is still missing`,
      `see ${logFileIn(options.folder)}`,
    );
}

/**
 * Runs `apt-get update` up to three times, because failures are often brief, e.g. a DNS error or a mirror
 * that is syncing.
 */
async function update(options: InstallOptions): Promise<void> {
  await pRetry(() => aptGet(['update'], options), {
    retries: 2,
    minTimeout: 300,
    shouldRetry: ({ error }) => error instanceof HostError && !options.signal.aborted,
  });
}

/**
 * Runs apt-get with a time limit and logs its output. apt waits for the lock of dpkg (DPkg::Lock::Timeout),
 * but not for the lock of the package lists, so this function waits for the lists lock itself.
 */
async function aptGet(parameters: readonly string[], options: InstallOptions): Promise<void> {
  const logFile = logFileIn(options.folder);
  const deadline = performance.now() + busyTimeoutMs;
  for (;;) {
    const result = await runProgram('apt-get', parameters, {
      env: {
        ...options.env,
        PATH: options.host.path,
        DEBIAN_FRONTEND: 'noninteractive',
        LC_ALL: 'C.UTF-8',
      },
      timeoutMs: installTimeoutMs,
      graceMs: 10_000,
      signal: options.signal,
      onLine: (line) => {
        if (/^(Need to get|Fetched) /.test(line)) options.progress.note(line);
      },
    });
    await appendFile(logFile, `$ apt-get ${parameters.join(' ')}\n${result.output}\n`);
    if (result.succeeded) return;
    const busy = /Could not get lock|Unable to lock/.test(result.output);
    if (!busy || performance.now() >= deadline)
      throw new HostError(
        `apt-get ${parameters.join(' ')} ${result.how}:\n${lastLines(result.output, 12)}`,
        `the full output is in ${logFile}; 'dpkg --configure -a' repairs an interrupted installation`,
      );
    await pause(2000, options.signal);
  }
}

export function logFileIn(folder: string): string {
  return join(folder, 'apt.log');
}

async function hasFreshLists(folder: string): Promise<boolean> {
  try {
    const lists = (await readdir(folder)).filter((name) => /_Packages(?:\.|$)/.test(name));
    const ages = await Promise.all(
      lists.map(async (name) => Date.now() - (await stat(join(folder, name))).mtimeMs),
    );
    return ages.length > 0 && Math.min(...ages) < maxListAgeMs;
  } catch {
    return false;
  }
}
