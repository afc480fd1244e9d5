import { existsSync, mkdirSync, mkdtempSync, readFileSync, readdirSync, rmSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'chai';
import { cachedBuild, removeKilledBuilds } from '../../../../lab/util/files/cached-build.ts';
import { holdLock } from '../../../../lab/util/files/file-lock.ts';
import { silent } from '../../../../lab/util/progress.ts';
import { failureOf } from '../../../fakes/failure.ts';

const never = new AbortController().signal;

describe('a cached build', () => {
  let folder: string;
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'lab-cached-build-'));
  });
  afterEach(() => {
    rmSync(folder, { recursive: true });
  });

  /** Builds a file `text` with this content. */
  function build(content: string, work = () => Promise.resolve()): Promise<string> {
    const file = join(folder, 'abc', 'text');
    return cachedBuild(
      {
        ...{ folder, id: 'abc', target: 'abc', activity: 'building', what: 'a text', title: 'build a text' },
        waitMs: 5000,
        find: () => Promise.resolve(existsSync(file) ? readFileSync(file, 'utf8') : undefined),
        build: async ({ out }) => {
          await work();
          await writeFile(join(out, 'text'), content);
        },
      },
      silent,
      never,
    );
  }

  it('is built once, also when two want it at the same time', async () => {
    expect(await Promise.all([build('one'), build('two')])).to.satisfy(([a, b]: string[]) => a === b);
    expect(readdirSync(folder)).to.deep.equal(['abc']);
  });

  it('leaves nothing behind when it fails, and replaces a damaged build', async () => {
    const failing = build('one', () => Promise.reject(new Error('no space')));
    expect((await failureOf(failing)).message).to.equal('no space');
    expect(readdirSync(folder)).to.deep.equal([]);
    mkdirSync(join(folder, 'abc'));
    expect(await build('two')).to.equal('two');
  });

  it('that was killed is removed, unless a living process holds its lock', async () => {
    const killed = ['building-abc-x1Y2z3', 'packing-debian-12-09e1-libvirt-x1Y2z3'];
    for (const name of [...killed, 'abc-build', 'def']) mkdirSync(join(folder, name));
    const lock = await holdLock(join(folder, 'abc.lock'), 'building a text');
    try {
      await removeKilledBuilds(folder);
      expect(existsSync(join(folder, 'building-abc-x1Y2z3'))).to.equal(true);
    } finally {
      await lock.release();
    }
    await removeKilledBuilds(folder);
    expect(readdirSync(folder)).to.deep.equal(['abc-build', 'def']);
    await removeKilledBuilds(join(folder, 'missing'));
  });
});
