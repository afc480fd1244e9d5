import { expect } from 'chai';
import { hostClock } from '../../../../lab/util/time/lab-clock.ts';
import { InfrastructureError, TimeoutError, UsageError } from '../../../../lab/util/errors.ts';
import type { Lab } from '../../../../lab/provider.ts';
import { pause } from '../../../../lab/util/time/wait.ts';
import { failureOf } from '../../../fakes/failure.ts';
import { fakeLab } from '../../../fakes/lab.ts';
import { removeRigs, rig, toldFault } from './stage-rig.ts';
import { fakeManager } from '../../../fakes/stack.ts';

describe('the faults of the stage', () => {
  afterEach(removeRigs);

  const halted = { source: 'console', kind: 'node-lost', node: 'nfs01', text: '' } as const;
  const fenced = (action: string) =>
    ({ source: 'fabric', kind: 'fenced', node: 'nfs02', subject: 'nfs01', text: '', action }) as const;
  for (const [what, event, before] of [
    ['has halted itself', halted, ['power on', 'boot']],
    ['was fenced for good', fenced('off'), ['power on', 'boot']],
    ['boots after its fencing', fenced('reboot'), ['boot']],
    [
      'another fault keeps down',
      { ...halted, kind: 'fault-injected', subject: 'plug', effects: { power: 'off' } },
      [],
    ],
  ] as const)
    it(`heals a fault inside a server that ${what}, after: ${before.join(', ') || 'nothing'}`, async () => {
      const told: string[] = [];
      const lab: Lab = {
        ...fakeLab().lab,
        power: (_node, state) => Promise.resolve(void told.push(`power ${state}`)),
        reachable: () => Promise.resolve(void told.push('boot')),
      };
      const { stage, journal } = await rig({}, {}, { lab });
      const fault = toldFault('disk', told, {
        healsInside: true,
        proven: () => Promise.resolve({ proof: ['seen'] }),
      });
      await stage.inject(fault, 'nfs01');
      journal.note(event);
      await stage.heal(fault, 'nfs01');
      expect(told).to.deep.equal(['inject disk', ...before, 'heal disk', 'healed disk']);
    });

  it('tells the writer of a client that it is about to be broken, waits for nobody who is away, and starts it again', async () => {
    const told: string[] = [];
    const { stage, kinds } = await rig(
      {},
      {
        away: true,
        acknowledged: 0,
        leave: () => told.push('leave'),
        restart: () => Promise.resolve(void told.push('restart')),
      },
    );
    await stage.inject(toldFault('elsewhere', []), 'nfs01');
    expect(told).to.deep.equal([]);
    await stage.inject(toldFault('power', told), 'sv01');
    await stage.clientsWrite({ timeoutMs: 1000 });
    await stage.caughtUp({ timeoutMs: 1000 });
    await stage.writerReturns('sv01');
    expect(told).to.deep.equal(['leave', 'inject power', 'restart']);
    expect(kinds()).to.include('writer-returned');
    expect(stage.clients).to.deep.equal(['sv01']);
    expect(await failureOf(stage.writerReturns('nfs01'))).to.be.instanceOf(UsageError);
  });

  it("keeps the effects of a user's fault in the record, and in the state of the cluster", async () => {
    const { stage, result, journal } = await rig();
    const effects = { power: 'frozen', silences: true } as const;
    const fault = toldFault('mine', [], { effects, proven: () => Promise.resolve({ proof: ['seen'] }) });
    await stage.inject(fault, 'nfs01');
    expect(stage.state().servers['nfs01']).to.deep.include({ power: 'frozen', effects: [effects] });
    await stage.heal(fault, 'nfs01');
    expect(stage.state().servers['nfs01']).to.deep.include({ power: 'up', effects: [] });
    expect(result.faults[0]?.effects).to.deep.equal(effects);
    expect(
      journal.events.filter((event) => event.effects !== undefined).map(({ kind }) => kind),
    ).to.deep.equal(['fault-injected', 'fault-lifted', 'fault-healed']);
  });

  it('refuses an unknown effect before it injects the fault', async () => {
    const told: string[] = [];
    const { stage } = await rig();
    const effects = JSON.parse('{ "disc": "full" }') as object;
    const error = await failureOf(stage.inject(toldFault('mine', told, { effects }), 'nfs01'));
    expect(error).to.be.instanceOf(UsageError);
    expect(error.message).to.match(/^the effects of the fault mine are not valid: .*disc/);
    expect(told).to.deep.equal([]);
  });

  it('leads a fault through its life and keeps its times', async () => {
    const told: string[] = [];
    const { stage, result, watched, kinds, healAll } = await rig();
    const fault = toldFault('halt', told);
    await stage.inject(fault, 'nfs01');
    await stage.heal(fault, 'nfs01');
    await healAll();
    expect(told).to.deep.equal(['inject halt', 'heal halt', 'healed halt']);
    expect(watched).to.deep.equal(['leave nfs01', 'rejoin nfs01']);
    expect(kinds()).to.include.members(['fault-injected', 'fault-proven', 'node-lost', 'fault-healed']);
    const [record] = result.faults;
    expect(record?.injectedMs).to.be.at.most(record?.provenMs ?? -1);
    expect(record?.provenMs).to.be.at.most(record?.healedMs ?? -1);
  });

  it('counts a fault as healed that something else has ended, and no other one', async () => {
    const told: string[] = [];
    const { stage, result, noteEndedFaults, texts } = await rig();
    const ends = {
      rebooted: { ended: () => Promise.resolve('it rebooted') },
      fenced: { liftedByCluster: () => Promise.resolve('it was fenced') },
      active: { ended: () => Promise.resolve(undefined) },
      silent: { ended: () => Promise.reject(new InfrastructureError('no answer')) },
      unknown: {},
    };
    for (const [name, end] of Object.entries(ends)) await stage.inject(toldFault(name, told, end), 'nfs01');
    await noteEndedFaults();
    expect(result.faults.filter(({ healedAt }) => healedAt !== null).map(({ name }) => name)).to.deep.equal([
      'rebooted',
      'fenced',
    ]);
    expect(texts('fault-healed')).to.deep.equal(['it was fenced', 'it rebooted']);
    expect(told.filter((each) => each.startsWith('heal '))).to.deep.equal([]);
  });

  it('heals what is left in reverse order, each once, whatever one of them throws', async () => {
    const told: string[] = [];
    const { stage, healAll, notes } = await rig();
    const stubborn = toldFault('b', told, {
      heal: () => {
        told.push('heal b');
        return Promise.reject(new InfrastructureError('no power'));
      },
    });
    for (const [fault, node] of [
      [toldFault('a', told), 'nfs01'],
      [stubborn, 'nfs02'],
      [toldFault('c', told), 'sv01'],
    ] as const)
      await stage.inject(fault, node);
    told.length = 0;
    await healAll();
    await healAll();
    expect(told).to.deep.equal(['heal c', 'heal b', 'heal a']);
    expect(notes).to.deep.equal(['cannot heal b on nfs02: no power']);
  });

  it('waits on request until what it heals is seen to be gone, whatever one of them throws', async () => {
    const told: string[] = [];
    const { stage, healAll, notes, watched, result } = await rig();
    const stubborn = toldFault('b', told, {
      healed: () => Promise.reject(new TimeoutError('boot', 1, 'off')),
    });
    await stage.inject(toldFault('a', told), 'nfs01');
    await stage.inject(stubborn, 'nfs02');
    told.length = 0;
    await healAll({ waitUntilHealed: true });
    expect(told).to.deep.equal(['heal b', 'heal a', 'healed a']);
    expect(watched).to.include('rejoin nfs01').and.not.include('rejoin nfs02');
    expect(notes.join()).to.contain('cannot heal b on nfs02');
    expect(result.faults.map(({ healedAt }) => healedAt === null)).to.deep.equal([false, true]);
    await healAll();
    expect(told.slice(3)).to.deep.equal(['heal b']);
  });

  it('heals a fault whose injection failed halfway, and one that was never proven', async () => {
    const told: string[] = [];
    const { stage, result, healAll } = await rig();
    const halfway = toldFault('a', told, { inject: () => Promise.reject(new InfrastructureError('lost')) });
    const unproven = toldFault('b', told, { proven: () => Promise.reject(new TimeoutError('it', 1, 'no')) });
    expect(await failureOf(stage.inject(halfway, 'nfs01'))).to.be.instanceOf(InfrastructureError);
    expect(await failureOf(stage.inject(unproven, 'nfs02'))).to.be.instanceOf(TimeoutError);
    await healAll();
    expect(told).to.deep.equal(['inject b', 'heal b', 'heal a']);
    expect(result.faults.map((fault) => [fault.provenAt, fault.healedAt === null])).to.deep.equal([
      [null, false],
      [null, false],
    ]);
  });

  it('tells when a fault is lifted, which is before it is seen to be gone', async () => {
    const { stage, kinds } = await rig();
    const seen: string[][] = [];
    const fault = toldFault('link-cut', [], {
      heal: () => Promise.resolve(void seen.push(kinds())),
      healed: () => Promise.resolve(void seen.push(kinds())),
    });
    await stage.inject(fault, 'nfs01');
    await stage.heal(fault, 'nfs01');
    expect(seen[0]).not.to.include('fault-lifted');
    expect(seen[1]?.slice(-1)).to.deep.equal(['fault-lifted']);
    expect(kinds().slice(-2)).to.deep.equal(['fault-lifted', 'fault-healed']);
  });

  it('knows when a fault was lifted as well as from the order and its answer, and no better', async () => {
    const { stage, events, nowMs } = await rig();
    let doneMs = 0;
    const fault = toldFault('disk-stall', [], {
      heal: async () => {
        doneMs = nowMs();
        // The guest has done it, and its answer takes its time.
        await new Promise((resolve) => setTimeout(resolve, 60));
      },
    });
    await stage.inject(fault, 'nfs01');
    await stage.heal(fault, 'nfs01');
    const [lifted] = events('fault-lifted');
    expect(lifted?.uncertaintyMs).to.be.above(25);
    expect(Math.abs((lifted?.atMs ?? Infinity) - doneMs)).to.be.at.most((lifted?.uncertaintyMs ?? 0) + 0.1);
  });

  it('hands on what a fault tells that comes and goes', async () => {
    const { stage, events, nowMs } = await rig();
    const fault = toldFault('flap', [], {
      inject: ({ tell }) => {
        tell('fault-struck', 'the cable is out', hostClock.nowMs() - 40);
        return Promise.resolve();
      },
    });
    await stage.inject(fault, 'nfs01');
    const [struck] = events('fault-struck');
    expect(struck).to.include({ source: 'lab', node: 'nfs01', text: 'the cable is out' });
    expect(struck?.uncertaintyMs).to.be.at.least(20);
    expect(struck?.atMs).to.be.within(nowMs() - 1000, nowMs());
  });

  it('does not call a fault lifted that cannot be healed', async () => {
    const { stage, kinds } = await rig();
    const fault = toldFault('link-cut', [], { heal: () => Promise.reject(new InfrastructureError('stuck')) });
    await stage.inject(fault, 'nfs01');
    expect((await failureOf(stage.heal(fault, 'nfs01'))).message).to.equal('stuck');
    expect(kinds()).not.to.include('fault-lifted');
  });

  it('leaves a fault alone that the cluster has lifted, says so, and waits until it is gone', async () => {
    const told: string[] = [];
    const { stage, texts } = await rig();
    const fault = toldFault('halt', told, {
      liftedByCluster: () => Promise.resolve('nfs02 has had nfs01 rebooted'),
    });
    await stage.inject(fault, 'nfs01');
    await stage.heal(fault, 'nfs01');
    expect(told).to.deep.equal(['inject halt', 'healed halt']);
    expect(texts('fault-lifted')).to.deep.equal(['nfs02 has had nfs01 rebooted']);
  });

  it('leaves it alone also when it heals what a scenario left', async () => {
    const told: string[] = [];
    const { stage, healAll, result } = await rig();
    const lifted = toldFault('halt', told, { liftedByCluster: () => Promise.resolve('it boots') });
    const standing = toldFault('link-cut', told, { liftedByCluster: () => Promise.resolve(undefined) });
    await stage.inject(lifted, 'nfs01');
    await stage.inject(standing, 'nfs02');
    await healAll();
    expect(told.slice(2)).to.deep.equal(['heal link-cut']);
    expect(result.faults.map(({ healedAt }) => healedAt === null)).to.deep.equal([false, false]);
  });

  it('hands on when the blow was struck', async () => {
    const { stage, result } = await rig();
    let struckMs = NaN;
    const beforeMs = hostClock.nowMs();
    const fault = toldFault('halt', [], {
      liftedByCluster: (_context, ms) => Promise.resolve(void (struckMs = ms)),
    });
    await stage.inject(fault, 'nfs01');
    const afterMs = hostClock.nowMs();
    await stage.heal(fault, 'nfs01');
    expect(struckMs).to.be.within(beforeMs, afterMs);
    expect(result.faults[0]?.injectedMs).to.be.at.least(0);
  });

  it('tells how long a fault had stood at least when it was proven: from when it was struck for certain', async () => {
    const { stage } = await rig();
    const slow = toldFault('link-cut', [], {
      inject: () => pause(30),
      proven: () => pause(40).then(() => ({ proof: ['seen'] })),
    });
    const fromMs = performance.now();
    const { elapsedMs } = await stage.inject(slow, 'nfs01');
    expect(elapsedMs).to.be.within(35, performance.now() - fromMs - 25);
  });

  it('names who saw the last frame of a node that was lost', async () => {
    const fabric = await rig();
    await fabric.stage.inject(toldFault('halt', []), 'nfs01');
    expect(fabric.sources('node-lost')).to.deep.equal(['fabric']);
    const { lab } = fakeLab();
    const guests = await rig({}, {}, { lab: { ...lab, network: { ...lab.network, observer: 'guests' } } });
    await guests.stage.inject(toldFault('halt', []), 'nfs01');
    expect(guests.sources('node-lost')).to.deep.equal(['capture']);
  });

  it('hands on how long the cluster takes to notice, and keeps the outage of a window', async () => {
    const { stage, result } = await rig({ manager: () => ({ ...fakeManager, detectionMs: 7000 }) });
    expect(stage.detectionMs).to.equal(7000);
    const request = { name: 'outage', title: 'it', from: 'nfs01', cause: 'none', outageMs: 3500 } as const;
    await stage.window(request, () => Promise.resolve());
    expect(result.windows[0]).to.include({ outageMs: 3500, cause: 'none' });
  });

  it('does not heal what was not broken', async () => {
    const { stage } = await rig();
    expect(await failureOf(stage.heal(toldFault('a', []), 'nfs01'))).to.be.instanceOf(UsageError);
  });
});
