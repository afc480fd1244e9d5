import { mkdir, rm, writeFile } from 'node:fs/promises';
import { join, posix } from 'node:path';
import { HostError } from '../../../util/errors.ts';
import type { BoxChanges } from './changes.ts';
import { runTool, type ToolOptions } from './run-tool.ts';

/**
 * Changes an ext4 file system in an image file, without mounting it and so without root.
 * @param disk name of the file in the folder
 * @throws HostError when debugfs could not do one of the changes, or the file system fails e2fsck afterwards
 */
export async function changeFileSystem(
  folder: string,
  disk: string,
  changes: BoxChanges,
  signal: AbortSignal,
): Promise<void> {
  const contents = join(folder, 'contents');
  await mkdir(contents);
  await Promise.all(changes.files.map(({ content }, i) => writeFile(join(contents, String(i)), content)));
  await debugfs(['-w'], disk, editCommands(changes, 'contents'), { cwd: folder, signal });
  await rm(contents, { recursive: true });
  await runTool(['e2fsck', '-f', '-n', disk], { cwd: folder, signal });
}

/**
 * Returns the debugfs(8) commands for the changes. `write` and `symlink` create names only in the current
 * folder, so each is preceded by a `cd`. Paths must not contain quotes or spaces, which debugfs would
 * interpret.
 * @param contents the host folder with the new files; each is named after its index in `changes.files`
 */
export function editCommands(changes: BoxChanges, contents: string): string[] {
  const setModeAndOwner = (path: string, mode: number, owner: number): string[] => [
    `set_inode_field ${path} mode 0${mode.toString(8)}`,
    `set_inode_field ${path} uid ${owner}`,
    `set_inode_field ${path} gid ${owner}`,
  ];
  const cdToParent = (path: string): string => `cd ${posix.dirname(path)}`;
  const commands = [
    ...changes.removed.map((path) => `rm ${path}`),
    ...changes.folders.flatMap(({ path, mode, owner }) => [
      cdToParent(path),
      `mkdir ${posix.basename(path)}`,
      ...setModeAndOwner(path, 0o040000 | mode, owner),
    ]),
    ...changes.files.flatMap(({ path, mode, owner, replaces }, i) => [
      ...(replaces ? [`rm ${path}`] : []),
      cdToParent(path),
      `write ${contents}/${i} ${posix.basename(path)}`,
      ...setModeAndOwner(path, 0o100000 | mode, owner),
    ]),
    ...changes.links.flatMap(({ path, target }) => [
      cdToParent(path),
      `symlink ${posix.basename(path)} ${target}`,
    ]),
  ];
  const paths = [
    ...changes.removed,
    ...[...changes.folders, ...changes.files, ...changes.links].map((each) => each.path),
    ...changes.links.map((link) => link.target),
  ];
  const unsafePath = paths.find((path) => !/^[\w./-]+$/.test(path));
  if (unsafePath !== undefined) throw new TypeError(`not a plain path: ${JSON.stringify(unsafePath)}`);
  return commands;
}

/**
 * Runs debugfs. It always exits with status 0, so any line on standard error other than its version counts as
 * a failure.
 */
export async function debugfs(
  flags: readonly string[],
  disk: string,
  commands: readonly string[],
  options: ToolOptions,
): Promise<void> {
  const input = `${commands.join('\n')}\n`;
  const { stderr } = await runTool(['debugfs', ...flags, '-f', '-', disk], { ...options, input });
  const errors = stderr.split('\n').filter((line) => line.trim() !== '' && !/^debugfs \d/.test(line));
  if (errors.length > 0)
    throw new HostError(
      `debugfs failed on ${join(options.cwd, disk)}: ${errors.join('; ')}`,
      'check that the cache folder has space',
    );
}
