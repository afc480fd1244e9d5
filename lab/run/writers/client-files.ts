import { readFile, readdir, stat } from 'node:fs/promises';
import { basename, join, resolve } from 'node:path';
import type { Settings } from '../../stack.ts';
import { UsageError, inQuotes } from '../../util/errors.ts';

const limits = { entries: 200, mib: 16 };

interface ClientFile {
  /**
   * Relative to the command's working folder in the guest. It includes the name of a copied folder, e.g.
   * `scripts/run.sh`.
   */
  path: string;
  content: Buffer;
}

/**
 * Reads the files of the user's own client.
 * @throws UsageError if a file is missing, or there are too many
 */
export async function readClientFiles(settings: Settings, cwd: string): Promise<ClientFile[]> {
  const files: ClientFile[] = [];
  let entries = 0;
  let bytes = 0;
  const read = async (from: string, path: string): Promise<void> => {
    const throwUnreadable = (error: NodeJS.ErrnoException): never => {
      throw new UsageError(
        `client.files: cannot read ${inQuotes(from)}: ${error.code ?? error.message}`,
        'paths are relative to the working folder',
      );
    };
    const found = await stat(from).catch(throwUnreadable);
    if (++entries > limits.entries || (bytes += found.isFile() ? found.size : 0) > limits.mib * 2 ** 20)
      throw new UsageError(
        `client.files: adding ${inQuotes(from)} brings the total to more than ${limits.entries} files and folders or ${limits.mib} MiB`,
        'list only the files that the client needs, and install programs with client.packages',
      );
    if (found.isDirectory())
      for (const name of (await readdir(from).catch(throwUnreadable)).sort())
        await read(join(from, name), `${path}/${name}`);
    else if (!found.isFile()) throw new UsageError(`client.files: ${inQuotes(from)} is not a regular file`);
    else if (files.some((each) => each.path === path))
      throw new UsageError(`client.files: two files would be copied to ${inQuotes(path)}`, 'rename one');
    else files.push({ path, content: normalizeScript(path, await readFile(from).catch(throwUnreadable)) });
  };
  for (const given of settings['client.files']?.toString().split(',') ?? [])
    await read(resolve(cwd, given), basename(resolve(cwd, given)));
  return files;
}

/**
 * Removes a byte order mark and Windows line endings from a script, because Linux could not run it otherwise.
 */
function normalizeScript(path: string, content: Buffer): Buffer {
  const text = content.toString('latin1').replace(/^\xEF\xBB\xBF/, '');
  const isScript = text.startsWith('#!') || path.endsWith('.sh');
  return isScript && !text.includes('\0') ? Buffer.from(text.replaceAll('\r\n', '\n'), 'latin1') : content;
}
