import { expect } from 'chai';
import { NotRecoveredError } from '../../../../lab/util/errors.ts';
import { stageCluster, type StageCluster } from '../../../../lab/run/stage/stage-cluster.ts';
import type { Stack } from '../../../../lab/stack.ts';
import { failureOf } from '../../../fakes/failure.ts';
import { fakeLab } from '../../../fakes/lab.ts';
import { fakeSpec, fakeStack } from '../../../fakes/stack.ts';
import { fakeTargets } from '../../../fakes/stage.ts';
import { blindWaiting } from '../../../fakes/waiting.ts';

const cleanups: (() => void)[] = [];

function rig(stack: Partial<Stack> = {}): { cluster: StageCluster; notes: string[]; expected: string[] } {
  const { lab } = fakeLab();
  const { spec, remove } = fakeSpec(lab, fakeStack(stack));
  cleanups.push(remove);
  const notes: string[] = [];
  const expected: string[] = [];
  const cluster = stageCluster({
    spec,
    lab,
    waiting: blindWaiting(),
    log: {
      step: (_text, work) => work(),
      note: (text, kind, node) => notes.push(`${kind ?? 'step'} ${node ?? '-'}: ${text}`),
    },
    expectActive: (node) => expected.push(node),
    stuckAfterMs: 20,
  });
  return { cluster, notes, expected };
}

/** Returns the values one after another, and then the last one forever. */
const inTurn =
  <T>(...values: [T, ...T[]]) =>
  (): Promise<T> => {
    const [first, next, ...rest] = values;
    if (next !== undefined) values = [next, ...rest];
    return Promise.resolve(first);
  };

describe('the cluster on the stage', () => {
  afterEach(() => {
    for (const clean of cleanups.splice(0)) clean();
  });

  it('names what faults can act on', () => {
    expect(rig({ faultTargets: () => fakeTargets }).cluster.faultTargets()).to.equal(fakeTargets);
  });

  it('is settled when a single server stays active, and expects the service there', async () => {
    const active = inTurn(['nfs01'], [], ['nfs01', 'nfs02'], ['nfs02']);
    const { cluster, expected } = rig({ active });
    expect(await cluster.settled({ timeoutMs: 5000, forMs: 30 })).to.equal('nfs02');
    expect(expected).to.deep.equal(['nfs02']);
  });

  it('is not settled while two servers are active, or none', async () => {
    for (const active of [inTurn(['nfs01', 'nfs02']), inTurn([])]) {
      const { cluster, expected } = rig({ active });
      expect(await failureOf(cluster.settled({ timeoutMs: 20, forMs: 0 }))).to.be.instanceOf(
        NotRecoveredError,
      );
      expect(expected).to.deep.equal([]);
    }
  });

  it('has a split brain when both servers are active, not when one is', async () => {
    const both = rig({ active: inTurn(['nfs01'], ['nfs01', 'nfs02']) });
    await both.cluster.bothActive({ timeoutMs: 1000 });
    expect(both.notes).to.deep.equal(['both-active -: nfs01 and nfs02 are both active']);
    const error = await failureOf(rig().cluster.bothActive({ timeoutMs: 20 }));
    expect(error).to.be.instanceOf(NotRecoveredError);
    expect(error.message).to.include('last seen: active: nfs01');
  });

  it('stops waiting for replicas that keep refusing each other', async () => {
    const found = 'nfs01: StandAlone';
    const { cluster } = rig({ redundant: inTurn({ ok: false, stuck: true, found }) });
    const error = await failureOf(cluster.redundant({ timeoutMs: 60_000 }));
    expect(error).to.be.instanceOf(NotRecoveredError);
    expect(error.message).to.equal('the replicas refuse to reconnect: nfs01: StandAlone');
  });

  it('waits for replicas that refuse each other only for a moment', async () => {
    const stuck = { ok: false, stuck: true, found: '' };
    const redundant = inTurn(stuck, { ...stuck, stuck: false }, stuck, { ...stuck, ok: true });
    await rig({ redundant }).cluster.redundant({ timeoutMs: 30_000 });
  });
});
