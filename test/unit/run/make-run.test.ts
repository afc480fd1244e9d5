import { expect } from 'chai';
import type { OperatorStage } from '../../../lab/real-cluster/real-site.ts';
import { makeRun } from '../../../lab/run/make-run.ts';
import { startJournal } from '../../../lab/run/observe/journal.ts';
import { identityOfRun } from '../../../lab/run/record/identity.ts';
import type { Site } from '../../../lab/run/site.ts';
import type { BasicStage, Scenario } from '../../../lab/scenario.ts';
import { InfrastructureError, NotRecoveredError } from '../../../lab/util/errors.ts';
import { hardHalt } from '../../../scenarios/hard-halt.ts';
import { fakeLab } from '../../fakes/lab.ts';
import { fakeSpec, heardProgress } from '../../fakes/stack.ts';

const options = { progress: heardProgress(), signal: new AbortController().signal };

function siteOf<Stage>(stage: Stage, calls: string[] = []): Site<Stage> {
  const journal = startJournal();
  const { spec, remove } = fakeSpec(fakeLab().lab);
  remove();
  const call = (name: string) => (flag?: boolean) =>
    Promise.resolve(void calls.push(`${name} ${flag ?? ''}`.trim()));
  return {
    journal,
    checksOf: () => [],
    openStage: () =>
      Promise.resolve({ stage, repair: call('repair'), finish: call('finish'), abandon: call('abandon') }),
    close: async (isWhole) => {
      await call('close')(isWhole);
      return {
        identity: identityOfRun(spec, hardHalt, journal.startedAt),
        writers: [],
        readBacks: null,
        locks: null,
        logs: new Map(),
        describe: () => ({ accelerator: 'tcg', windows: [] }),
      };
    },
  };
}

async function runThrowing(error?: Error) {
  const calls: string[] = [];
  const run = () => (error === undefined ? Promise.resolve() : Promise.reject(error));
  const { facts, fatal } = await makeRun(siteOf({}, calls), { run }, options);
  return { calls, broken: facts.broken, fatal: fatal?.error };
}

describe('a run on any site', () => {
  it('is finished and closed', async () => {
    expect(await runThrowing()).to.eql({
      calls: ['finish true', 'close true'],
      broken: null,
      fatal: undefined,
    });
  });

  it('repairs a cluster that does not recover, and still reads it', async () => {
    const { calls, broken } = await runThrowing(new NotRecoveredError('no server took over'));
    expect([calls, broken]).to.eql([['repair', 'finish false', 'close false'], null]);
  });

  it('keeps a record if the test setup fails, and passes on only a bug', async () => {
    const calls = ['abandon', 'close false'];
    expect(await runThrowing(new InfrastructureError('QEMU has died'))).to.eql({
      calls,
      broken: 'QEMU has died',
      fatal: undefined,
    });
    const bug = new TypeError('x is not a function');
    expect(await runThrowing(bug)).to.deep.include({ calls, fatal: bug });
  });
});

/** The type check fails if one of these wrong uses compiles. Nothing calls this function. */
export async function wrongUses(
  project: Site<BasicStage>,
  real: Site<OperatorStage>,
  ofModel: Scenario,
): Promise<void> {
  // @ts-expect-error A project has no model of the cluster.
  await makeRun(project, ofModel, options);
  // @ts-expect-error A real cluster cannot be given a fault.
  await makeRun(real, hardHalt, options);
}
