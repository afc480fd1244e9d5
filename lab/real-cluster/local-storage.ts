import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { basename, dirname, isAbsolute, join, relative, sep } from 'node:path';
import { unlessThrows } from '../util/errors.ts';
import { runProgram } from '../util/programs/run-program.ts';
import { isOnNetwork, mountOf, parseMount, serverAddressOf, type Mount } from './clients/mounts.ts';

/** Where a folder of this computer is stored. */
export interface Storage {
  /** The folder's path without symbolic links. */
  path: string;
  /** The names and addresses of the servers that have it; empty for a local disk. */
  hosts: string[];
  /** Known only on Linux. */
  fileSystem?: {
    mount: Mount;
    /** `major:minor`, which all mounts of a file system share. */
    device: string;
    /** The folder's path from the root of the file system, which a bind mount does not change. */
    innerPath: string;
  };
}

/** Returns where a folder is stored, or would be if it were created. */
export async function storageOf(folder: string): Promise<Storage> {
  const { existing, path } = resolved(folder);
  // Windows resolves a network drive to \\server\share.
  if (process.platform === 'win32') return { path, hosts: hostsIn(path.replaceAll('\\', '/')) };
  if (process.platform !== 'linux') {
    const { stdout } = await runProgram('/bin/df', ['-P', existing], { timeoutMs: 10_000 });
    return { path, hosts: hostsIn(stdout.split('\n')[1] ?? '') };
  }
  const fileSystem = fileSystemOf(path);
  if (fileSystem === undefined) return { path, hosts: [] };
  return { path, hosts: hostsOfMount(fileSystem.mount), fileSystem };
}

function resolved(folder: string): { existing: string; path: string } {
  if (existsSync(folder) || dirname(folder) === folder) {
    const path = unlessThrows(() => realpathSync.native(folder)) ?? folder;
    return { existing: path, path };
  }
  const { existing, path } = resolved(dirname(folder));
  return { existing, path: join(path, basename(folder)) };
}

/** @param mountInfo the text of /proc/self/mountinfo (proc(5)) */
export function fileSystemOf(
  path: string,
  mountInfo = unlessThrows(() => readFileSync('/proc/self/mountinfo', 'utf8')) ?? '',
): Storage['fileSystem'] {
  const lines = mountInfo.split('\n').filter((line) => parseMount(line) !== undefined);
  const mounts = lines.flatMap((line) => parseMount(line) ?? []);
  const mount = mountOf(path, mounts);
  if (mount === undefined) return undefined;
  const [, , device = '', root = ''] = lines[mounts.indexOf(mount)]?.split(' ') ?? [];
  return { mount, device, innerPath: join(root.replaceAll('\\040', ' '), relative(mount.point, path)) };
}

export function hostsOfMount(mount: Mount): string[] {
  return isOnNetwork(mount) ? [...hostsIn(mount.source), serverAddressOf(mount) ?? []].flat() : [];
}

/** Returns the hosts in `//user@host/share`, `user@host:/path` or `host:port,host:port:/path`. */
function hostsIn(source: string): string[] {
  const [, ofShare, ofExport] = /^\/\/([^/]+)\/|^([^/\s]+):/.exec(source) ?? [];
  const hosts = (ofShare ?? (process.platform === 'win32' ? undefined : ofExport))?.split(',') ?? [];
  return hosts.map((host) => host.replace(/^.*@|:\d+$/g, '').toLowerCase());
}

/** Returns true if `path` is `folder`, or below it. */
export function isWithin(path: string, folder: string): boolean {
  const way = relative(folder, path);
  return way.split(sep)[0] !== '..' && !isAbsolute(way);
}
