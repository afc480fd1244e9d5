import { execa } from 'execa';
import { createHash } from 'node:crypto';
import { existsSync, globSync, readFileSync } from 'node:fs';
import { copyFile, mkdir, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { cacheFolder } from '../../lab/machines/host/folders.ts';
import { thisHost } from '../../lab/machines/host/programs.ts';
import { unsharePrefix } from '../../lab/providers/qemu/namespaces.ts';
import { packageArchive } from '../../lab/providers/qemu/package-archive.ts';
import { cachedBuild } from '../../lab/util/files/cached-build.ts';
import { silent } from '../../lab/util/progress.ts';

const script = join(import.meta.dirname, 'example-box.sh');
const folder = join(cacheFolder(process.env), 'test-example-box');
const timeoutMs = 30 * 60_000;
const insecureKey = '/usr/share/rubygems-integration/all/gems/vagrant-*/keys/vagrant.pub';

/**
 * Returns the file of the box on which the tests run the Vagrant examples. The first call builds it, and
 * needs Debian's packages, so it must happen outside the namespaces.
 */
export async function ensureExampleBox(): Promise<string> {
  const target = createHash('sha256').update(readFileSync(script)).digest('hex').slice(0, 8);
  const box = join(folder, target, 'example.box');
  await mkdir(folder, { recursive: true });
  return await cachedBuild(
    {
      folder,
      id: target,
      target,
      activity: 'building',
      what: 'a box',
      title: 'the box of the examples',
      waitMs: timeoutMs,
      find: () => Promise.resolve(existsSync(box) ? box : undefined),
      build: async ({ work, out }) => {
        const [key] = globSync(insecureKey);
        if (key === undefined) throw new Error(`${insecureKey} is missing; install Debian's package vagrant`);
        await copyFile(key, join(work, 'vagrant.pub'));
        const { sources, configuration } = await packageArchive({}, 'bookworm', thisHost(process.env));
        await writeFile(join(work, 'apt.conf'), `${configuration.join('\n')}\n`);
        const [program, ...words] = [...unsharePrefix(true), 'sh', script, work];
        await execa(program, [...words, '--aptopt=apt.conf', ...sources], {
          timeout: timeoutMs,
          stdin: 'ignore',
        });
        await mkdir(out, { recursive: true });
        await rename(join(work, 'example.box'), join(out, 'example.box'));
      },
    },
    silent,
    AbortSignal.timeout(timeoutMs),
  );
}
