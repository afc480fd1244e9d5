import { expect } from 'chai';
import { existsSync } from 'node:fs';
import { mkdir, open, utimes, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { rememberHome } from '../../../../lab/cli/labs/known-labs.ts';
import { withLock } from '../../../../lab/run/cluster/lab-folder.ts';
import { openStore } from '../../../../lab/store/open-store.ts';
import { overlay } from '../../../fixtures/overlay.ts';
import { smallRecord } from '../../../fixtures/runs.ts';
import { inFolder, runLab } from '../run-lab.ts';

interface Listed {
  removed: boolean;
  remove: unknown[];
  frozen: { path: string; bytes: number; inUse: string | null; remove: boolean }[];
  images: { path: string; kind: string; inUse: string | null; remove: boolean }[];
}

/** Two images with a base machine each. A frozen cluster in another folder is built on the first. */
async function withClusters(
  work: (places: {
    folder: string;
    cluster: string;
    needed: string[];
    unused: string[];
    prune: (...flags: string[]) => Promise<Listed>;
  }) => Promise<void>,
): Promise<void> {
  await inFolder(async (folder) => {
    const cluster = join(folder, 'elsewhere', '.lab', 'one');
    const cached = async (kind: string, name: string, content: Buffer | string): Promise<string> => {
      const path = join(folder, 'cache', 'lab', kind, name);
      await mkdir(path, { recursive: true });
      await writeFile(join(path, 'disk'), content);
      return path;
    };
    const needed = [await cached('images', 'a-1', 'x'.repeat(5000))];
    needed.push(await cached('bases', 'b1', overlay(join(needed[0] ?? '', 'disk'))));
    const unused = [await cached('images', 'a-2', 'raw')];
    unused.push(await cached('bases', 'b2', overlay(join(unused[0] ?? '', 'disk'))));
    await mkdir(join(cluster, 'snapshots', 'healthy'), { recursive: true });
    await writeFile(join(cluster, 'machines.json'), '{}');
    await writeFile(
      join(cluster, 'snapshots', 'healthy', 'nfs01.qcow2'),
      overlay(join(needed[1] ?? '', 'disk')),
    );
    await rememberHome({ env: { HOME: folder } }, join(folder, 'elsewhere', '.lab'));
    const prune = async (...flags: string[]): Promise<Listed> => {
      const { stdout, stderr } = await runLab(folder, ['prune', '--json', ...flags]);
      expect(stderr).to.equal('');
      return JSON.parse(stdout) as Listed;
    };
    await work({ folder, cluster, needed, unused, prune });
  });
}

const existing = (paths: readonly string[]): string[] => paths.filter((path) => existsSync(path));

describe('lab prune of clusters and images', () => {
  it('lists them with sizes, also those of other folders', () =>
    withClusters(async ({ folder, cluster, needed, unused, prune }) => {
      const { frozen, images } = await prune();
      expect(frozen.map(({ path, inUse }) => [path, inUse])).to.deep.equal([[cluster, null]]);
      expect(frozen[0]?.bytes).to.be.greaterThan(0);
      const free = images.filter(({ inUse }) => inUse === null).map(({ path }) => path);
      expect(free).to.have.members(unused);
      const { stdout } = await runLab(folder, ['prune']);
      for (const text of [...needed, `needed by ${cluster}`, 'lab prune --frozen'])
        expect(stdout).to.contain(text);
    }));

  it('deletes none of them unless asked with a flag', () =>
    withClusters(async ({ folder, cluster, needed, unused, prune }) => {
      await openStore(join(folder, 'lab-results')).keep(smallRecord({ id: 'run-1' }));
      const everything = [cluster, ...needed, ...unused];
      await prune('--frozen', '--images');
      const { stdout, stderr } = await runLab(folder, ['prune', '--keep', '0', '--yes']);
      expect(stdout).to.contain('deleted: 1 run');
      expect(stderr).to.match(
        /^also on this disk: 1 frozen cluster, .*\(--frozen\); 2 unused images, .*\(--images\)\n$/,
      );
      expect((await runLab(folder, ['prune', '--yes'])).code).to.equal(64);
      expect(existing(everything)).to.deep.equal(everything);
    }));

  it('keeps images that a frozen cluster needs, until that is deleted', () =>
    withClusters(async ({ cluster, needed, unused, prune }) => {
      expect((await prune('--images', '--yes')).images.filter(({ remove }) => remove)).to.have.length(2);
      expect(existing([cluster, ...needed, ...unused])).to.deep.equal([cluster, ...needed]);
      await prune('--images', '--frozen', '--yes');
      expect(existing([cluster, ...needed])).to.deep.equal([]);
    }));

  it('deletes an image of which an interrupted deletion left an earlier copy', () =>
    withClusters(async ({ folder, unused: [image = ''], prune }) => {
      await mkdir(join(folder, 'lab-results'));
      await mkdir(join(image, '..', '.removing-a-2', 'rest'), { recursive: true });
      await utimes(image, 1, 1);
      await prune('--images', '--older-than', '1d', '--yes');
      expect(existsSync(image)).to.equal(false);
    }));

  it('keeps what a process has open, even if nothing else shows that the cluster runs', () =>
    withClusters(async ({ cluster, needed, unused, prune }) => {
      const disk = await open(join(cluster, 'snapshots', 'healthy', 'nfs01.qcow2'));
      const image = await open(join(unused[0] ?? '', 'disk'));
      try {
        const { frozen } = await prune('--images', '--frozen', '--yes');
        expect(frozen.map(({ inUse, remove }) => [inUse, remove])).to.deep.equal([['running', false]]);
        expect(existing([cluster, ...needed, ...unused])).to.deep.equal([cluster, ...needed, unused[0]]);
      } finally {
        await disk.close();
        await image.close();
      }
    }));

  it('keeps all images while a command uses a cluster, which may just be starting on one', () =>
    withClusters(async ({ cluster, needed, unused, prune }) => {
      await withLock(cluster, 'bringing it up', async () => {
        const { frozen } = await prune('--images', '--frozen', '--yes');
        expect(frozen[0]?.inUse).to.contain('bringing it up');
        expect(existing([cluster, ...needed, ...unused])).to.have.length(5);
      });
    }));

  it('keeps what is newer than --older-than', () =>
    withClusters(async ({ folder, cluster, unused, prune }) => {
      await mkdir(join(folder, 'lab-results'));
      const old = new Date(Date.now() - 10 * 86_400_000);
      await utimes(unused[1] ?? '', old, old);
      await prune('--older-than', '9d', '--frozen', '--images', '--yes');
      expect(existing([cluster, ...unused])).to.deep.equal([cluster, unused[0]]);
    }));
});
