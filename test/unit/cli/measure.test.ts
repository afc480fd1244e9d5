import { once } from 'node:events';
import { mkdirSync, readFileSync, readdirSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect } from 'chai';
import { execa } from 'execa';
import type { RunRecord } from '../../../lab/results/record.ts';
import { expectGolden } from '../../golden.ts';
import { fakeNetwork, until } from '../real-cluster/rig.ts';
import { refusals } from './refusals.ts';
import { inFolder, runLab } from './run-lab.ts';

const bin = fileURLToPath(new URL('../../../bin/lab.js', import.meta.url));
const latest = (folder: string, file: string) =>
  readFileSync(join(folder, 'lab-results', 'latest', file), 'utf8');
const recordIn = (folder: string) => JSON.parse(latest(folder, 'record.json')) as RunRecord;
const verdictOf = ({ checks }: RunRecord, name: string) => checks.find((each) => each.name === name)?.verdict;
const unwrapped = (text: string) => text.replaceAll('\n', ' ');

function startMeasuring(folder: string, env: NodeJS.ProcessEnv, ...args: string[]) {
  const running = execa(bin, ['measure', ...args], { cwd: folder, env, reject: false, timeout: 80_000 });
  let progress = '';
  running.stderr.on('data', (chunk: Buffer) => (progress += chunk.toString()));
  return { running, untilSaid: (text: string) => until(text, () => progress.includes(text)) };
}

async function listening(port = 0) {
  const server = createServer((socket) => socket.destroy());
  await once(server.listen(port, '127.0.0.1'), 'listening');
  return { server, port: (server.address() as AddressInfo).port };
}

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
      const wasInterrupted = (record.stallSeconds ?? 0) >= 1;
      expect(verdictOf(record, 'failover-seen')).to.equal(wasInterrupted ? 'pass' : 'unknown');
      if (!wasInterrupted) expect(code).to.equal(2);
      expect(verdictOf(record, 'own-client-works')).to.equal('pass');
      expect(record.applications?.[0]?.verified).to.equal(true);
      expect(record.measurement?.command).to.include({ endedMs: null });
      process.kill(Number(record.measurement?.command?.runningPid));
      expect(readdirSync(share)).to.deep.equal([]);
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
