import {
  existsSync,
  mkdirSync,
  readFileSync,
  readdirSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect } from 'chai';
import { execa } from 'execa';
import type { RunRecord } from '../../../lab/results/record.ts';
import { fakeNetwork, isRunning, until } from '../real-cluster/rig.ts';
import { inFolder, runLab } from './run-lab.ts';

const bin = fileURLToPath(new URL('../../../bin/lab.js', import.meta.url));
const textOf = (file: string) => (existsSync(file) ? readFileSync(file, 'utf8') : '');
const commandIn = (json: string) => (JSON.parse(json) as RunRecord[])[0]?.measurement?.command;

function everythingIn(folder: string): string {
  const files = readdirSync(folder, { recursive: true, withFileTypes: true }).filter((each) => each.isFile());
  return files.map(({ parentPath, name }) => textOf(join(parentPath, name))).join('\n');
}

/** Waits for the file `go`, for at most a minute, and then prints and repairs. */
const repair = 'for n in $(seq 600); do test -e go && break; sleep .1; done; echo repairing; touch repaired';

async function expectRepair(folder: string, outputFile = ''): Promise<void> {
  writeFileSync(join(folder, 'go'), '');
  await until('the repair', () => existsSync(join(folder, 'repaired')));
  expect(textOf(outputFile)).to.equal('repairing\n');
}

describe('lab measure does no harm', function () {
  this.timeout(90_000);

  it('shows and stores no password of a command or a client, and keeps their output private', () =>
    inFolder(async (folder) => {
      const { env, share, install } = fakeNetwork(folder);
      install('racadm', 'echo "cannot log in with $*: Connection refused" >&2; exit 3');
      const client = [
        '--client',
        'test $LAB_CALL = 0 || racadm -p sesame',
        '--set',
        'client.verify=racadm sesame',
      ];
      const options = ['--for', '1s', '--reports', 'reports', '--verbose', '--set', 'client.wait=1'];
      const args = ['measure', share, ...client, ...options, '--', 'racadm', '-p', 'sesame'];
      const { stdout, stderr } = await runLab(folder, args, env);
      const stored = ['lab-results', 'reports'].map((name) => everythingIn(join(folder, name)));
      expect([stdout, stderr, ...stored].join()).to.not.contain('sesame');

      const record = JSON.parse(textOf(join(folder, 'lab-results/latest/record.json'))) as RunRecord;
      const { text, outputFile = '' } = record.measurement?.command ?? {};
      expect(text).to.equal('racadm -p …');
      expect(record.applications?.[0]?.failures[0]?.output).to.equal('Connection refused');
      const clientFile = join(dirname(outputFile), 'client.log');
      for (const file of [outputFile, clientFile]) {
        expect(textOf(file)).to.contain('cannot log in with -p sesame');
        expect([statSync(file).mode & 0o777, statSync(dirname(file)).mode & 0o777]).to.deep.equal([
          0o600, 0o700,
        ]);
        expect(stdout.replaceAll('\n', '')).to.contain(file);
      }
    }));

  it('shows no password in an error', () =>
    inFolder(async (folder) => {
      const { env, share } = fakeNetwork(folder);
      const problems = {
        "there is no program '…'": ['--', 'PASS=sesame', 'halt'],
        'client.command=': ['--client', `x ${'sesame'.repeat(2000)}`],
        'your client never succeeded': ['--client', 'echo sesame; false', '--set', 'client.intervalMs=10'],
      };
      for (const [problem, args] of Object.entries(problems)) {
        const { stderr } = await runLab(folder, ['measure', share, ...args], env);
        expect(stderr).to.contain(problem).and.not.contain('sesame');
      }
    }));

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
