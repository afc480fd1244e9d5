import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { shortSeconds } from '../../../../lab/results/figures.ts';
import { readRecordFile } from '../../../../lab/store/record-files.ts';
import { pageWords } from '../../../golden.ts';
import { fakeNetwork } from '../../real-cluster/rig.ts';
import { inFolder, runLab } from '../run-lab.ts';
import { csvRowIn, verdictOf } from './measuring.ts';

const recordIn = (folder: string) => readRecordFile(join(folder, 'lab-results', 'latest', 'record.json'));

describe('a drill with objectives', function () {
  this.timeout(120_000);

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

      const [, file = ''] = /Series: {2}lab-results\/(\S+) \(2 measurements\)/.exec(strict.stdout) ?? [];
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
