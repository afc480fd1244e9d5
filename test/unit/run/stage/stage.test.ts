import { expect } from 'chai';
import {
  ClientsBlockedError,
  InterruptedError,
  NotRecoveredError,
  InfrastructureError,
} from '../../../../lab/util/errors.ts';
import type { BuiltStage } from '../../../../lab/run/stage/stage.ts';
import type { Stack } from '../../../../lab/stack.ts';
import { pause } from '../../../../lab/util/time/wait.ts';
import { healthy } from '../../../fakes/cluster-events.ts';
import { failureOf } from '../../../fakes/failure.ts';
import { removeRigs, rig, toldFault, type Rig } from './stage-rig.ts';

describe('the stage', () => {
  afterEach(removeRigs);

  it('judges a window as a planned move only if the service may move, and has moved', async () => {
    const { stage, journal, result } = await rig();
    for (const event of healthy) journal.note(event);
    for (const request of [
      { from: 'nfs02', mayMove: true },
      { from: 'nfs01', mayMove: true },
      { from: 'nfs02' },
    ] as const)
      await stage.window({ name: 'a', title: 'a', cause: 'none', ...request }, () => Promise.resolve());
    expect(result.windows.map(({ cause }) => cause)).to.deep.equal(['planned', 'none', 'none']);
  });

  it('judges a window as a planned move if the service has moved away and back', async () => {
    const { stage, journal, result } = await rig();
    for (const event of healthy) journal.note(event);
    await stage.window({ name: 'a', title: 'a', cause: 'none', from: 'nfs01', mayMove: true }, () => {
      for (const node of ['nfs02', 'nfs01'])
        journal.note({ source: 'fabric', kind: 'service-holder', node, text: '' });
      return Promise.resolve();
    });
    expect(result.windows[0]?.cause).to.equal('planned');
  });

  it('does not take the fencing of a server for a planned move, even if it is back', async () => {
    const gone = {
      source: 'fabric',
      kind: 'fenced',
      node: 'nfs01',
      subject: 'nfs02',
      text: '(reboot)',
    } as const;
    for (const events of [[gone], [gone, ...healthy]]) {
      const { stage, journal, result } = await rig();
      await stage.window({ name: 'a', title: 'a', cause: 'none', from: 'nfs02', mayMove: true }, () => {
        for (const event of [...healthy, ...events]) journal.note(event);
        return Promise.resolve();
      });
      expect(result.windows[0]?.cause).to.equal('none');
    }
  });

  const waits: [
    string,
    Partial<Stack>,
    (stage: BuiltStage['stage'], timeoutMs: number) => Promise<void>,
    string,
  ][] = [
    [
      'serviceOn',
      { active: () => Promise.resolve(['nfs01', 'nfs02']) },
      (stage, timeoutMs) => stage.serviceOn('nfs01', { timeoutMs }),
      'active: nfs01 and nfs02',
    ],
    [
      'serviceOn when nobody answers',
      { active: () => new Promise(() => undefined) },
      (stage, timeoutMs) => stage.serviceOn('nfs01', { timeoutMs }),
      'no response to the last check',
    ],
    [
      'redundant',
      { redundant: () => Promise.resolve({ ok: false, found: 'SyncTarget' }) },
      (stage, timeoutMs) => stage.redundant({ timeoutMs }),
      'SyncTarget',
    ],
    ['clientsWrite', {}, (stage, timeoutMs) => stage.clientsWrite({ timeoutMs }), 'sv01: 0'],
  ];
  for (const [name, stack, wait, state] of waits) {
    it(`bounds ${name} and tells the last state`, async () => {
      const { stage } = await rig(stack, { acknowledged: 5 });
      const error = await failureOf(wait(stage, 30));
      expect(error).to.be.instanceOf(NotRecoveredError);
      expect(error.message).to.include(state);
    });

    it(`interrupts ${name}`, async () => {
      const { stage, controller } = await rig(stack, { acknowledged: 5 });
      const waiting = failureOf(wait(stage, 60_000));
      setImmediate(() => {
        controller.abort();
      });
      expect(await waiting).to.be.instanceOf(InterruptedError);
    });
  }

  it('interrupts active, observe, baseline, heal and inject', async () => {
    const forever = (context: { signal: AbortSignal }): Promise<never> =>
      pause(60_000, context.signal).then(() => Promise.reject(new Error('never')));
    const calls: ((opened: Rig) => Promise<unknown>)[] = [
      ({ stage }) => stage.active(),
      ({ stage }) => stage.observe(60_000),
      ({ stage }) => stage.baseline(60_000),
      ({ stage }) => stage.inject(toldFault('a', [], { inject: forever }), 'nfs01'),
      ({ stage }) => stage.inject(toldFault('a', [], { proven: forever }), 'nfs01'),
      async ({ stage }) => {
        const fault = toldFault('a', [], { healed: forever });
        await stage.inject(fault, 'nfs01');
        await stage.heal(fault, 'nfs01');
      },
    ];
    for (const call of calls) {
      const opened = await rig({ active: () => new Promise(() => undefined) });
      const running = failureOf(call(opened));
      await pause(5);
      opened.controller.abort();
      expect(await running).to.be.instanceOf(InterruptedError);
      expect(await failureOf(opened.stage.observe(1))).to.be.instanceOf(InterruptedError);
    }
  });

  it('notices at once when a writer ended', async () => {
    const { stage } = await rig({}, { acknowledged: 0, ended: true });
    const error = await failureOf(stage.clientsWrite({ timeoutMs: 60_000 }));
    expect(error.message).to.equal('the writer on sv01 ended unexpectedly');
  });

  it('watches the undisturbed cluster from when the writers keep their schedule, and tells how often they write', async () => {
    let looks = 0;
    const { stage, kinds, texts } = await rig(
      {},
      {
        get behindMs() {
          return (looks += 1) < 3 ? 900 : 20;
        },
      },
    );
    await stage.baseline(1);
    expect(looks).to.equal(3);
    expect(kinds()).to.deep.equal(['step', 'schedule-kept', 'step']);
    expect(texts('schedule-kept')).to.deep.equal(['all writers are on schedule, with a write every 10 ms']);
  });

  it('shows each stall once, as provisional, as soon as the clients write again', async () => {
    const silencesMs = [1200, 13_400];
    const { stage, notes } = await rig({}, { silencesMs });
    await stage.clientsWrite();
    await stage.clientsWrite();
    silencesMs.push(3100);
    await stage.clientsWrite();
    expect(notes).to.deep.equal(
      [13, 3].map(
        (seconds) => `provisional: writes stalled for about ${seconds} s; the data is not checked yet`,
      ),
    );
  });

  it('closes a window whose scenario failed inside it', async () => {
    const { stage, result, kinds } = await rig();
    await failureOf(
      stage.window({ name: 'failover', title: 'it', from: 'nfs01', cause: 'node-lost' }, () =>
        Promise.reject(new InfrastructureError('x')),
      ),
    );
    expect(result.windows[0]?.endMs).to.be.at.least(result.windows[0]?.startMs ?? Infinity);
    expect(kinds()).to.include('window-closed');
  });

  /** What becomes of a window in which this is thrown, with clients that write or do not. */
  async function windowWith(error: Error, writes: boolean): Promise<{ thrown: Error; waits: number }> {
    let acknowledged = 0;
    const { stage, texts } = await rig(
      { timeouts: () => ({ takeoverMs: 300, redundancyMs: 10, failbackMs: 10 }) },
      {
        get acknowledged() {
          return writes ? (acknowledged += 20) : 0;
        },
      },
    );
    const thrown = await failureOf(
      stage.window({ name: 'return', title: 'it', from: 'nfs01', cause: 'planned' }, () =>
        Promise.reject(error),
      ),
    );
    const waits = texts('step').filter((text) => text === 'wait until all clients write again').length;
    return { thrown, waits };
  }

  it('keeps a window open until the clients write, where only the cluster is not whole again', async () => {
    const error = new NotRecoveredError('the replicas will not meet again');
    expect(await windowWith(error, true)).to.deep.equal({ thrown: error, waits: 1 });
    expect(await windowWith(error, false)).to.deep.equal({ thrown: error, waits: 1 });
  });

  it('gives clients that had their time in a window no more of it, nor those of a rig that broke', async () => {
    for (const error of [new ClientsBlockedError('nobody writes'), new InfrastructureError('qemu is gone')])
      expect(await windowWith(error, true)).to.deep.equal({ thrown: error, waits: 0 });
  });

  it('takes no two servers for the active one', async () => {
    const { stage } = await rig({ active: () => Promise.resolve(['nfs01', 'nfs02']) });
    expect((await failureOf(stage.active())).message).to.include('found nfs01 and nfs02');
  });
});
