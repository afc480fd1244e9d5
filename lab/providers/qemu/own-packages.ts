import { copyFile, mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { OwnPackages } from '../../platforms/platform.ts';
import { shellQuote } from '../../util/shell-quote.ts';

const inImage = '/own-packages';

/** Copies a user's packages to the folder of a build, and returns the options of mmdebstrap that install them. */
export async function ownPackageHooks(own: OwnPackages | undefined, work: string): Promise<string[]> {
  if (own === undefined) return [];
  const { debs, apt } = own;
  const folder = join(work, 'own-packages');
  await mkdir(folder);
  for (const [n, { file }] of debs.entries()) await copyFile(file, join(folder, `${n}.deb`));
  if (apt !== undefined) {
    await writeFile(join(folder, 'key.asc'), apt.key);
    await writeFile(join(folder, 'own.list'), `deb [signed-by=${inImage}/key.asc] ${apt.source}\n`);
  }
  const wanted = [...debs.map((_, n) => `${inImage}/${n}.deb`), ...(apt?.packages ?? [])];
  const commands = [
    `cp -r ${shellQuote(folder)} "$1"${inImage}`,
    `chmod -R a+rX "$1"${inImage}`,
    ...(apt === undefined
      ? []
      : [
          `cp "$1"${inImage}/own.list "$1"/etc/apt/sources.list.d/`,
          'chroot "$1" apt-get update --error-on=any',
        ]),
    `chroot "$1" apt-get install --yes --allow-downgrades ${wanted.map(shellQuote).join(' ')}`,
    `rm -r "$1"${inImage}`,
  ];
  return [`--customize-hook=${commands.join(' && ')}`];
}
