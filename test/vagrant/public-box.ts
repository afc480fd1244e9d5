import { execa } from 'execa';
import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { mkdir, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { thisHost } from '../../lab/host/programs.ts';
import { debian12 } from '../../lab/platforms/debian-12.ts';
import { ownNamespace } from '../../lab/providers/qemu/namespaces.ts';
import { packageArchive } from '../../lab/providers/qemu/package-archive.ts';
import { insecureKeys } from '../../lab/providers/vagrant/box/insecure-keys.ts';
import { cachedBuild } from '../../lab/util/cached-build.ts';
import { silent } from '../../lab/util/progress.ts';

const script = join(import.meta.dirname, 'public-box.sh');
const folder = join(import.meta.dirname, '..', '..', 'node_modules', '.cache', 'public-box');
const timeoutMs = 30 * 60_000;

/** Returns the file of a box like the public ones. The first call builds it, and needs Debian's packages. */
export async function boxLikeThePublicOnes(): Promise<string> {
  const packages = debian12.image?.packages.join(' ') ?? '';
  const id = createHash('sha256').update(readFileSync(script)).update(packages).digest('hex').slice(0, 8);
  const file = join(folder, id, 'public.box');
  await mkdir(folder, { recursive: true });
  return await cachedBuild(
    {
      ...{ folder, id, target: id, verb: 'building', what: 'a box', title: 'build a box', waitMs: timeoutMs },
      find: () => Promise.resolve(existsSync(file) ? file : undefined),
      build: async ({ work, out }) => {
        const { sources = [], configuration } = await packageArchive({}, 'bookworm', thisHost(process.env));
        await writeFile(join(work, 'keys'), `${insecureKeys.join('\n')}\n`);
        await writeFile(join(work, 'apt.conf'), `${configuration.join('\n')}\n`);
        const [program, ...words] = [...ownNamespace(true), 'sh', script, work, packages];
        await execa(program, [...words, '--aptopt=apt.conf', ...sources], {
          timeout: timeoutMs,
          stdin: 'ignore',
        });
        await rename(join(work, 'public.box'), join(out, 'public.box'));
      },
    },
    silent,
    AbortSignal.timeout(timeoutMs),
  );
}
