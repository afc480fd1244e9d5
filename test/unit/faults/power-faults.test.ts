import { expect } from 'chai';
import { hostClock } from '../../../lab/util/time/lab-clock.ts';
import { TimeoutError } from '../../../lab/util/errors.ts';
import type { FaultContext } from '../../../lab/fault.ts';
import { flap } from '../../../lab/faults/flap.ts';
import { freeze } from '../../../lab/faults/freeze.ts';
import { powerOff } from '../../../lab/faults/power-off.ts';
import { reboot } from '../../../lab/faults/reboot.ts';
import { reset } from '../../../lab/faults/reset.ts';
import type { FakeLab, FakeShell } from '../../fakes/lab.ts';
import { failureOf } from '../../fakes/failure.ts';
import { fakeLab } from '../../fakes/lab.ts';

const never = new AbortController().signal;
const quick = { provenWithinMs: 60 };

type State = 'running' | 'paused' | 'off';

function rig(shell: FakeShell = () => ({})): FakeLab & { context: FaultContext; be: (state: State) => void } {
  const fake = fakeLab(shell);
  let power: State = 'running';
  fake.lab.powerState = () => Promise.resolve(power);
  fake.lab.network.lastFrameFromMs = () => Promise.resolve(hostClock.nowMs() - 3000);
  return {
    ...fake,
    context: { lab: fake.lab, node: 'nfs01', consoleFromByte: 0, signal: never, tell: () => undefined },
    be: (state) => {
      power = state;
    },
  };
}

describe('the fault power-off', () => {
  it('cuts power, is proven by the provider and by silence, and is healed by power', async () => {
    const { context, done, be } = rig();
    const plug = powerOff(quick);
    await plug.inject(context);
    be('off');
    const { proof, lostMs } = await plug.proven(context);
    expect(proof[0]).to.equal('qemu reports that nfs01 is off');
    expect(proof[1]).to.match(/^the fabric saw no frame from nfs01 for 3\.\d s$/);
    expect(lostMs).to.be.a('number');
    await plug.heal(context);
    be('running');
    await plug.heal(context);
    expect(done).to.deep.equal(['power nfs01 off', 'power nfs01 on']);
  });

  it('is not proven while the machine runs, nor while it is heard', async () => {
    const { context, be } = rig();
    const error = await failureOf(powerOff(quick).proven(context));
    expect(error).to.be.instanceOf(TimeoutError);
    expect(error.message).to.include('nfs01 to be off').and.include('running');
    be('off');
    context.lab.network.lastFrameFromMs = () => Promise.resolve(hostClock.nowMs());
    expect((await failureOf(powerOff(quick).proven(context))).message).to.include('last frame');
  });
});

describe('the fault reset', () => {
  it('is healed when another boot runs, and not before', async () => {
    let boot = 'first';
    const { context, done } = rig(() => ({ stdout: `${boot}\n` }));
    const button = reset(quick);
    await button.inject(context);
    expect(done).to.deep.equal(['power nfs01 off', 'power nfs01 on']);
    const waiting = button.healed(context);
    boot = 'second';
    await waiting;
  });

  it('is proven by the power state, however soon the node sends again', async () => {
    const { context, be } = rig();
    context.lab.network.lastFrameFromMs = () => Promise.resolve(hostClock.nowMs());
    const button = reset(quick);
    be('off');
    await button.inject(context);
    expect((await button.proven(context)).proof).to.deep.equal(['qemu reported that nfs01 was off']);
  });

  it('is not proven by silence if the machine kept running', async () => {
    const { context } = rig();
    const button = reset(quick);
    await button.inject(context);
    expect(await failureOf(button.proven(context))).to.be.instanceOf(TimeoutError);
  });
});

describe('the fault reboot', () => {
  it('is healed when another boot runs, and cuts no power', async () => {
    let boot = 'first';
    const { context, done } = rig(() => ({ stdout: `${boot}\n` }));
    const restart = reboot(quick);
    await restart.inject(context);
    expect(done).to.deep.equal([]);
    await restart.heal(context);
    const waiting = restart.healed(context);
    boot = 'second';
    await waiting;
    expect(done).to.deep.equal(['reachable nfs01']);
  });

  it('is proven by the console, however soon the node sends again, and not by silence', async () => {
    const { context } = rig();
    expect(await failureOf(reboot(quick).proven(context))).to.be.instanceOf(TimeoutError);
    context.lab.console = () => Promise.resolve('[   31.055335] reboot: Restarting system');
    context.lab.network.lastFrameFromMs = () => Promise.resolve(hostClock.nowMs());
    expect((await reboot(quick).proven(context)).proof).to.deep.equal([
      'the console of nfs01 prints "reboot: Restarting system"',
    ]);
  });
});

describe('the fault freeze', () => {
  it('forgets the clocks of a node before it goes on: they stood still', async () => {
    const { context, done, be, machine } = rig();
    await machine('nfs01').calibrate(3);
    const still = freeze(quick);
    await still.inject(context);
    be('paused');
    expect((await still.proven(context)).proof[0]).to.equal('qemu reports that nfs01 is paused');
    const known = (): unknown => machine('nfs01').wallClock.toHost(hostClock.nowMs() + 1000);
    expect(known()).not.to.equal(undefined);
    await still.heal(context);
    expect(known()).to.equal(undefined);
    be('running');
    await still.heal(context);
    await still.healed(context);
    expect(done).to.deep.equal(['pause nfs01', 'resume nfs01']);
  });

  it('is not proven while the machine runs', async () => {
    const { context } = rig();
    expect((await failureOf(freeze(quick).proven(context))).message).to.include('to be paused');
  });
});

describe('the fault flap', () => {
  it('pulls and plugs until it is healed, and leaves the cable in', async () => {
    let changes = 10;
    const { context, done } = rig((_node, command) => ({
      stdout: command.includes('carrier_changes') ? String(changes++) : '1',
    }));
    const told: string[] = [];
    context.tell = (kind, text, askedMs) => {
      expect(askedMs).to.be.within(hostClock.nowMs() - 1000, hostClock.nowMs());
      told.push(`${kind}: ${text}`);
    };
    const loose = flap('eth1', { outMs: 5, inMs: 5, provenWithinMs: 2000 });
    await loose.inject(context);
    expect((await loose.proven(context)).proof[0]).to.match(/^carrier of eth1 of nfs01 changed \d+ times$/);
    await loose.heal(context);
    await loose.heal(context);
    await loose.healed(context);
    const moved = done.length;
    await new Promise((resolve) => setTimeout(resolve, 40));
    expect(done).to.have.length(moved);
    expect(done.slice(0, 2)).to.deep.equal(['link nfs01 eth1 down', 'link nfs01 eth1 up']);
    expect(told.slice(0, 2)).to.deep.equal([
      'fault-struck: eth1 has no link',
      'fault-lifted: eth1 has its link back',
    ]);
    expect(done.at(-1)).to.equal('link nfs01 eth1 up');
  });

  it('is not proven when nobody moves the cable, when it cannot be moved, or when carrier stays', async () => {
    const { context } = rig(() => ({ stdout: '10' }));
    const loose = flap('eth1', { outMs: 5, inMs: 5, ...quick });
    expect((await failureOf(loose.proven(context))).message).to.include('the fault is not active');
    await loose.inject(context);
    expect((await failureOf(loose.proven(context))).message).to.include('0 changes of carrier');
    await loose.heal(context);
    context.lab.link = () => Promise.reject(new Error('no such cable'));
    await loose.inject(context);
    expect((await failureOf(loose.proven(context))).message).to.include('no such cable');
    expect((await failureOf(loose.heal(context))).message).to.equal('no such cable');
  });
});
