// Reads the user's files as they are, and writes a copy of them.
import { mkdir, rm, stat, writeFile } from 'node:fs/promises';
import { dirname, isAbsolute, join, posix, relative, sep } from 'node:path';
import { entriesOf } from '../input/entries.ts';
import { UsageError } from '../../util/errors.ts';

export interface UserFiles {
  contents: Map<string, Buffer>;
  /** For each link, the path that it points to. */
  links: Map<string, string>;
  /** True if the files are in a folder. An archive in it cannot be patched. */
  isFolder: boolean;
}

/** No configuration file is larger. The logs in a report of a cluster may be. */
const maxBytes = 8 * 1024 * 1024;

export async function readUserFiles(path: string): Promise<UserFiles> {
  const contents = new Map<string, Buffer>();
  const links = new Map<string, string>();
  for await (const { file, bytes, link, read } of entriesOf(path)) {
    if (link !== undefined) links.set(file, link);
    else if (read !== undefined && (bytes <= maxBytes || file.endsWith('.deb')))
      contents.set(file, await read());
  }
  return { contents, links, isFolder: (await stat(path)).isDirectory() };
}

/** Returns the file that holds the text of `file`, which may be a link, or a file with nothing but a path. */
export function fileBehind({ contents, links }: UserFiles, file: string): string {
  const start = contents.get(file)?.toString('utf8', 0, 4096) ?? '';
  const link = links.get(file) ?? (/^\S*\/\S+$/.test(start) ? start : undefined);
  return link === undefined ? file : posix.join(posix.dirname(file), link);
}

/**
 * Replaces `folder` with these files. Only their owner can read them, because they may hold secrets.
 * @param original the path of the user's files, which must stay as they are
 */
export async function writeCopy(
  { contents, links }: UserFiles,
  original: string,
  folder: string,
): Promise<void> {
  const fromFolder = relative(folder, original);
  if (fromFolder.split(sep)[0] !== '..' && !isAbsolute(fromFolder))
    throw new UsageError(
      `the patched copy in ${folder} would replace ${original}`,
      'keep your files in another folder',
    );
  await rm(folder, { recursive: true, force: true });
  // lab reads a file that holds only a path as a link. A real link could lead out of the folder.
  const linkFiles = [...links].map(
    ([file, link]) => [file, link.includes('/') ? link : `./${link}`] as const,
  );
  for (const [file, content] of [...contents, ...linkFiles]) {
    await mkdir(dirname(join(folder, file)), { recursive: true, mode: 0o700 });
    await writeFile(join(folder, file), content, { mode: 0o600 });
  }
}
