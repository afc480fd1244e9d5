import { statSync } from 'node:fs';
import { leavesOf } from '../../stack/settings.ts';
import { UsageError } from '../../util/errors.ts';

/**
 * A file with code that another file names is loaded only if the other one belongs to the user or root. On a shared host it
 * could be anybody's, e.g. in /tmp.
 * @throws UsageError with its owner
 */
export function ensureTrusted(namedIn: string, path: string, hint: string): void {
  // Windows has access lists, which Node cannot read: it reports user 0 and mode 0666 for every writable file.
  if (process.platform === 'win32') return;
  const { uid, mode } = statSync(namedIn);
  const isWritable = (mode & 0o002) !== 0;
  if (!isWritable && (uid === 0 || uid === process.geteuid?.())) return;
  const why = isWritable ? 'can be changed by every user' : `belongs to user ${uid}`;
  throw new UsageError(`${path} is not loaded, because ${namedIn}, which names it, ${why}`, hint);
}

/** The same for the files of a client, which a run would read and might quote. @param settings as a YAML file has them */
export function ensureFilesTrusted(namedIn: string, settings: unknown): void {
  if (leavesOf(settings).some(({ path }) => path.join('.') === 'client.files'))
    ensureTrusted(namedIn, 'client.files', 'if you trust it, make the file your own');
}
