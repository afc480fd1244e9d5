import { readFileSync, readdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { findProgram } from '../../../../lab/machines/host/programs.ts';
import { readRecordFile } from '../../../../lab/store/record-files.ts';
import { fakeNetwork } from '../../real-cluster/rig.ts';
import { inFolder, runLab } from '../run-lab.ts';
import { csvRowIn } from './measuring.ts';

const recordIn = (folder: string) => readRecordFile(join(folder, 'lab-results', 'latest', 'record.json'));

/** Calls 8 to 15 fail, and a call begins every half second. */
const failingClient = ['--client', 'test $LAB_CALL -lt 8 -o $LAB_CALL -gt 15'];

describe("a drill with the user's own client", function () {
  this.timeout(120_000);

  it("needs only the user's own client, and has its outage in the headline, the CSV and JUnit", () =>
    inFolder(async (folder) => {
      const { env } = fakeNetwork(folder);
      const words = [
        'measure',
        'web1:',
        ...failingClient,
        '--rto',
        '1m',
        '--for',
        '10s',
        '--reports',
        'reports',
      ];
      const { stdout } = await runLab(folder, words, env);
      const record = await recordIn(folder);
      const { endMs = [] } = record.applications?.[0]?.samples ?? {};
      const seconds = ((endMs[16] ?? 0) - (endMs[7] ?? 0) - 500) / 1000;
      expect(record.stallSeconds).to.be.closeTo(seconds, 0.002).and.above(3.5);
      expect(stdout.split('\n')[1]).to.contain(
        `Calls of your client stall for up to ${record.stallSeconds?.toFixed(1)} s`,
      );
      const figure = String(record.stallSeconds);
      expect(csvRowIn(folder)).to.include({
        stall_seconds: figure,
        recovery_time_seconds: figure,
        rto_seconds: '60',
      });
      expect(readFileSync(join(folder, 'reports', 'junit.xml'), 'utf8')).to.contain(
        `longest stall: ${record.stallSeconds?.toFixed(1)} s`,
      );
      expect(record.checks.filter(({ verdict }) => verdict === 'fail')).to.deep.equal([]);
    }));

  it('does not take slow calls for an outage', () =>
    inFolder(async (folder) => {
      const { env } = fakeNetwork(folder);
      await runLab(folder, ['measure', '--client', 'sleep 2.5', '--for', '3s'], env);
      const [client] = (await recordIn(folder)).clients;
      expect(client?.samples.intervalMs).to.be.at.least(2500);
      const { dueMs = [], endMs = [], intervalMs = 0 } = client?.samples ?? {};
      expect(dueMs.slice(1)).to.deep.equal(endMs.slice(0, -1));
      const longestMs = Math.max(...endMs.map((ms, n) => ms - (endMs[n - 1] ?? ms)));
      expect(client?.stallSeconds).to.be.at.most(Math.max(0, longestMs - intervalMs + 1) / 1000);
    }));

  it('does not begin with a lone client that fails now and then, or without the program for a target', () =>
    inFolder(async (folder) => {
      const { env } = fakeNetwork(folder);
      const flaky = await runLab(
        folder,
        ['measure', '--client', 'test $LAB_CALL != 1', '--', 'touch ran'],
        env,
      );
      expect(flaky.stderr).to.contain('error: your client failed now and then on local');
      symlinkSync(findProgram('perl', process.env['PATH'] ?? '') ?? '', join(folder, 'bin', 'perl'));
      const programs = { postgres: 'psql', mysql: 'mariadb or mysql', https: 'curl' };
      for (const [scheme, program] of Object.entries(programs)) {
        const words = ['measure', `${scheme}://127.0.0.1:1/app`, '--', 'touch ran'];
        const { code, stderr } = await runLab(folder, words, { ...env, PATH: join(folder, 'bin') });
        expect(stderr).to.contain(`error: this machine has no program ${program}\nhint: install it there`);
        expect(code).to.equal(69);
      }
      expect(readdirSync(folder)).to.not.include('ran');
    }));
});
