import { readdirSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect } from 'chai';
import type { RunRecord } from '../../../../lab/results/record.ts';
import { fakeNetwork } from '../../real-cluster/rig.ts';
import { inFolder, runLab } from '../run-lab.ts';
import { textOf } from './measuring.ts';

function everythingIn(folder: string): string {
  const files = readdirSync(folder, { recursive: true, withFileTypes: true }).filter((each) => each.isFile());
  return files.map(({ parentPath, name }) => textOf(join(parentPath, name))).join('\n');
}

describe('lab measure with passwords', function () {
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
});
