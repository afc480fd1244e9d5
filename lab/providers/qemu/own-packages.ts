import { copyFile, mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { OwnPackages } from '../../machines/platforms/platform.ts';
import { shellQuote } from '../../util/programs/shell-quote.ts';

/** The folder in the guest that holds a user's packages during their installation. */
export const ownPackagesFolder = '/own-packages';

export async function copyOwnPackages({ debs, apt }: OwnPackages, folder: string): Promise<void> {
  await mkdir(folder);
  for (const [n, { file }] of debs.entries()) await copyFile(file, join(folder, `${n}.deb`));
  if (apt === undefined) return;
  await writeFile(join(folder, 'key.asc'), apt.key);
  await writeFile(join(folder, 'own.list'), `deb [signed-by=${ownPackagesFolder}/key.asc] ${apt.source}\n`);
}

/** Returns the command that installs a user's packages in the guest and then removes their folder. */
export function installOwnPackages({ debs, apt }: OwnPackages): string {
  const wanted = [...debs.map((_, n) => `${ownPackagesFolder}/${n}.deb`), ...(apt?.packages ?? [])];
  const addAptSource = `cp ${ownPackagesFolder}/own.list /etc/apt/sources.list.d/`;
  return [
    `chmod -R a+rX ${ownPackagesFolder}`,
    ...(apt === undefined ? [] : [addAptSource, 'apt-get update --error-on=any']),
    `apt-get install --yes --no-install-recommends --allow-downgrades ${wanted.map(shellQuote).join(' ')}`,
    `rm -rf ${ownPackagesFolder} /etc/apt/sources.list.d/own.list`,
  ].join('\n');
}

/**
 * Copies a user's packages to the folder of a build, and returns the options of mmdebstrap that install them.
 */
export async function ownPackageHooks(own: OwnPackages | undefined, work: string): Promise<string[]> {
  if (own === undefined) return [];
  const folder = join(work, 'own-packages');
  await copyOwnPackages(own, folder);
  const install = `chroot "$1" sh -ec ${shellQuote(installOwnPackages(own))}`;
  return [`--customize-hook=cp -r ${shellQuote(folder)} "$1"${ownPackagesFolder} && ${install}`];
}
