import { createHash } from 'node:crypto';
import { expect } from 'chai';
import { headlineOf, summaryOf } from '../../../../reports/hunt/words.ts';
import { mergeShards } from '../../../../lab/campaigns/hunt/same-hunt.ts';
import { saveHunt } from '../../../../lab/campaigns/hunt/hunt-folder.ts';
import { runHunt, type HuntContext } from '../../../../lab/campaigns/hunt/run-hunt.ts';
import { addMissingServers } from '../../../../lab/store/migrations/older-hunt.ts';
import type { Step } from '../../../../lab/results/hunts/hunt-steps.ts';
import type { Hunt } from '../../../../lab/results/hunts/hunt.ts';
import { failureOf } from '../../../fakes/failure.ts';
import { inFolder, runLab } from '../../cli/run-lab.ts';
import { causes, simulated } from './simulated-cluster.ts';

const stored = (changes: Partial<Hunt>): Hunt => ({
  schema: 1,
  stack: 'heartbeat-sarge',
  name: 'a',
  set: [],
  cluster: null,
  suspects: [],
  seed: 1,
  actions: ['power-off'],
  lag: 4,
  shard: { index: 1, of: 1 },
  limit: { tries: 1 },
  seconds: 0,
  isComplete: true,
  findings: [],
  runs: {},
  tries: [],
  ...changes,
});

/** Any run that begins ends the hunt with "stop". */
const rig = {
  jobs: 1,
  cluster: { spec: { name: 'a' } },
  remedyFor: () => Promise.resolve(undefined),
  headlineOf,
  signal: AbortSignal.abort(new Error('stop')),
} as unknown as HuntContext;

describe('a hunt that is resumed', () => {
  it('keeps the findings of tries that it does not choose again', async () => {
    const steps: Step[] = [{ do: 'partition', on: 'active' }];
    const hunt = stored({ tries: [addMissingServers({ steps, state: '', outcome: simulated(steps) })] });
    expect(await failureOf(runHunt(hunt, rig))).to.have.property('message', 'stop');
    expect(hunt.findings.map(({ harm }) => harm.cause)).to.deep.equal([causes.split]);
  });

  it('searches again if it was merged without some shards, although its time was up', async () => {
    const hunt = mergeShards([
      stored({ shard: { index: 2, of: 3 }, limit: { seconds: 3600 }, seconds: 3605 }),
    ]);
    expect(summaryOf(hunt)).to.include('Missing or unfinished shards: 1, 3.');
    expect(await failureOf(runHunt(hunt, rig))).to.have.property('message', 'stop');
    expect(hunt.isComplete).to.equal(false);
  });

  it('repeats a try only if it could not be judged', async () => {
    const first = '["",[[null,null,"power-off","active",null]]]';
    const key = createHash('sha256').update(first).digest('hex').slice(0, 12);
    const judged = stored({ runs: { [key]: simulated([]) } });
    await runHunt(judged, rig);
    expect(judged.tries).to.have.length(1);
    const broken = stored({ runs: { [key]: { ...simulated([]), doubt: 'no room' } } });
    expect(await failureOf(runHunt(broken, rig))).to.have.property('message', 'stop');
  });

  it('compares a replay only with a run of the same release', async () => {
    const steps: Step[] = [{ do: 'partition', on: 'active' }];
    const keyOf = (variant: string): string =>
      createHash('sha256')
        .update(`["${variant}",[[null,null,"partition","active",null]]]`)
        .digest('hex')
        .slice(0, 12);
    const old = { ...simulated(steps), digest: 'old' };
    const today = (digest: string) => ({ ...old, digest, recordSchema: 10 });
    const replayWith = (runs: Hunt['runs']) =>
      inFolder(async (folder) => {
        const hunt = stored({
          limit: { tries: 0 },
          tries: [addMissingServers({ steps, state: '', outcome: old })],
          runs: { [keyOf('')]: old, ...runs },
        });
        const stopped = await runHunt(hunt, { ...rig, folder }).catch(() => 'runs again');
        results.push(stopped ?? hunt.findings[0]?.replay?.isIdentical);
      });
    const results: unknown[] = [];
    await replayWith({ [keyOf('finding-1')]: old });
    await replayWith({ [keyOf('finding-1')]: today('new') });
    await replayWith({ [keyOf('finding-1')]: today('new'), [keyOf('again')]: today('new') });
    await replayWith({ [keyOf('finding-1')]: today('new'), [keyOf('again')]: today('other') });
    expect(results).to.deep.equal([true, 'runs again', true, false]);
  });

  for (const [changes, words, message] of [
    [{ cluster: 'earlier' }, [], 'files and settings differs (earlier and '],
    [{}, ['--max-stall', '5'], '--max-stall differs (none and 5)'],
    [{}, ['--set', 'deadtime=5'], '--set differs (none and deadtime=5)'],
    [{}, ['--faults', 'freeze'], '--faults differs (power-off and freeze,heal)'],
  ] as const)
    it(`is refused if ${message}`, () =>
      inFolder(async (cwd) => {
        await saveHunt(cwd, stored(changes));
        const { code, stderr } = await runLab(cwd, ['hunt', '--resume', '.', ...words]);
        expect(stderr).to.include(message);
        expect(code).to.equal(64);
      }));

  it('is not hidden by a later hunt that could not start', () =>
    inFolder(async (cwd) => {
      expect((await runLab(cwd, ['hunt', 'heartbeat-sarge'])).code).to.equal(69);
      expect((await runLab(cwd, ['hunt', '--resume'])).stderr).to.include('there is no hunt in');
    }));
});
