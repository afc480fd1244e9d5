import { readFileSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { findProgram } from '../../../lab/machines/host/programs.ts';
import { shortSeconds } from '../../../lab/results/figures.ts';
import type { RunRecord } from '../../../lab/results/record.ts';
import { readRecordFile } from '../../../lab/store/record-files.ts';
import { pageWords } from '../../golden.ts';
import { fakeNetwork } from '../real-cluster/rig.ts';
import { inFolder, runLab } from './run-lab.ts';

const recordIn = (folder: string) => readRecordFile(join(folder, 'lab-results', 'latest', 'record.json'));
const verdictOf = ({ checks }: RunRecord, name: string) => checks.find((each) => each.name === name)?.verdict;

function csvRowIn(folder: string): Record<string, string | undefined> {
  const [head = [], row = []] = readFileSync(join(folder, 'reports', 'runs.csv'), 'utf8')
    .split('\r\n')
    .map((line) => line.split(','));
  return Object.fromEntries(head.map((name, n) => [name, row[n]]));
}

/** Calls 8 to 15 fail, and a call begins every half second. */
const failingClient = ['--client', 'test $LAB_CALL -lt 8 -o $LAB_CALL -gt 15'];

describe('a drill', function () {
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

  it('fails if the own client misses the RTO beside a folder that works, however long it verifies', () =>
    inFolder(async (folder) => {
      const { env, share } = fakeNetwork(folder);
      const client = [
        '--client',
        'test ! -e broken',
        '--set',
        'client.mayFail=on',
        '--set',
        'client.verify=sleep 7',
      ];
      const fault = ['--', 'touch broken; sleep 5; rm broken'];
      await runLab(
        folder,
        ['measure', share, ...client, '--rto', '3', '--for', '7s', '--reports', 'reports', ...fault],
        env,
      );
      const record = await recordIn(folder);
      expect(record.windows.map(({ worst }) => worst)).to.deep.equal(['local (your client)']);
      expect(['stall-within-budget', 'clients-resume'].map((name) => verdictOf(record, name))).to.deep.equal([
        'fail',
        'pass',
      ]);
      expect(csvRowIn(folder)).to.include({ lost: '0', recovery_point_seconds: '0' });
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

  it('judges the loss of a folder by the RPO, and forms a series whatever the names are', () =>
    inFolder(async (folder) => {
      const { env, share } = fakeNetwork(folder);
      writeFileSync(
        join(folder, 'wipe.pl'),
        'open F, "+<", $ARGV[0]; seek F, 0, 0; read F, $_, 1e6; while (/lab1 local 000000000[3-7]/g) { seek F, $-[0], 0; print F "\\0" x 127 }',
      );
      const measure = async (target: string, ...words: string[]) => {
        const fault = ['--for', '2s', '--', 'perl wipe.pl share/*/records'];
        const { stdout } = await runLab(folder, ['measure', target, ...words, ...fault], env);
        return { stdout, record: await recordIn(folder) };
      };
      const lenient = await measure(share, '--rpo', '8', '--name', 'Spring');
      const { endMs = [] } = lenient.record.clients[0]?.samples ?? {};
      expect(lenient.record.checks.map(({ name }) => name)).to.not.include('no-acknowledged-write-lost');
      expect(verdictOf(lenient.record, 'loss-within-rpo')).to.equal('pass');
      expect(lenient.record.measurement?.command?.startedMs).to.be.above(8000 + (endMs[0] ?? 0));
      const strict = await measure('share', '--rpo', '0.1', '--name', 'Autumn', '--reports', 'reports');
      expect([strict.record.verdict, verdictOf(strict.record, 'loss-within-rpo')]).to.deep.equal([
        'fail',
        'fail',
      ]);
      await measure(`web1:${share}`, '--name', 'Elsewhere');

      const [, file = ''] = /Series: {2}lab-results\/(\S+) \(2 drills\)/.exec(strict.stdout) ?? [];
      const { code, stdout } = await runLab(folder, ['report', lenient.record.id, `lab-results/${file}`]);
      expect(code, stdout).to.be.below(3);
      for (const place of ['lab-results', 'reports']) {
        const words = pageWords(readFileSync(join(folder, place, file), 'utf8'));
        expect(words)
          .to.match(/Spring.*RPO 8 s, met.*Autumn.*RPO 0.1 s, missed/s)
          .and.not.contain('Elsewhere');
        expect(words).to.contain(shortSeconds(Math.round((endMs[7] ?? 0) - (endMs[3] ?? 0) + 100) / 1000));
      }
    }));
});
