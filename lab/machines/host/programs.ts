import { accessSync, constants, statSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { execa } from 'execa';
import { readOrEmpty } from '../../util/files/files.ts';
import {
  installRequirementsCommand,
  packageManagerOf,
  requirements,
  type Requirement,
} from './requirements.ts';

/** Debian keeps mke2fs here, and leaves these folders out of the PATH of ordinary users. */
const sbinFolders = ['/usr/local/sbin', '/usr/sbin', '/sbin'];

/** The facts about a host that decide what it needs. */
export interface HostKind {
  /** The environment variable PATH. */
  path: string;
  root: boolean;
  platform: NodeJS.Platform;
  /** Text of /etc/os-release; empty where there is none. */
  osRelease: string;
}

export function thisHost(env: NodeJS.ProcessEnv): HostKind {
  return {
    path: env['PATH'] ?? '',
    root: process.getuid?.() === 0,
    platform: process.platform,
    osRelease: readOrEmpty('/etc/os-release'),
  };
}

/** Returns the full path of a program in PATH or in the sbin folders; undefined if it is not found. */
export function findProgram(name: string, path: string): string | undefined {
  const fileNames = process.platform === 'win32' ? [`${name}.exe`, `${name}.bat`, `${name}.cmd`] : [name];
  return [...path.split(delimiter), ...sbinFolders]
    .filter((folder) => folder !== '')
    .flatMap((folder) => fileNames.map((each) => join(folder, each)))
    .find(isExecutable);
}

/**
 * Returns the requirements that are not installed. Starts no process, so it is cheap enough for every
 * command.
 */
export function missingRequirements(host: HostKind, wanted = requirements): Requirement[] {
  return neededOn(host, wanted).filter((each) => whereIs(each, host) === undefined);
}

export function installCommandFor(missing: readonly Requirement[], host: HostKind): string {
  return installRequirementsCommand(missing, packageManagerOf(host.osRelease, host.platform), host);
}

function neededOn({ root }: HostKind, wanted: readonly Requirement[]): Requirement[] {
  return wanted.filter(({ who }) => who === 'everyone' || !root);
}

export function whereIs(requirement: Requirement, host: Pick<HostKind, 'path'>): string | undefined {
  const { kind, name, elsewhere = '' } = requirement;
  if (kind === 'file') return statSync(name, { throwIfNoEntry: false })?.isFile() === true ? name : undefined;
  return findProgram(name, host.path) ?? (isExecutable(elsewhere) ? elsewhere : undefined);
}

/**
 * Returns the first dotted number in a program's stdout or stderr; undefined if it prints none within 5 s.
 */
export async function versionOf(program: string, argument: string): Promise<string | undefined> {
  const { all } = await execa(program, [argument], {
    timeout: 5000,
    forceKillAfterDelay: 500,
    reject: false,
    all: true,
    stdin: 'ignore',
  });
  return /\d+(?:\.\d+)+/.exec(all)?.[0];
}

export interface FoundRequirement {
  requirement: Requirement;
  where: string | undefined;
  version: string | undefined;
}

/** Returns the path and version of each requirement. For root, skips those that only other users need. */
export function findRequirements(host: HostKind, wanted = requirements): Promise<FoundRequirement[]> {
  return Promise.all(
    neededOn(host, wanted).map(async (requirement) => {
      const where = whereIs(requirement, host);
      const version = where && requirement.version && (await versionOf(where, requirement.version.argument));
      return { requirement, where, version };
    }),
  );
}

export function isOutdated(found: FoundRequirement): found is FoundRequirement & { version: string } {
  return found.version !== undefined && !isAtLeast(found.version, found.requirement.version?.least ?? '0');
}

/** Compares dotted versions number by number; a missing part counts as 0. */
export function isAtLeast(version: string, least: string): boolean {
  const have = version.split('.').map(Number);
  const want = least.split('.').map(Number);
  for (let i = 0; i < Math.max(have.length, want.length); i++) {
    const difference = (have[i] ?? 0) - (want[i] ?? 0);
    if (difference !== 0) return difference > 0;
  }
  return true;
}

export function isExecutable(file: string): boolean {
  try {
    accessSync(file, constants.X_OK);
    return statSync(file).isFile();
  } catch {
    return false;
  }
}
