import { mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'chai';
import { makeFolder } from '../../../../lab/util/files/make-folder.ts';
import { failureOf } from '../../../fakes/failure.ts';

describe('a new folder', () => {
  let folder: string;
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'lab-folder-test-'));
  });
  afterEach(() => {
    rmSync(folder, { recursive: true });
  });

  it('gets its parents, also when several want it at once', async () => {
    const path = join(folder, 'a/b/c/');
    await Promise.all(Array.from({ length: 8 }, () => makeFolder(path, { mode: 0o700 })));
    await makeFolder(path);
    expect(statSync(path).mode & 0o777).to.equal(0o700);
  });

  it('is refused at once where the file system has none, or a file is in the way', async () => {
    expect((await failureOf(makeFolder('/proc/x/y'))).message).to.include('ENOENT');
    writeFileSync(join(folder, 'file'), '');
    expect((await failureOf(makeFolder(join(folder, 'file')))).message).to.include('EEXIST');
    expect((await failureOf(makeFolder(join(folder, 'file/x')))).message).to.include('EEXIST');
  });
});
