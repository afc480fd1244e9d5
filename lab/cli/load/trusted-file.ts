import { statSync } from 'node:fs';
import { leavesOf } from '../../stack/settings.ts';
import { UsageError } from '../../util/errors.ts';

/**
 * Checks that a configuration file that names code to load belongs to the user or to root. On a shared host, anybody could have
 * written it, e.g. in /tmp.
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

/** Makes the same check if a configuration file sets `client.files`, which a run would read and might quote. @param settings as a YAML file has them */
export function ensureFilesTrusted(namedIn: string, settings: unknown): void {
  if (leavesOf(settings).some(({ path }) => path.join('.') === 'client.files'))
    ensureTrusted(namedIn, 'client.files', 'if you trust it, make the file your own');
}
