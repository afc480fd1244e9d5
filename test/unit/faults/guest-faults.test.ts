import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from 'chai';
import { hostClock } from '../../../lab/util/time/lab-clock.ts';
import { InfrastructureError, TimeoutError } from '../../../lab/util/errors.ts';
import type { Fault, FaultContext } from '../../../lab/fault.ts';
import { clockJump } from '../../../lab/faults/clock-jump.ts';
import { diskError } from '../../../lab/faults/disk-error.ts';
import { diskFull, freeDisksScript } from '../../../lab/faults/disk-full.ts';
import { diskStall } from '../../../lab/faults/disk-stall.ts';
import { killDaemon } from '../../../lab/faults/kill-daemon.ts';
import { memoryPressure } from '../../../lab/faults/memory-pressure.ts';
import { replaceDmTarget } from '../../../lab/faults/parts/disk-table.ts';
import { portCut } from '../../../lab/faults/port-cut.ts';
import { stopService } from '../../../lab/faults/stop-service.ts';
import { failureOf } from '../../fakes/failure.ts';
import { inFolder } from '../cli/run-lab.ts';
import { fakeLab } from '../../fakes/lab.ts';

const never = new AbortController().signal;
const quick = { ttlMs: 7000, provenWithinMs: 60 };
const heartbeat = { process: 'heartbeat', service: 'heartbeat' };

interface Case {
  fault: Fault;
  /** Part of the commands that inject and heal it. */
  inject: string;
  heal: string;
  /** Output that proves it, and the proof. */
  output: string;
  proof: string;
  /** Output that proves nothing. */
  unproven: string[];
}

const cases: Case[] = [
  {
    fault: stopService('heartbeat', quick),
    inject: 'systemctl stop --no-block heartbeat',
    heal: 'systemctl start --no-block heartbeat',
    output: 'inactive',
    proof: 'heartbeat is inactive (systemd) on nfs01',
    unproven: ['active', 'deactivating', ''],
  },
  {
    fault: killDaemon(heartbeat, 'KILL', quick),
    inject: 'kill -KILL $(cat',
    heal: '{ pgrep -x heartbeat >/dev/null || systemctl restart --no-block heartbeat; }',
    output: 'gone\nZ\ngone',
    proof: '3 processes of heartbeat are gone on nfs01',
    unproven: ['', 'S', 'gone\nS', 'T'],
  },
  {
    fault: killDaemon({ process: 'rpc.mountd', service: 'nfs-mountd', startsAlone: true }, 'KILL', quick),
    inject: 'kill -KILL $(cat',
    heal: '{ pgrep -x rpc.mountd >/dev/null || systemctl start --no-block nfs-mountd; }',
    output: 'gone',
    proof: 'rpc.mountd is gone on nfs01',
    unproven: ['', 'S', 'T'],
  },
  {
    fault: killDaemon(heartbeat, 'STOP', quick),
    inject: 'kill -STOP $(cat',
    heal: 'pkill -CONT -x heartbeat',
    output: 'T',
    proof: 'heartbeat is stopped on nfs01',
    unproven: ['', 'S', 'gone'],
  },
  {
    fault: diskError('lab-data', quick),
    inject: 'dmsetup load lab-data --table "0 $sectors error"',
    heal: 'dmsetup load lab-data /run/lab-faults/disk-error-lab-data.table',
    output: "dd: error reading '/dev/mapper/lab-data': Input/output error",
    proof: 'a direct read of lab-data fails with EIO on nfs01',
    unproven: ['1+0 records in', "dd: failed to open '/dev/mapper/lab-data': No such file or directory", ''],
  },
  {
    fault: diskStall('lab-data', quick),
    inject: 'dmsetup suspend --noflush --nolockfs lab-data',
    heal: 'dmsetup resume lab-data',
    output: 'hangs',
    proof: 'a direct read of lab-data got no answer for 2 s on nfs01',
    unproven: ['not suspended', 'answered', ''],
  },
  {
    fault: diskFull('/data', quick),
    inject: 'fallocate -o $at -l $piece /data/.lab-disk-full',
    heal: 'rm -f /data/.lab-disk-full',
    output: 'dd: error writing: No space left on device',
    proof: 'writing 64 KiB to /data fails with ENOSPC on nfs01',
    unproven: ['1+0 records out', ''],
  },
  {
    fault: memoryPressure(80, quick),
    inject: 'setsid perl -e',
    heal: 'kill -9 "$(cat /run/lab-faults/memory-pressure.pid)"',
    output: '82',
    proof: 'only 82 MiB of memory are available on nfs01',
    unproven: ['89', '', '400'],
  },
  {
    fault: portCut(7788, quick),
    inject: 'nft -f - <<',
    heal: 'nft delete table inet lab_port_cut_7788',
    output: '4 9',
    proof: 'nftables dropped 4 incoming and 9 outgoing packets of TCP port 7788 on nfs01',
    unproven: [''],
  },
  {
    fault: portCut(2049, quick),
    inject: 'nft -f - <<',
    heal: 'nft delete table inet lab_port_cut_2049',
    output: '0 0',
    proof: 'no packet of TCP port 2049 was dropped yet; the rules are active on nfs01',
    unproven: [''],
  },
];

function contextWith(answers: (command: string) => string): FaultContext & { executed: () => string[] } {
  const fake = fakeLab((_node, command) => ({ stdout: answers(command) }));
  return {
    lab: fake.lab,
    node: 'nfs01',
    consoleFromByte: 0,
    signal: never,
    tell: () => undefined,
    executed: () => fake.machine('nfs01').executed.map(({ command }) => command),
  };
}

for (const { fault, inject, heal, output, proof, unproven } of cases)
  describe(`the fault ${fault.name}: ${fault.title}`, () => {
    it('starts the timer that heals it before it is injected', async () => {
      const context = contextWith(() => '');
      await fault.inject(context);
      const script = (context.executed().at(-1) ?? '').replaceAll("'\\''", "'");
      expect(fault.ttlMs).to.equal(7000);
      expect(script).to.include(inject).and.include(heal);
      expect(script.indexOf('sleep 7;')).to.be.within(1, script.lastIndexOf(inject));
    });

    it('runs commands that a shell understands', async () => {
      const context = contextWith(() => '');
      await fault.inject(context);
      await failureOf(fault.proven(context));
      await fault.heal(context);
      for (const command of context.executed())
        execFileSync('sh', ['-n'], { input: command, stdio: ['pipe', 'ignore', 'pipe'] });
    });

    it('is proven by the output of a command, and by no other output', async () => {
      expect((await fault.proven(contextWith(() => output))).proof).to.deep.equal([proof]);
      for (const other of unproven)
        expect(await failureOf(fault.proven(contextWith(() => other)))).to.be.instanceOf(TimeoutError);
    });

    it('heals twice with the same harmless command', async () => {
      const context = contextWith(() => '');
      await fault.heal(context);
      await fault.heal(context);
      const [first, second] = context.executed();
      expect(first).to.equal(second).and.include('if [ -e ');
    });
  });

describe('a fault that replaces the table of a disk', () => {
  it('does not suspend the disk if the kernel rejects the new table', () =>
    inFolder(async (folder) => {
      const dmsetup = `dmsetup() { echo $1 >>${folder}/calls; [ $1 != load ] && echo 0 8 linear 7:0 0; }`;
      const script = replaceDmTarget('data', 'slow', 'delay').inject.replaceAll('/run/lab-faults', folder);
      await writeFile(join(folder, 'inject'), `${dmsetup}\n${script}`);
      expect(spawnSync('sh', [join(folder, 'inject')]).status).to.equal(1);
      expect(readFileSync(join(folder, 'calls'), 'utf8')).to.equal('table\nload\n');
    }));
});

describe('the fault clock-jump', () => {
  /** A node whose wall clock is this far from its monotonic clock, in seconds, each time it is read. */
  const rig = (offsets: number[]): FaultContext =>
    contextWith((command) => (command.startsWith('perl') ? String(offsets.shift() ?? NaN) : ''));

  it('is proven by the wall clock, compared with the monotonic clock', async () => {
    const fault = clockJump(-60, quick);
    const context = rig([1, -59.1]);
    await fault.inject(context);
    expect((await fault.proven(context)).proof).to.deep.equal(['the wall clock jumped by -60.1 s on nfs01']);
  });

  it('discards earlier readings of the wall clock', async () => {
    const context = rig([1]);
    const { wallClock } = context.lab.machine('nfs01');
    const nowMs = hostClock.nowMs();
    wallClock.add({ sentMs: nowMs, receivedMs: nowMs, guestMs: nowMs - 60_000 });
    await clockJump(60, quick).inject(context);
    expect(wallClock.toHost(hostClock.nowMs())?.hostMs).to.be.closeTo(nowMs, 5000);
  });

  it('is not proven by a clock that did not jump, jumped elsewhere, or was never set', async () => {
    for (const offsets of [
      [1, 1],
      [1, 31],
    ]) {
      const fault = clockJump(60, quick);
      const context = rig(offsets);
      await fault.inject(context);
      expect(await failureOf(fault.proven(context))).to.be.instanceOf(TimeoutError);
    }
    expect(await failureOf(clockJump(60, quick).proven(rig([])))).to.be.instanceOf(TimeoutError);
  });

  it('is healed when the clock is right again', async () => {
    const fault = clockJump(60, quick);
    const offsets = [1, 61, 1.5];
    const context = rig(offsets);
    await fault.inject(context);
    await fault.healed(context);
    expect(offsets).to.deep.equal([]);
  });
});

describe('what does not run on a node', () => {
  for (const fault of [stopService('corosync', quick), killDaemon(heartbeat, 'KILL', quick)])
    it(`is not stopped by ${fault.name}, whose healing would start it`, async () => {
      const { lab, machine } = fakeLab(() => ({ status: 1 }));
      const context = { lab, node: 'nfs02', consoleFromByte: 0, signal: never, tell: () => undefined };
      const refused = await failureOf(fault.inject(context));
      expect(refused).to.be.instanceOf(InfrastructureError);
      expect(refused.message).to.match(/^(?:corosync|heartbeat) is not running on nfs02$/);
      expect(machine('nfs02').executed).to.have.length(1);
    });
});

describe('a fault in a node that nobody has healed', () => {
  /**
   * The commands that look at the node run in a real shell, on a host whose boot is another one or the same.
   */
  async function injected(fault: Fault, { rebooted = false, isOff = false } = {}) {
    const boot = rebooted ? 'an earlier boot' : readFileSync('/proc/sys/kernel/random/boot_id', 'utf8');
    let isInjected = false;
    const { lab } = fakeLab((_node, command) => ({
      stdout: isInjected ? execFileSync('sh', ['-c', command], { encoding: 'utf8' }) : boot,
    }));
    const context: FaultContext = {
      lab: { ...lab, powerState: () => Promise.resolve(isOff ? 'off' : 'running') },
      node: 'nfs01',
      consoleFromByte: 0,
      signal: never,
      tell: () => undefined,
    };
    await fault.inject(context);
    isInjected = true;
    return context;
  }
  const kill = (process: string) => killDaemon({ process, service: process });

  it('has ended with a reboot, even if the daemon does not run on that node any more', async () => {
    const fault = kill('no-such-daemon');
    const context = await injected(fault, { rebooted: true });
    expect(await fault.ended?.(context)).to.equal('SIGKILL to no-such-daemon ended when nfs01 rebooted');
    await fault.healed(context);
  });

  it('has ended with the power of the node', async () => {
    const fault = kill('no-such-daemon');
    expect(await fault.ended?.(await injected(fault, { isOff: true }))).to.match(/nfs01 lost power$/);
  });

  it('has ended if the daemon runs again', async () => {
    const fault = kill('heartbeat');
    const context = await injected(fault);
    const { lab } = fakeLab(() => ({ stdout: 'S\n' }));
    expect(await fault.ended?.({ ...context, lab })).to.match(/was already gone before lab healed it$/);
  });

  it('can still be healed after a reboot if it is stored on a disk', () =>
    inFolder(async (folder) => {
      const [fault, file] = [diskFull(folder), join(folder, '.lab-disk-full')];
      writeFileSync(file, '');
      await fault.heal(await injected(fault, { rebooted: true }));
      expect(existsSync(file)).to.equal(false);
    }));

  it('is healed by lab heal on whichever server has mounted the full disk', () =>
    inFolder(async (folder) => {
      const files = ['my data', 'nfs'].map((name) => join(folder, name, '.lab-disk-full'));
      for (const file of files) {
        mkdirSync(join(file, '..'));
        writeFileSync(file, '');
      }
      const mounts = join(folder, 'mounts');
      await writeFile(mounts, `/dev/drbd0 ${folder}/my\\040data ext4\nnfs01:/data ${folder}/nfs nfs\n`);
      const heal = () => execFileSync('sh', ['-c', freeDisksScript(mounts)], { encoding: 'utf8' });
      expect([heal(), heal()]).to.deep.equal(['disk-full\n', '']);
      expect(files.map(existsSync)).to.deep.equal([false, true]);
    }));

  it('is active in the same boot, and after a reboot if it is stored on a disk', async () => {
    const [dead, full] = [kill('no-such-daemon'), diskFull('/data')];
    expect(await dead.ended?.(await injected(dead))).to.equal(undefined);
    expect(await full.ended?.(await injected(full, { rebooted: true }))).to.equal(undefined);
  });
});
