import { execa } from 'execa';
import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { mkdir, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { cacheFolder } from '../../lab/machines/host/folders.ts';
import { thisHost } from '../../lab/machines/host/programs.ts';
import type { Platform } from '../../lab/machines/platforms/platform.ts';
import { unsharePrefix } from '../../lab/providers/qemu/namespaces.ts';
import { packageArchive } from '../../lab/providers/qemu/package-archive.ts';
import { cachedBuild } from '../../lab/util/files/cached-build.ts';
import { silent } from '../../lab/util/progress.ts';

const script = join(import.meta.dirname, 'cloud-image.sh');
const folder = join(cacheFolder(process.env), 'test-cloud-images');
const timeoutMs = 30 * 60_000;

/**
 * Returns a folder that is laid out like Debian's servers: `cloud/` has an image like Debian's, `debian/` the
 * packages of all stacks. The first call builds it, and needs Debian's packages.
 */
export async function debianServer({ name, image }: Platform): Promise<string> {
  const { suite = '', packages = [] } = image ?? {};
  const id = createHash('sha256').update(readFileSync(script)).update(name).update(packages.join());
  const target = id.digest('hex').slice(0, 8);
  await mkdir(folder, { recursive: true });
  return await cachedBuild(
    {
      ...{
        folder,
        id: target,
        target,
        activity: 'building',
        what: 'an image',
        title: name,
        waitMs: timeoutMs,
      },
      find: () => Promise.resolve(existsSync(join(folder, target)) ? join(folder, target) : undefined),
      build: async ({ work, out }) => {
        const { sources, configuration } = await packageArchive({}, suite, thisHost(process.env));
        await writeFile(join(work, 'apt.conf'), `${configuration.join('\n')}\n`);
        const [program, ...words] = [...unsharePrefix(true), 'sh', script, work, suite, packages.join(' ')];
        await execa(program, [...words, '--aptopt=apt.conf', ...sources], {
          timeout: timeoutMs,
          stdin: 'ignore',
        });
        const cwd = join(out, 'cloud', suite, 'latest');
        const file = `${name}-generic-amd64.qcow2`;
        await mkdir(cwd, { recursive: true });
        await rename(join(work, 'image.qcow2'), join(cwd, file));
        await execa('sha512sum', [file], { cwd, stdout: { file: join(cwd, 'SHA512SUMS') } });
        await rename(join(work, 'mirror'), join(out, 'debian'));
      },
    },
    silent,
    AbortSignal.timeout(timeoutMs),
  );
}
