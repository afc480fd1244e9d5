import { expect } from 'chai';
import type { ProjectStage } from '../../../lab/project-scenario.ts';
import { secondFailure } from '../../../scenarios/second-failure.ts';

async function stepsWith(successor: string | undefined): Promise<string[]> {
  const steps: string[] = [];
  const note = (step: string) => Promise.resolve(void steps.push(step));
  const stage: Partial<ProjectStage> = {
    servers: ['db1', 'db2', 'db3'],
    window: () => undefined,
    prepare: () => Promise.resolve(),
    inject: (_fault, node) => note(`break ${node}`),
    heal: (_fault, node) => note(`heal ${node}`),
    active: () => Promise.resolve(successor),
    rest: () => Promise.resolve(),
    recover: () => note('recover'),
    resynced: () => note('resynced'),
  };
  await secondFailure.onProject?.run(stage as ProjectStage, 'db1');
  return steps;
}

describe('second-failure', () => {
  it('breaks the server that took over once the first one is current again, and leaves it off', async () => {
    expect(await stepsWith('db3')).to.eql(['break db1', 'heal db1', 'recover', 'resynced', 'break db3']);
  });

  it('breaks the next server if lab cannot tell who took over', async () => {
    expect((await stepsWith(undefined)).at(-1)).to.equal('break db2');
  });
});
