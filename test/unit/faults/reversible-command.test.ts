import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'chai';
import { healAllScript, healScript, injectScript } from '../../../lab/faults/parts/reversible-command.ts';
import { waitFor, type PollResult } from '../../../lab/util/time/wait.ts';

async function until(holds: () => boolean): Promise<void> {
  const look = (): Promise<PollResult<true>> =>
    Promise.resolve(holds() ? { done: true, value: true } : { done: false, state: 'not yet' });
  await waitFor('the condition of the test', look, { timeoutMs: 5000, everyMs: 50 });
}

/** Runs the scripts with the real shell, in a folder of the test. */
describe('the scripts that inject and heal a fault inside a node', () => {
  let folder: string;
  let broken: string;
  const sh = (script: string): string =>
    execFileSync('sh', ['-c', script], {
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'ignore'],
      timeout: 8000,
    });
  const command = (changes: object = {}): Parameters<typeof injectScript>[0] => ({
    id: 'break-it',
    inject: `touch ${broken}`,
    heal: `rm -f ${broken}; echo "it's whole" >> ${broken}.healed`,
    ttlMs: 60_000,
    ...changes,
  });

  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'lab-fault-'));
    broken = join(folder, 'broken');
  });
  afterEach(() => {
    sh(healScript('break-it', folder));
    rmSync(folder, { recursive: true, force: true });
  });

  it('heal it once; healing again, or without a fault, does nothing', () => {
    sh(healScript('break-it', folder));
    expect(readdirSync(folder)).to.deep.equal([]);
    sh(injectScript(command(), folder));
    expect(existsSync(broken)).to.equal(true);
    sh(healScript('break-it', folder));
    sh(healScript('break-it', folder));
    expect(readdirSync(folder)).to.deep.equal(['broken.healed']);
  });

  it('heal it after its time to live', async () => {
    sh(injectScript(command({ ttlMs: 900 }), folder));
    await until(() => readdirSync(folder).join() === 'broken.healed');
  });

  it('stop the timer of an earlier run that was killed', async () => {
    sh(injectScript(command(), folder));
    const timer = sh(`cat ${folder}/break-it.timer`).trim();
    const commandLine = (): string => sh(`cat /proc/${timer}/cmdline || :`);
    expect(commandLine()).to.include('sleep 60');
    sh(injectScript(command(), folder));
    await until(() => commandLine() === '');
  });

  it('heal it if its injection failed halfway', () => {
    expect(() => sh(injectScript(command({ inject: `touch ${broken}; false` }), folder))).to.throw();
    expect(existsSync(broken)).to.equal(true);
    sh(healScript('break-it', folder));
    expect(existsSync(broken)).to.equal(false);
  });

  it('find and heal all faults, and print their ids', () => {
    const other = join(folder, 'other');
    sh(injectScript(command(), folder));
    sh(
      injectScript(
        command({ id: 'other', inject: `touch ${other}`, heal: `echo done; rm ${other}` }),
        folder,
      ),
    );
    expect(sh(healAllScript([join(folder, 'missing'), folder]))).to.equal('break-it\nother\n');
    expect(readdirSync(folder)).to.deep.equal(['broken.healed']);
    expect(sh(healAllScript([folder]))).to.equal('');
  });

  it('heal the others if one cannot be healed, and then fail', () => {
    sh(injectScript(command({ id: 'a-stuck-one', heal: 'false' }), folder));
    sh(injectScript(command(), folder));
    expect(() => sh(healAllScript([folder]))).to.throw();
    expect(existsSync(broken)).to.equal(false);
    expect(readdirSync(folder)).to.include('a-stuck-one.undo');
  });

  it('refuse an id that is no file name', () => {
    expect(() => injectScript(command({ id: 'a; reboot' }))).to.throw(TypeError);
    expect(() => healScript('../x')).to.throw(TypeError);
  });
});
