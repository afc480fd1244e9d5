import { createHash } from 'node:crypto';
import { readFile, readdir } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import type { OwnPackages } from '../../machines/platforms/platform.ts';
import { readConfigFile } from '../../util/config-file.ts';
import { UsageError } from '../../util/errors.ts';
import { configFile, type LabConfig } from '../labs/config.ts';
import { ensureTrusted } from '../scenarios/trusted-file.ts';

/** Returns the packages that the lab.yaml of the working folder adds to the image of twins. */
export async function ownPackages(
  { twin, lineOf }: LabConfig,
  cwd: string,
): Promise<OwnPackages | undefined> {
  const { debs, apt } = twin ?? {};
  if (debs === undefined && apt === undefined) return undefined;
  ensureTrusted(
    join(cwd, configFile),
    debs ?? apt?.source ?? '',
    'if you trust these packages, make the file your own',
  );
  const files = debs === undefined ? [] : await debsIn(resolve(cwd, debs), lineOf(['twin', 'debs']));
  if (apt === undefined) return { debs: files };
  const key = await readConfigFile(resolve(cwd, apt.key), apt.key);
  if (key?.includes('BEGIN PGP PUBLIC KEY BLOCK') !== true)
    throw new UsageError(
      `${lineOf(['twin', 'apt', 'key'])}: there is no public key in ${apt.key}`,
      'save it with gpg --export --armor',
    );
  return { debs: files, apt: { ...apt, key } };
}

async function debsIn(folder: string, line: string): Promise<OwnPackages['debs']> {
  const names = (await readdir(folder).catch(() => [])).filter((name) => name.endsWith('.deb')).sort();
  if (names.length === 0)
    throw new UsageError(`${line}: there is no .deb file in ${folder}`, 'check the path');
  return await Promise.all(
    names.map(async (name) => {
      const file = join(folder, name);
      const content = await readFile(file);
      if (content.toString('latin1', 0, 21) !== '!<arch>\ndebian-binary')
        throw new UsageError(`${file} is no Debian package`, 'download it again');
      return { file, sha256: createHash('sha256').update(content).digest('hex') };
    }),
  );
}
