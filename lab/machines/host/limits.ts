import { dirname, join } from 'node:path';
import { readOrEmpty } from '../../util/files/files.ts';

/** The limits that control groups set for this process, e.g. in a container; Infinity if there is none. */
export interface Limits {
  cores: number;
  freeMemoryMib: number;
}

/**
 * File names of both versions of control groups (Linux, Documentation/admin-guide/cgroup-v2.rst and
 * cgroup-v1/memory.rst).
 */
const memoryFiles = [
  { limit: 'memory.max', used: 'memory.current', cache: /^(?:in)?active_file (\d+)$/gm },
  {
    limit: 'memory.limit_in_bytes',
    used: 'memory.usage_in_bytes',
    cache: /^total_(?:in)?active_file (\d+)$/gm,
  },
];

/** @param root the folder that contains /proc and /sys */
export function limitsOf(root = '/'): Limits {
  return {
    cores: Math.min(...cgroupFoldersOf(root, 'cpu').map(coresOf)),
    freeMemoryMib: Math.floor(Math.min(...cgroupFoldersOf(root, 'memory').flatMap(freeBytesOf)) / 2 ** 20),
  };
}

/**
 * Returns the folders of this process's cgroup and of all its ancestors. A container sees its own group as
 * the topmost one.
 */
function cgroupFoldersOf(root: string, controller: string): string[] {
  return textOf(root, 'proc/self/cgroup')
    .split('\n')
    .flatMap((line) => {
      const [, names, own] = /^\d+:([^:]*):(\/.*)$/.exec(line) ?? [];
      if (names === undefined || own === undefined) return [];
      if (names !== '' && !names.split(',').includes(controller)) return [];
      const paths = [own];
      for (let path = own; path !== '/'; paths.push(path)) path = dirname(path);
      return paths.map((path) => join(root, 'sys/fs/cgroup', names, path));
    });
}

function coresOf(group: string): number {
  const [quota = textOf(group, 'cpu.cfs_quota_us'), period = textOf(group, 'cpu.cfs_period_us')] =
    textOf(group, 'cpu.max').match(/\S+/g) ?? [];
  const cores = Number(quota) / Number(period);
  return cores > 0 ? cores : Infinity;
}

/**
 * The cgroup counts the page cache as used. It is counted as free here, because the kernel reclaims it when
 * memory is needed.
 */
function freeBytesOf(group: string): number[] {
  return memoryFiles.flatMap(({ limit, used, cache }) => {
    const limitBytes = Number(textOf(group, limit));
    if (!(limitBytes > 0)) return [];
    const cached = [...textOf(group, 'memory.stat').matchAll(cache)].map(([, bytes]) => Number(bytes));
    const cachedBytes = cached.reduce((sum, each) => sum + each, 0);
    return Math.max(0, limitBytes - Number(textOf(group, used)) + cachedBytes);
  });
}

function textOf(folder: string, name: string): string {
  return readOrEmpty(join(folder, name));
}
