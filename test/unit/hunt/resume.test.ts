import { expect } from 'chai';
import { runHunt, type HuntRig } from '../../../lab/cli/hunts/run-hunt.ts';
import type { Step } from '../../../lab/results/hunt-steps.ts';
import type { Hunt } from '../../../lab/results/hunt.ts';
import { failureOf } from '../../fakes/failure.ts';
import { causes, simulated } from './simulated-cluster.ts';

describe('a hunt that is resumed', () => {
  it('keeps the findings of tries that it does not choose again', async () => {
    const steps: Step[] = [{ do: 'partition', on: 'active' }];
    const hunt: Hunt = {
      schema: 1,
      stack: 'a',
      name: 'a',
      set: [],
      seed: 1,
      actions: ['power-off'],
      lag: 4,
      shard: { index: 1, of: 1 },
      limit: { tries: 1 },
      seconds: 0,
      isComplete: true,
      findings: [],
      runs: {},
      tries: [{ steps, state: '', outcome: simulated(steps) }],
    };
    const rig = { jobs: 1, cluster: {}, signal: AbortSignal.abort(new Error('stop')) } as HuntRig;
    expect(await failureOf(runHunt(hunt, rig))).to.have.property('message', 'stop');
    expect(hunt.findings.map(({ harm }) => harm.cause)).to.deep.equal([causes.split]);
  });
});
