import {
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readlinkSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'chai';
import { isPath } from '../../../../lab/cli/load/is-path.ts';
import { stateFolder } from '../../../../lab/util/files/state-folder.ts';
import { debian12 } from '../../../../lab/machines/platforms/debian-12.ts';
import { boxOfNodes } from '../../../../lab/providers/vagrant/source-box.ts';
import { findRivals } from '../../../../lab/providers/virtualbox/rivals.ts';
import { linkLatest } from '../../../../lab/store/latest-link.ts';
import { HostError, InterruptedError } from '../../../../lab/util/errors.ts';
import { holdLock, lockPurpose } from '../../../../lab/util/files/file-lock.ts';
import { silent } from '../../../../lab/util/progress.ts';
import { runProgram } from '../../../../lab/util/programs/run-program.ts';
import { failureOf } from '../../../fakes/failure.ts';

describe('on a laptop, with scripts in place of its programs', () => {
  const { platform, env } = process;
  const pretend = (value: NodeJS.Platform) => Object.defineProperty(process, 'platform', { value });
  let folder: string;
  const install = (name: string, script: string) => {
    writeFileSync(join(folder, name), `#!/usr/bin/env sh.exe\n${script}\n`, { mode: 0o755 });
  };
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'lab-laptop-'));
    // On Windows, execa hands every program whose name does not end in .exe to cmd.exe.
    symlinkSync('/bin/sh', join(folder, 'sh.exe'));
    process.env = { ...env, PATH: `${folder}:${env['PATH'] ?? ''}`, XDG_CACHE_HOME: folder };
  });
  afterEach(() => {
    pretend(platform);
    process.env = env;
    rmSync(folder, { recursive: true });
  });

  for (const [answer, hasHyperV] of [
    ['True', true],
    ['False', false],
  ] as const)
    it(`reads "${answer}" from Windows about Hyper-V`, async () => {
      pretend('win32');
      install('powershell', `printf '${answer}\\r\\n'`);
      expect(await findRivals()).to.deep.equal({ hasHyperV });
    });

  it('ends the whole process tree on Windows, while its root still exists', async () => {
    pretend('win32');
    install('taskkill', `kill -0 $4 && echo "$*" >${folder}/killed`);
    const interrupt = new AbortController();
    let pid = '';
    const onLine = (line: string) => {
      pid = line;
      interrupt.abort();
    };
    const running = runProgram('sh.exe', ['-c', 'echo $$; exec sleep 60'], {
      timeoutMs: 60_000,
      signal: interrupt.signal,
      onLine,
    });
    expect(await failureOf(running)).to.be.instanceOf(InterruptedError);
    expect(readFileSync(join(folder, 'killed'), 'utf8')).to.equal(`/T /F /PID ${pid}\n`);
  });

  it('does so at a time limit too', async () => {
    pretend('win32');
    install('taskkill', `kill -0 $4 && echo "$1 $2" >${folder}/killed && kill -9 $4`);
    expect(await runProgram('sh.exe', ['-c', 'exec sleep 60'], { timeoutMs: 100 })).to.include({
      timedOut: true,
    });
    expect(readFileSync(join(folder, 'killed'), 'utf8')).to.equal('/T /F\n');
  });

  it('signals the children of a launcher on macOS', async () => {
    pretend('darwin');
    const interrupt = new AbortController();
    install(
      'ruby',
      `trap 'echo ended >${folder}/ruby.end; exit' INT; echo up; for i in $(seq 200); do sleep 0.1; done`,
    );
    const running = runProgram('sh', ['-c', 'trap : INT; ruby; exit'], {
      timeoutMs: 60_000,
      endWith: 'INT',
      signal: interrupt.signal,
      onLine: () => {
        interrupt.abort();
      },
    });
    expect(await failureOf(running)).to.be.instanceOf(InterruptedError);
    expect(readFileSync(join(folder, 'ruby.end'), 'utf8')).to.equal('ended\n');
  });

  it('tells the holder of a lock from a later process with its id on macOS', async () => {
    pretend('darwin');
    const file = join(folder, 'lock');
    writeFileSync(`${file}.${process.pid}-10000001999-0123abcd`, 'long ago');
    const lock = await holdLock(file, 'testing');
    expect(await lockPurpose(file)).to.equal(`testing (process ${process.pid})`);
    await lock.release();
  });

  it('replaces the link to the latest run on Windows', async () => {
    pretend('win32');
    for (const run of ['first', 'second']) {
      mkdirSync(join(folder, run));
      await linkLatest(folder, run);
      expect(readlinkSync(join(folder, 'latest'))).to.equal(run);
    }
  });

  it('has the same state in every shell of Windows', () => {
    pretend('win32');
    expect(stateFolder({ HOME: '/c/msys/home' })).to.equal(stateFolder({}));
  });

  it('takes a word with backslashes for a path', () => {
    expect(['.\\my-cluster', 'C:\\clusters\\nfs', 'heartbeat-sarge'].map(isPath)).to.deep.equal([
      true,
      true,
      false,
    ]);
  });

  it("uses the user's box if it cannot be prepared, but no public one", async () => {
    pretend('darwin');
    install('vagrant', 'case " $* " in *" up "*) echo no route >&2; exit 1 ;; esac');
    const notes: string[] = [];
    const choose = (configured?: { name: string }) =>
      boxOfNodes(
        { platform: debian12, provider: 'virtualbox', emulated: false, packages: undefined, configured },
        { ...silent, note: (text) => notes.push(text) },
        new AbortController().signal,
      );
    expect(await choose({ name: 'my/box' })).to.deep.equal({ name: 'my/box' });
    expect(notes.join()).to.match(/could not prepare my\/box, so it is used as it is.*no route/s);
    expect(await failureOf(choose())).to.be.instanceOf(HostError);
  });
});
