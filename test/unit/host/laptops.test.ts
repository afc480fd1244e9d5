import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'chai';
import { debian12 } from '../../../lab/platforms/debian-12.ts';
import { boxOfNodes } from '../../../lab/providers/vagrant/source-box.ts';
import { findRivals } from '../../../lab/providers/virtualbox/rivals.ts';
import { HostError, InterruptedError } from '../../../lab/util/errors.ts';
import { silent } from '../../../lab/util/progress.ts';
import { runProgram } from '../../../lab/util/run-program.ts';
import { failureOf } from '../../fakes/failure.ts';

describe('on a laptop, with scripts in place of its programs', () => {
  const { platform, env } = process;
  const pretend = (value: NodeJS.Platform) => Object.defineProperty(process, 'platform', { value });
  let folder: string;
  const install = (name: string, script: string) => {
    writeFileSync(join(folder, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  };
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'lab-laptop-'));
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
    const running = runProgram('sh', ['-c', 'echo $$; exec sleep 60'], {
      timeoutMs: 60_000,
      signal: interrupt.signal,
      onLine,
    });
    expect(await failureOf(running)).to.be.instanceOf(InterruptedError);
    expect(readFileSync(join(folder, 'killed'), 'utf8')).to.equal(`/T /F /PID ${pid}\n`);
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
    expect(notes.join()).to.match(/using my\/box as it is.*no route/s);
    expect(await failureOf(choose())).to.be.instanceOf(HostError);
  });
});
