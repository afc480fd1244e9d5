import { existsSync, mkdirSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect } from 'chai';
import { execa } from 'execa';
import { fakeNetwork, isRunning, until } from '../../real-cluster/rig.ts';
import { inFolder, runLab } from '../run-lab.ts';
import { bin, commandIn, textOf } from './measuring.ts';

/** Waits for the file `go`, for at most a minute, and then prints and repairs. */
const repair = 'for n in $(seq 600); do test -e go && break; sleep .1; done; echo repairing; touch repaired';

async function expectRepair(folder: string, outputFile = ''): Promise<void> {
  writeFileSync(join(folder, 'go'), '');
  await until('the repair', () => existsSync(join(folder, 'repaired')));
  expect(textOf(outputFile)).to.equal('repairing\n');
}

describe('lab measure does no harm', function () {
  this.timeout(90_000);

  for (const [what, command] of Object.entries({
    'a command': repair,
    'a repair in the background': `(${repair}) &`,
  }))
    it(`lets ${what} go on after the end, and says so`, () =>
      inFolder(async (folder) => {
        const { env, share } = fakeNetwork(folder);
        const args = ['measure', share, '--for', '1s', '--json', '--', command];
        const { stdout, stderr } = await execa(bin, args, { cwd: folder, env, reject: false });
        const { runningPid, outputFile, status } = commandIn(stdout) ?? {};
        expect(status).to.equal(command === repair ? null : 0);
        expect(stderr).to.match(new RegExp(`warning: .* still running .* ${String(runningPid)}\\. `));
        await expectRepair(folder, outputFile);
      }));

  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGKILL'] as const)
    it(`lets the command go on if the process group of lab gets ${signal} until it ends`, () =>
      inFolder(async (folder) => {
        const { env, share } = fakeNetwork(folder);
        const running = execa(bin, ['measure', share, '--', repair], {
          cwd: folder,
          env,
          reject: false,
          detached: true,
        });
        let progress = '';
        running.stderr.on('data', (chunk: Buffer) => (progress += chunk.toString()));
        const announcement = /Your command is process (\d+),.* goes to (.*)\n/;
        await until('the command to start', () => announcement.test(progress));
        const group = Number(running.pid);
        await until('lab to end', () => !isRunning(group) || !process.kill(-group, signal));
        await running;
        const [, pid, outputFile] = announcement.exec(progress) ?? [];
        expect(isRunning(Number(pid))).to.equal(true);
        await expectRepair(folder, outputFile);
        await until('the keeper to clean up', () => readdirSync(env.TMPDIR).length === 0);
      }));

  it('refuses results on the measured storage, before it runs the command', () =>
    inFolder(async (folder) => {
      const { env, share } = fakeNetwork(folder);
      symlinkSync(share, join(folder, 'link'));
      const cases: [cwd: string, args: string[], option: string][] = [
        [share, ['.'], '--out'],
        [folder, [share, '--out', 'link/new/results'], '--out'],
        [folder, [`web1:${folder}/link`, '--reports', 'share/reports'], '--reports'],
      ];
      for (const [cwd, args, option] of cases) {
        const { code, stderr } = await runLab(
          cwd,
          ['measure', ...args, '--for', '1s', '--', 'touch ran'],
          env,
        );
        expect(stderr).to.contain('is on the storage that is measured').and.contain(`with ${option}\n`);
        expect([code, readdirSync(share), existsSync(join(folder, 'ran'))]).to.deep.equal([64, [], false]);
      }
    }));

  it('keeps the output of the command off the measured storage', () =>
    inFolder(async (folder) => {
      const { env, share } = fakeNetwork(folder);
      const args = ['measure', share, '--for', '1s', '--json', '--', 'true'];
      const { stdout } = await runLab(folder, args, { ...env, HOME: share });
      expect(dirname(dirname(commandIn(stdout)?.outputFile ?? ''))).to.equal(env.TMPDIR);
      expect(readdirSync(share)).to.deep.equal([]);
    }));

  it('prints the report if the results folder fails, and saves the run elsewhere', () =>
    inFolder(async (folder) => {
      const { env, share } = fakeNetwork(folder);
      mkdirSync(join(folder, 'out'));
      const args = ['measure', share, '--for', '1s', '--out', 'out', '--', 'rmdir out; touch out'];
      const { code, stdout, stderr } = await runLab(folder, args, env);
      expect(stdout).to.match(/^[A-Z]+ +measurement of/);
      expect(code).to.equal(69);
      const [, directory = ''] = /see: lab explain (.*)/.exec(stderr) ?? [];
      expect((await runLab(folder, ['explain', directory])).stdout).to.contain('measurement of');
    }));

  it('goes on in the background while the user types, and takes Enter in the foreground', () =>
    inFolder(async (folder) => {
      const { env } = fakeNetwork(folder);
      const shell = 'PS1= bash --norc --noprofile --noediting -i';
      const terminal = execa('script', ['-qc', shell, '/dev/null'], {
        cwd: folder,
        env,
        reject: false,
        timeout: 80_000,
      });
      const type = (line: string) => terminal.stdin.write(`${line}\n`);
      const untilIn = (file: string, text: string) =>
        until(text, () => textOf(join(folder, file)).includes(text));
      try {
        type(`'${bin}' measure share --for 60s --json >out 2>err &`);
        await untilIn('err', 'Cause the failover now');
        // The second line waits in the terminal while the shell is busy, so lab would try to read it.
        type('sleep 1\njobs >jobs; fg');
        await untilIn('jobs', 'measure');
        expect(textOf(join(folder, 'jobs'))).to.contain('Running');
        type('');
        await untilIn('out', '"endedBy": "enter"');
      } finally {
        terminal.stdin.end('\nexit\nexit\n');
        await terminal;
      }
    }));
});
