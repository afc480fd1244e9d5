import { once } from 'node:events';
import { readdirSync } from 'node:fs';
import { expect } from 'chai';
import { expectGolden } from '../../../golden.ts';
import { fakeNetwork, until } from '../../real-cluster/rig.ts';
import { refusals } from '../refusals.ts';
import { inFolder, runLab } from '../run-lab.ts';
import { listening, recordIn, startMeasuring, verdictOf } from './measuring.ts';

describe('lab measure', function () {
  this.timeout(90_000);

  it('refuses a wrong command line', () =>
    inFolder(async (folder) => {
      const commands = [
        'measure -- reboot',
        'measure web1:share',
        'measure web1:',
        'measure postgres://app:s3cret@db/app',
        'measure /mnt --rto 30 --max-stall 30',
        'measure /mnt --rto soon',
        'measure /mnt --rpo -1',
        'measure https://example.org --rpo 5',
        'measure --client true --rpo 5',
        'measure /mnt --for 5h',
        'measure /mnt --for soon',
        'measure /mnt --sudo',
        'measure /mnt --set deadtime=5',
        'measure /mnt --set probe.intervalMs=1',
        'measure /mnt --set client.mayFail=on',
        'measure /mnt --ssh-config missing',
        'measure /mnt -- shh nfs1 reboot',
      ];
      expectGolden('cli/measure-refusals.txt', await refusals(folder, commands));
    }));

  it('reports a host, folder or address that does not work before anything begins, and leaves nothing', () =>
    inFolder(async (folder) => {
      const { env, share } = fakeNetwork(folder);
      const { server, port } = await listening();
      await once(server.close(), 'close');
      const problems = {
        'nowhere:/mnt': 'cannot reach nowhere: ssh: connect: No route to host',
        [`web2:${share}/missing`]: `cannot write below '${share}/missing' on web2: No such file or directory`,
        [`web2:tcp://127.0.0.1:${port}`]: `web2 cannot connect to 127.0.0.1:${port}: Connection refused`,
      };
      for (const [target, problem] of Object.entries(problems)) {
        const { code, stderr } = await runLab(
          folder,
          ['measure', `web1:${share}`, target, '--', 'touch ran'],
          env,
        );
        expect(stderr).to.contain(`error: ${problem}\nhint: `);
        expect(code).to.equal(69);
        expect([readdirSync(share), readdirSync(env.TMPDIR)]).to.deep.equal([[], []]);
      }
      expect(readdirSync(folder)).to.not.include('ran');
    }));

  it('measures an address through an outage and a broken connection, and ends with Enter', () =>
    inFolder(async (folder) => {
      const network = fakeNetwork(folder);
      const { server, port } = await listening();
      const { running, untilSaid } = startMeasuring(
        folder,
        network.env,
        `web1:tcp://127.0.0.1:${port}`,
        '--max-stall',
        '1',
      );
      await untilSaid('Cause the failover now');
      server.close();
      const closedMs = performance.now();
      await untilSaid('web1 is blocked');
      network.cut();
      await untilSaid('lab has no connection to web1');
      await until('two seconds', () => performance.now() - closedMs > 2000);
      const again = await listening(port);
      const outageSeconds = (performance.now() - closedMs) / 1000;
      network.mend();
      await untilSaid('lab reaches web1 again');
      running.stdin.write('\n');
      const { exitCode, stdout } = await running;
      again.server.close();
      const record = recordIn(folder);
      expect([exitCode, verdictOf(record, 'stall-within-budget')], stdout).to.deep.equal([1, 'fail']);
      expect(record.stallSeconds).to.be.closeTo(outageSeconds, 1);
      expect(record.measurement?.endedBy).to.equal('enter');
      expect(verdictOf(record, 'no-acknowledged-write-lost')).to.equal(undefined);
    }));
});
