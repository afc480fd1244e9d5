import { expect } from 'chai';
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readlinkSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { linkLatest } from '../../../lab/store/latest-link.ts';
import { mergeFolders } from '../../../lab/store/merge-folders.ts';
import { openStore } from '../../../lab/store/open-store.ts';
import { smallRecord } from '../../fixtures/runs.ts';

describe('the link to the latest run', () => {
  let folder: string;
  const target = (of = folder): string => readlinkSync(join(of, 'latest'));
  const keep = async (...ids: string[]): Promise<void> => {
    for (const id of ids) await openStore(folder).keep(smallRecord({ id }));
  };
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'lab-store-test-'));
  });
  afterEach(() => {
    rmSync(folder, { recursive: true });
  });

  it('is relative, follows each new run, and is no run itself', async () => {
    await keep('b');
    expect(target()).to.equal('b');
    await keep('a');
    expect(target()).to.equal('a');
    expect((await openStore(folder).summaries()).map(({ id }) => id)).to.deep.equal(['b', 'a']);
  });

  it('points to the newest run that is left, and goes with the last one', async () => {
    await keep('a', 'b');
    await openStore(folder).prune({ keep: 0, keepNights: 0 }, { remove: true });
    expect(readdirSync(folder)).not.to.include('latest');
    await keep('c', 'd');
    rmSync(join(folder, 'd'), { recursive: true });
    await linkLatest(folder, 'c');
    expect(target()).to.equal('c');
  });

  it('is made again by the next run if its replacement was interrupted', async () => {
    symlinkSync('gone', join(folder, '.latest.new'));
    await keep('a');
    expect(target()).to.equal('a');
    expect(readdirSync(folder)).not.to.include('.latest.new');
  });

  it('leaves a file or folder of this name alone', async () => {
    writeFileSync(join(folder, 'latest'), 'mine');
    await keep('a');
    expect(() => target()).to.throw('EINVAL');
    rmSync(join(folder, 'latest'));
    mkdirSync(join(folder, 'latest'));
    await linkLatest(folder, 'a');
    expect(() => target()).to.throw('EINVAL');
  });

  it('is not copied when folders are merged, but made', async () => {
    await keep('a', 'b');
    const into = join(folder, 'sweep-merged');
    await mergeFolders(into, [folder]);
    expect(target(into)).to.equal('b');
  });
});
