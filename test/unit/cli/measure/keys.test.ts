import { readdirSync } from 'node:fs';
import { expect } from 'chai';
import { fakeNetwork, until } from '../../real-cluster/rig.ts';
import { inFolder } from '../run-lab.ts';
import { listening, recordIn, startMeasuring, unwrapped, verdictOf } from './measuring.ts';

describe('lab measure at a terminal', function () {
  this.timeout(90_000);

  it('ends with a full report at Ctrl-C, and skips the rest at a second one', () =>
    inFolder(async (folder) => {
      const { env, share } = fakeNetwork(folder);
      const { server, port } = await listening();
      const { running, untilSaid } = startMeasuring(folder, env, share, `tcp://127.0.0.1:${port}`);
      await untilSaid('Cause the failover now');
      server.close();
      await untilSaid('local-2 is blocked');
      running.kill('SIGINT');
      await untilSaid('wait for the last write of local-2');
      running.kill('SIGINT');
      const { exitCode, stdout } = await running;
      const record = recordIn(folder);
      expect([exitCode, verdictOf(record, 'clients-resume')], stdout).to.deep.equal([1, 'fail']);
      expect(verdictOf(record, 'no-acknowledged-write-lost')).to.equal('unknown');
      expect(unwrapped(stdout)).to.contain('The data was not checked').and.not.contain('No data was lost');
      expect(record.measurement?.endedBy).to.equal('interrupt');
      expect([readdirSync(share), readdirSync(env.TMPDIR)]).to.deep.equal([[], []]);
    }));

  it('ignores an early Enter, lets a timed repair run, and stores no secret', () =>
    inFolder(async (folder) => {
      const { env, share } = fakeNetwork(folder);
      const client = 'test ! -e broken || { echo password=$(echo Hunter | rev) >&2; false; }';
      const fault = "touch broken; (sleep 2; rm broken; touch repaired) & : --password='Secret22'";
      const words = [
        '--client',
        client,
        '--set',
        'client.mayFail=on',
        '--for',
        '4s',
        '--',
        'sh',
        '-c',
        fault,
      ];
      const { running } = startMeasuring(folder, env, share, ...words);
      running.stdin.write('\n');
      const { stdout, stderr } = await running;
      const record = recordIn(folder);
      expect(record.measurement?.endedBy).to.equal('time');
      await until('the repair', () => readdirSync(folder).includes('repaired'));
      expect(record.applications?.[0]?.failures[0]).to.include({ error: 'EXIT1', output: '' });
      expect(verdictOf(record, 'failover-seen')).to.equal('pass');
      expect(stdout + stderr + JSON.stringify(record)).to.not.match(/retnuH|Secret22/);
    }));
});
