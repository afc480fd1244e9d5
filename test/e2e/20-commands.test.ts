import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { findProgram } from '../../lab/machines/host/programs.ts';
import { RunRecord } from '../../lab/results/record.ts';
import { lab, labFed, labWhen, machinePid, workFolder } from './rig.ts';

const scenario = ['scenario', 'hard-halt', '--stack', 'heartbeat-sarge', '--keep'];

describe('a lab that has been up before', () => {
  it('is restored, not booted, and healthy', async () => {
    expect((await lab('down')).status).to.equal(0);
    const outcome = await lab('up', 'heartbeat-sarge', '--json');
    expect(outcome.status, outcome.stderr).to.equal(0);
    const told = JSON.parse(outcome.stdout) as { how: string; health: { ok: boolean; what: string }[] };
    expect(told.how).to.equal('restored');
    expect(told.health.filter((condition) => !condition.ok)).to.deep.equal([]);
  });

  it('runs commands on its nodes and hands on their status', async () => {
    const named = await lab('ssh', 'nfs01', '--', 'hostname');
    expect([named.status, named.stdout.trim()]).to.deep.equal([0, 'nfs01']);
    expect((await lab('ssh', 'nfs02', '--', 'exit 7')).status).to.equal(7);
  });

  it('opens a shell on a node', async () => {
    const outcome = await labFed('hostname; exit 3\n', 'ssh', 'nfs01');
    if (findProgram('ssh', process.env['PATH'] ?? '') === undefined)
      expect(outcome.stderr).to.match(/install it with 'apt-get install openssh-client'/);
    else expect([outcome.status, outcome.stdout, outcome.stderr]).to.deep.equal([3, 'nfs01', '']);
  });

  it('hands its standard input to a command on a node', async () => {
    const outcome = await labFed('one\ntwo\n', 'ssh', 'nfs01', '--', 'cat; echo three >&2');
    expect([outcome.status, outcome.stdout, outcome.stderr]).to.deep.equal([0, 'one\ntwo', 'three']);
    const alone = await labFed('one\ntwo\n', 'ssh', '-n', 'nfs01', '--', 'cat; echo three');
    expect([alone.status, alone.stdout]).to.deep.equal([0, 'three']);
  });

  it('gives its guests no way out', async () => {
    const outcome = await lab('ssh', 'sv01', '--', 'ip route show default; ip -6 route show default');
    expect(outcome.stdout.trim()).to.equal('');
    expect((await lab('ssh', 'sv01', '--', 'timeout 5 bash -c "</dev/tcp/10.0.2.2/22"')).status).to.not.equal(
      0,
    );
  });

  it('gives every node keys, machine-id and MAC addresses of its own', async () => {
    const facts = await Promise.all(
      ['sv01', 'sv02', 'nfs01', 'nfs02'].map((node) =>
        lab(
          'ssh',
          node,
          '--',
          'cat /etc/machine-id /sys/class/net/eth1/address; sha256sum < /etc/ssh/ssh_host_ed25519_key',
        ),
      ),
    );
    expect(facts.map((outcome) => outcome.stderr).join('')).to.equal('');
    const lines = facts.flatMap((outcome) => outcome.stdout.trim().split('\n'));
    expect(lines).to.have.length(12);
    expect(new Set(lines).size).to.equal(12);
  });
});

describe('a file that was edited with lab ssh', () => {
  it('is saved, and stops the next run; what the earlier commands looked at does not', async () => {
    await lab('ssh', 'nfs02', '--', "sed -i 's/^keepalive .*/keepalive 1/' /etc/ha.d/ha.cf");
    const { status, stderr } = await lab(...scenario);
    expect(status, stderr).to.equal(64);
    expect(stderr.match(/\w+:\/etc[\w./]+/g)).to.deep.equal(['nfs02:/etc/ha.d/ha.cf']);
    expect(stderr).to.include('--set keepalive=1;');
    const [folder = ''] = /\.lab\/\S+/.exec(stderr) ?? [];
    expect(readFileSync(join(workFolder, folder, 'nfs02/etc/ha.d/ha.cf'), 'utf8')).to.include(
      'keepalive 1\n',
    );
    // The tests below restore the cluster, and so show that it stops only once.
  });
});

describe('a lab that is broken by hand [long]', () => {
  it('is unhealthy until its faults are healed, even if the servers do not notice them', async () => {
    await lab('up', 'heartbeat-sarge');
    for (const fault of [
      'link-cut sv01',
      'delay nfs01 ms=5 peer=nfs02',
      'clock-jump nfs02 seconds=5',
      'power-off sv02',
    ]) {
      const { status, stderr } = await lab('inject', ...fault.split(' '));
      expect(status, stderr).to.equal(0);
    }
    const { status, stdout } = await lab('status', '--health');
    for (const fault of ['eth1 of sv01 has no link', 'the delay rule', 'clock-jump', 'sv02 is off'])
      expect(stdout).to.include(`FAIL  not healed: ${fault}`);
    expect(status).to.equal(1);
    await lab('heal');
    const healed = await lab('status', '--health');
    expect(healed.status, healed.stdout).to.equal(0);
  });

  it('is healed by a command that knows nothing of it, and begins anew with the next one', async () => {
    const injected = await lab('inject', 'power-off', 'nfs02', '--json');
    expect(injected.status, injected.stderr).to.equal(0);
    expect((JSON.parse(injected.stdout) as { proof: string[] }).proof[0]).to.include('nfs02 is off');
    expect((await lab('ssh', 'nfs01', '--', 'hostname')).stdout.trim()).to.equal('nfs01');
    const healed = async (): Promise<unknown> =>
      (JSON.parse((await lab('heal', '--json')).stdout) as { healed: unknown }).healed;
    expect(await healed()).to.deep.equal(['powered on nfs02']);
    expect(await healed()).to.deep.equal([]);
    const again = await lab('up', 'heartbeat-sarge', '--json');
    expect((JSON.parse(again.stdout) as { how: string }).how, again.stderr).to.equal('restored');
  });
});

describe('a run that has injected its fault [long]', () => {
  it('refuses a second command; after Ctrl-C it heals, ends with 130 and leaves a lab that comes up healthy', async () => {
    const outcome = await labWhen(
      /inject halt -f on nfs01: done/,
      async (running) => {
        const second = await lab('up', 'heartbeat-sarge');
        running.kill('SIGINT');
        return second;
      },
      ...scenario,
    );
    expect(outcome.acted.status, outcome.acted.stderr).to.equal(69);
    expect(outcome.acted.stderr).to.match(/running hard-halt/);
    expect(outcome.status, outcome.stderr).to.equal(130);
    const explained = await lab('explain', '--json');
    expect(JSON.parse(explained.stdout), explained.stderr).to.include({ verdict: 'unknown' });
    expect(explained.stdout).to.include('it was interrupted');
    const again = await lab('up', 'heartbeat-sarge', '--json');
    expect(again.status, again.stderr).to.equal(0);
    expect((JSON.parse(again.stdout) as { how: string }).how).to.equal('restored');
  });
});

describe('a machine that dies in the middle', () => {
  it('ends the run as unknown, with the reason, within bounds', async () => {
    const outcome = await labWhen(
      /observe the healthy cluster/,
      () => {
        process.kill(machinePid('sv02'), 'SIGKILL');
      },
      ...scenario,
      '--json',
    );
    expect(outcome.status, outcome.stderr).to.equal(2);
    const [record] = RunRecord.array().parse(JSON.parse(outcome.stdout));
    expect(record?.verdict).to.equal('unknown');
    expect(record?.broken).to.match(/sv02/);
  });
});
