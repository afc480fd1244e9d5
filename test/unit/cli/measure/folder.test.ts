import { mkdirSync, readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { fakeNetwork, until } from '../../real-cluster/rig.ts';
import { inFolder, runLab } from '../run-lab.ts';
import { latest, recordIn, startMeasuring, unwrapped, verdictOf } from './measuring.ts';

describe('lab measure on a folder', function () {
  this.timeout(90_000);

  it('counts a planted loss exactly, and keeps hostile text as text', () =>
    inFolder(async (folder) => {
      const { env, share } = fakeNetwork(folder);
      const path = join(share, `a b'"$(touch pwned)<b>`);
      mkdirSync(path);
      const wipe = `perl -e 'open F, "+<", $ARGV[0]; $_ = join "", <F>; s/lab1 web1 000000000[3-7].*/"\\0" x 127/ge; seek F, 0, 0; print F substr $_, 0, index $_, "lab1 web1 0000000009"' share/*/*/records; exit 3`;
      const words = [
        '--name',
        '<script>Drill',
        '--note',
        '</table>\u001b[2J',
        '--reports',
        'reports',
        '--for',
        '3s',
      ];
      const { code, stdout } = await runLab(folder, ['measure', `web1:${path}`, ...words, '--', wipe], env);
      expect(code, stdout).to.equal(1);
      const record = recordIn(folder);
      expect(record.clients[0]?.readBacks[0]).to.deep.include({ lost: 5, missing: [[3, 7]] });
      expect(record.id).to.contain('-measurement-script-drill-');
      expect(unwrapped(stdout)).to.contain('5 acknowledged writes were lost; lab does not know why.');
      expect(unwrapped(stdout)).to.contain('Your command ended with status 3.').and.not.contain('\u001b');
      expect(latest(folder, 'report.html')).to.contain('&lt;script&gt;Drill').and.not.contain('pwned)<b>');
      expect(readFileSync(join(folder, 'reports', 'junit.xml'), 'utf8')).to.contain('<failure');
      expect([readdirSync(path), readdirSync(env.TMPDIR)]).to.deep.equal([[], []]);
      expect(readdirSync(folder)).to.not.include('pwned');

      expect((await runLab(folder, ['list', 'runs'])).stdout).to.contain(record.id);
      expect(unwrapped((await runLab(folder, ['explain'])).stdout)).to.contain(
        '5 acknowledged writes were lost',
      );
      expect((await runLab(folder, ['scenario', '--failed'])).stderr).to.contain('there is no run in');
    }));

  it('does not pass if nothing happened, and does not wait for a command that never returns', () =>
    inFolder(async (folder) => {
      const { env, share } = fakeNetwork(folder);
      const hang = 'exec sleep 100';
      const client = [
        '--client',
        'echo $LAB_CALL >>"$LAB_DIRECTORY/own"',
        '--set',
        'client.verify=cmp "$LAB_SUCCEEDED" "$LAB_DIRECTORY/own"',
      ];
      const { code } = await runLab(folder, ['measure', share, ...client, '--for', '2s', '--', hang], env);
      const record = recordIn(folder);
      expect([code, verdictOf(record, 'failover-seen')]).to.deep.equal([2, 'unknown']);
      expect(verdictOf(record, 'own-client-works')).to.equal('pass');
      expect(record.applications?.[0]?.verified).to.equal(true);
      expect(record.measurement?.command).to.include({ endedMs: null });
      process.kill(Number(record.measurement?.command?.runningPid));
      expect(readdirSync(share)).to.deep.equal([]);
    }));

  it('reports on the other clients if one is lost for good, and does not pass', () =>
    inFolder(async (folder) => {
      const network = fakeNetwork(folder);
      const { share } = network;
      const { running, untilSaid } = startMeasuring(
        folder,
        network.env,
        share,
        `web1:${share}`,
        '--offline-limit',
        '5s',
      );
      await untilSaid('Cause the failover now');
      network.cut();
      await untilSaid('lab has lost web1');
      running.stdin.write('\n');
      const { exitCode, stdout } = await running;
      const record = recordIn(folder);
      expect([exitCode, verdictOf(record, 'clients-followed')], stdout).to.deep.equal([2, 'unknown']);
      expect(record.clients.map(({ name }) => name)).to.deep.equal(['local']);
      expect(record.locks, 'two targets on one kernel test no lock').to.equal(null);
      expect(unwrapped(stdout)).to.contain('may run there for up to 5 s').and.not.contain('No data was lost');
      await until('the keeper to clean up', () => readdirSync(network.env.TMPDIR).length === 0);
    }));

  it('does not call writes lost if their folder is only out of sight, and names that folder', () =>
    inFolder(async (folder) => {
      const { env, share } = fakeNetwork(folder);
      const unmount = 'mv share elsewhere; mkdir share';
      const { code, stdout } = await runLab(folder, ['measure', share, '--for', '2s', '--', unmount], env);
      expect([code, recordIn(folder).clients[0]?.lost], stdout).to.deep.equal([2, null]);
      const [left = ''] = readdirSync(join(folder, 'elsewhere'));
      expect(recordIn(folder).measurement?.leftovers.join()).to.contain(left).and.contain('could not remove');
    }));

  it('leaves nothing on its own machine, even if it is killed', () =>
    inFolder(async (folder) => {
      const { env, share } = fakeNetwork(folder);
      const { running, untilSaid } = startMeasuring(folder, env, share);
      await untilSaid('Cause the failover now');
      running.kill('SIGKILL');
      await running;
      await until(
        'the keeper to clean up',
        () => readdirSync(env.TMPDIR).length + readdirSync(share).length === 0,
      );
      expect(readdirSync(join(folder, 'lab-results'))).to.not.include('latest');
    }));
});
