import { statSync } from 'node:fs';
import { flattenSettings } from '../../stack/settings.ts';
import { UsageError } from '../../util/errors.ts';

/**
 * Checks that the configuration file `namedIn`, which refers to the code at `path`, belongs to the user or to
 * root and is not world-writable. Otherwise another user of a shared host could have written it, e.g. in
 * /tmp.
 * @throws UsageError if the file is not trusted
 */
export function ensureTrusted(namedIn: string, path: string, hint: string): void {
  // Skip the check on Windows: Node cannot read its ACLs, and reports user 0 and mode 0666 for every writable
  // file.
  if (process.platform === 'win32') return;
  const { uid, mode } = statSync(namedIn);
  const isWorldWritable = (mode & 0o002) !== 0;
  if (!isWorldWritable && (uid === 0 || uid === process.geteuid?.())) return;
  const why = isWorldWritable ? 'can be changed by every user' : `belongs to user ${uid}`;
  throw new UsageError(`${namedIn} ${why}, so lab refuses to load ${path}`, hint);
}

/**
 * Calls `ensureTrusted` if a configuration file sets `client.files`, because a run reads those files and may
 * quote their contents.
 * @param settings the raw `settings` value of the YAML file
 */
export function ensureFilesTrusted(namedIn: string, settings: unknown): void {
  const hint = `if you trust ${namedIn}, take ownership of it and run chmod o-w on it`;
  if (flattenSettings(settings).some(({ path }) => path.join('.') === 'client.files'))
    ensureTrusted(namedIn, 'the files that it lists in client.files', hint);
}
