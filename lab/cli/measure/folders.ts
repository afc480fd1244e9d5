import { mkdtemp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { stateFolder } from '../../util/files/state-folder.ts';
import { isWithin, storageOf } from '../../real-cluster/local-storage.ts';
import { measuredWith, type Measured } from '../../real-cluster/measured-storage.ts';
import { HostError, UsageError, inQuotes } from '../../util/errors.ts';
import { makeFolder } from '../../util/files/make-folder.ts';
import { idTime } from '../../util/ids/id-time.ts';
import type { CliContext } from '../program.ts';

export interface ResultOptions {
  out: string;
  reports?: string | undefined;
}

function resultFolders(
  { cwd }: CliContext,
  { out, reports }: ResultOptions,
): [option: string, path: string][] {
  const ofReports: [string, string][] = reports === undefined ? [] : [['--reports', resolve(cwd, reports)]];
  return [['--out', resolve(cwd, out)], ...ofReports];
}

/** @throws UsageError if the results would be written to the storage that the operator is about to break */
export async function ensureResultsAreSafe(
  context: CliContext,
  options: ResultOptions,
  measured: Measured,
): Promise<void> {
  for (const [option, path] of resultFolders(context, options)) {
    const shared = await measuredWith(await storageOf(path), measured);
    if (shared !== undefined)
      throw new UsageError(
        `the results would go to ${path}, which is on the storage that is measured (${inQuotes(shared)})`,
        `name a folder on a local disk of this computer with ${option}`,
      );
  }
}

/**
 * Creates a folder that only this user can read: on a local disk, outside the results, and off the measured
 * storage. lab never removes it, because the operator's command may write there after lab has ended.
 * @throws HostError if there is no such place
 */
export async function makePrivateFolder(
  context: CliContext,
  options: ResultOptions,
  measured: Measured,
): Promise<string> {
  const { cwd, env } = context;
  const results = await Promise.all(resultFolders(context, options).map(([, path]) => storageOf(path)));
  const ofSystem = process.platform === 'win32' ? [] : ['/var/tmp', '/tmp'];
  const parents = [join(stateFolder(env), 'output'), resolve(cwd, env['TMPDIR'] ?? tmpdir()), ...ofSystem];
  for (const parent of parents) {
    const storage = await storageOf(parent);
    if (storage.hosts.length > 0 || results.some(({ path }) => isWithin(storage.path, path))) continue;
    if ((await measuredWith(storage, measured)) !== undefined) continue;
    const folder = await makeFolder(storage.path, { mode: 0o700 })
      .then(() => mkdtemp(join(storage.path, `lab-${idTime(new Date())}-`)))
      .catch(() => undefined);
    if (folder !== undefined) return folder;
  }
  throw new HostError(
    `there is no place for the output of your command; lab has tried ${parents.join(', ')}`,
    'set XDG_STATE_HOME to a writable folder on a local disk, outside the results and the targets',
  );
}
