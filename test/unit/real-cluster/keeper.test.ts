import { existsSync, readFileSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { clientMachine } from '../../../lab/real-cluster/clients/client-machine.ts';
import { startKeeper } from '../../../lab/real-cluster/clients/keeper.ts';
import { folderAt } from '../../../lab/real-cluster/kinds/folder.ts';
import { visitClient } from '../../../lab/real-cluster/clients/visit.ts';
import { messageOf } from '../../../lab/util/errors.ts';
import { inFolder } from '../cli/run-lab.ts';
import { fakeNetwork, isRunning, noSignal, until } from './rig.ts';

describe('the keeper on a client of a real cluster', function () {
  this.timeout(90_000);
  const targetOn = (path: string) =>
    ({ ...folderAt(path), text: '', client: 'web1', destination: 'web1' }) as const;

  it('delivers every line and every command exactly once, through a broken connection', () =>
    inFolder(async (folder) => {
      const network = fakeNetwork(folder);
      const keeper = await startKeeper(network.access, 'web1', 60, noSignal);
      expect(statSync(keeper.folder).mode & 0o777).to.equal(0o700);
      const counted: string[] = [];
      const echoed: string[] = [];
      const count = "perl -e '$| = 1; for (1 .. 300) { print qq($_\\n); select undef, undef, undef, 0.01 }'";
      const counter = keeper.start(count, { onLine: (line) => void counted.push(line) });
      const echo = keeper.start('cat', { onLine: (line) => void echoed.push(line) });
      echo.write('before\n');
      await until('the first lines', () => counted.length > 5);
      network.cut();
      await until('lab to notice', () => !keeper.isAnswering);
      echo.write('during\n');
      network.mend();
      expect([await counter.ended, await echo.stop(20_000)]).to.deep.equal([0, 0]);
      expect(counted).to.deep.equal(Array.from({ length: 300 }, (_, n) => String(n + 1)));
      expect(echoed).to.deep.equal(['before', 'during']);
      expect(await keeper.end(5)).to.equal(true);
      expect(readdirSync(network.env.TMPDIR)).to.deep.equal([]);
    }));

  it('passes a large input, tells the two outputs apart, and kills a command that ignores SIGTERM', () =>
    inFolder(async (folder) => {
      const keeper = await startKeeper(fakeNetwork(folder).access, 'web1', 60, noSignal);
      const machine = clientMachine('web1', keeper);
      const result = await machine.exec('wc -c; printf oops >&2; exit 3', {
        input: 'x'.repeat(300_000),
        allowFailure: true,
      });
      expect(result).to.deep.equal({ stdout: '300000\n', stderr: 'oops\n', status: 3 });
      let pid = 0;
      const job = keeper.start("trap '' TERM; sleep 1000 & echo $!; wait", {
        onLine: (line) => (pid = Number(line)),
      });
      await until('the job to start', () => pid > 0);
      expect(await job.stop(0)).to.equal(null);
      await until('its child to end', () => !isRunning(pid));
      await keeper.end(5);
    }));

  it('goes on without lab for the stated time, and then ends its jobs and cleans up', () =>
    inFolder(async (folder) => {
      const network = fakeNetwork(folder);
      const visit = await visitClient(network.access, targetOn(network.share), 5, noSignal);
      await visit.prepare(noSignal);
      let pid = 0;
      visit.keeper.start('echo $$; exec cat', { onLine: (line) => (pid = Number(line)) });
      await until('the job to start', () => pid > 0);
      network.cut();
      await until('lab to notice', () => !visit.keeper.isAnswering);
      expect(isRunning(pid)).to.equal(true);
      await until('the keeper to clean up', () => readdirSync(network.env.TMPDIR).length === 0);
      expect([isRunning(pid), readdirSync(network.share)]).to.deep.equal([false, []]);
      await until('lab to give up', () => visit.keeper.whyLost === 'it did not answer for 5 s');
      expect((await visit.leave()).join('\n')).to.contain(`${join(network.share, visit.folderName)} on web1`);
    }));

  it('is known to be gone if it is killed, and lab then removes its folders', () =>
    inFolder(async (folder) => {
      const network = fakeNetwork(folder);
      const visit = await visitClient(network.access, targetOn(network.share), 60, noSignal);
      await visit.prepare(noSignal);
      const pid = Number((await clientMachine('web1', visit.keeper).exec('echo $PPID')).stdout);
      expect(readFileSync(`/proc/${pid}/cmdline`, 'utf8')).to.contain('lab measure (keeper)');
      process.kill(pid, 'SIGKILL');
      await until('lab to notice', () => visit.keeper.whyLost === "lab's programs on it have ended");
      expect(await visit.leave()).to.deep.equal([]);
      expect([readdirSync(network.env.TMPDIR), readdirSync(network.share)]).to.deep.equal([[], []]);
    }));

  for (const isConnected of [true, false])
    it(`says that it cannot write its results, ${isConnected ? 'at once' : 'once lab is back'}`, () =>
      inFolder(async (folder) => {
        const network = fakeNetwork(folder);
        // A limit on the size of files stands in for a full disk.
        network.install('perl', `trap '' XFSZ; ulimit -f 64; PATH=\${PATH#*:} exec perl "$@"`);
        const keeper = await startKeeper(network.access, 'web1', 60, noSignal);
        const [go, done] = [join(folder, 'go'), join(folder, 'done')];
        const flood = `echo ready; until [ -e '${go}' ]; do sleep 0.1; done; seq 100000`;
        let isReady = false;
        keeper.atEnd(`touch '${done}'`, { onLine: () => undefined });
        const job = keeper.start(flood, { onLine: () => (isReady = true) });
        await until('the job to start', () => isReady);
        if (!isConnected) network.cut();
        writeFileSync(go, '');
        await until('the job to end', () => existsSync(done));
        if (!isConnected) network.mend();
        await job.ended;
        expect(keeper.whyLost).to.match(
          /^its results could not be written to \S+tmp \((?:No space left on device|File too large)\)$/,
        );
        await keeper.end(5);
        await until('the keeper to clean up', () => readdirSync(network.env.TMPDIR).length === 0);
      }));

  it('is given up if it stands still, although its connection works', () =>
    inFolder(async (folder) => {
      const network = fakeNetwork(folder);
      const keeper = await startKeeper(network.access, 'web1', 5, noSignal);
      const pid = Number((await clientMachine('web1', keeper).exec('echo $PPID')).stdout);
      process.kill(pid, 'SIGSTOP');
      const status = await keeper.start('true', { onLine: () => undefined }).ended;
      process.kill(pid, 'SIGCONT');
      expect([status, keeper.whyLost]).to.deep.equal([null, 'it did not answer for 5 s']);
      await keeper.end(5);
      await until('the keeper to clean up', () => readdirSync(network.env.TMPDIR).length === 0);
    }));

  it('names a module that Perl lacks, and a Perl that is missing', () =>
    inFolder(async (folder) => {
      const network = fakeNetwork(
        folder,
        "sed -u '1s/^/BEGIN { unshift @INC, sub { die if $_[1] =~ m{HiRes}; () } }/'",
      );
      const refusal = () => startKeeper(network.access, 'web1', 60, noSignal).catch(messageOf);
      expect(await refusal()).to.equal('Perl on web1 lacks the module Time::HiRes');
      network.install('perl', 'echo "sh: 1: perl: not found" >&2; exit 127');
      expect(await refusal()).to.equal('web1 cannot run perl: sh: 1: perl: not found');
      expect(readdirSync(network.env.TMPDIR)).to.deep.equal([]);
    }));
});
