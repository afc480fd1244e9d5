import { setImmediate as turn } from 'node:timers/promises';
import { expect } from 'chai';
import { detailsOf } from '../../../../reports/hunt/words.ts';
import { findingsIn, minimiseFinding } from '../../../../lab/campaigns/hunt/findings.ts';
import { actions, actionsFor, canBeNextStep } from '../../../../lab/campaigns/hunt/actions.ts';
import { namedFaults } from '../../../../lab/faults/parts/catalogue.ts';
import { scenariosExpectedToFail } from '../../../../lab/campaigns/hunt/openings.ts';
import { search, type Setup } from '../../../../lab/campaigns/hunt/search.ts';
import type { Step } from '../../../../lab/results/hunts/hunt-steps.ts';
import type { Try } from '../../../../lab/results/hunts/hunt.ts';
import { failureOf } from '../../../fakes/failure.ts';
import { fakeTargets } from '../../../fakes/stage.ts';
import { addMissingServers } from '../../../../lab/store/migrations/older-hunt.ts';
import { causes, simulated } from './simulated-cluster.ts';

const setup: Setup = {
  seed: 7,
  actions: actionsFor(fakeTargets),
  lag: 4,
  suspects: [],
  shard: { index: 1, of: 1 },
};
const quickly = (steps: Step[]) => Promise.resolve(simulated(steps));

async function hunt(most: number, changes: Partial<Setup> = {}, run = quickly): Promise<Try[]> {
  const tries: Try[] = [];
  await search(
    { ...setup, ...changes },
    { run, shouldContinue: (_, number) => Promise.resolve(number <= most) },
    tries,
  );
  return tries;
}

const stepsOf = (tries: Try[]) => tries.map(({ steps }) => JSON.stringify(steps));

describe('the search of a hunt, on a simulated cluster', () => {
  it('finds all three causes within 25 tries, and sooner than a random search', async () => {
    const needed = async (seed: number, isRandom: boolean) => {
      const findings = findingsIn(await hunt(50, { seed, isRandom }));
      return findings.length < 3 ? 50 : Math.max(...findings.map(({ firstTry }) => firstTry));
    };
    const seeds = [1, 2, 3, 4, 5];
    const [guided = [], random = []] = await Promise.all(
      [false, true].map((isRandom) => Promise.all(seeds.map((seed) => needed(seed, isRandom)))),
    );
    const sum = (numbers: number[]) => numbers.reduce((a, b) => a + b);
    expect(Math.max(...guided)).to.be.at.most(25);
    expect(sum(guided)).to.be.below(0.7 * sum(random));
  });

  it('chooses the same tries in whatever order they end, and others with another seed', async () => {
    let n = 0;
    const unevenly = async (steps: Step[]) => {
      for (let turns = (++n * 7) % 11; turns > 0; turns--) await turn();
      return simulated(steps);
    };
    const usual = stepsOf(await hunt(30));
    expect(stepsOf(await hunt(30, {}, unevenly))).to.deep.equal(usual);
    expect(stepsOf(await hunt(30, { seed: 8 }))).to.not.deep.equal(usual);
    expect(new Set(usual).size).to.equal(30);
  });

  it('runs out of tries on a safe cluster, with no finding and only the faults that were asked for', async () => {
    const tries = await hunt(1000, { actions: ['power-off', 'heal'] }, (steps) =>
      Promise.resolve(simulated(steps, { isSafe: true })),
    );
    expect(tries.length).to.be.within(6, 50);
    expect(findingsIn(tries)).to.deep.equal([]);
    expect([...new Set(tries.flatMap(({ steps }) => steps.map((step) => step.do)))]).to.have.members([
      'power-off',
      'heal',
    ]);
  });

  it('has tried every fault alone after 80 tries', async () => {
    const single = (await hunt(80, { actions: actions.map((each) => each.do) })).flatMap(({ steps }) =>
      steps.length === 1 ? steps.map((step) => step.do) : [],
    );
    expect(namedFaults.map(({ name }) => name).filter((name) => !single.includes(name))).to.deep.equal([
      // A hunt keeps its faults until the cluster has reacted, and freeze covers a pause of that length.
      'pause',
      'disk-full',
    ]);
  });

  it('begins with what the audit suspects, then keeps the mount busy, and repeats neither', async () => {
    const suspects = scenariosExpectedToFail([
      { id: 'stale-takeover' },
      { id: 'unwatched' },
      { id: 'no-fencing' },
    ]);
    const tries = await hunt(60, { suspects });
    const words = tries.map(({ steps }) => steps.map((step) => step.do).join(', '));
    expect(words.slice(0, 3)).to.deep.equal(['port-cut, power-off', 'partition', 'busy-mount, move']);
    expect(findingsIn(tries).find(({ harm }) => harm.cause === causes.stale)?.firstTry).to.equal(1);
    expect(new Set(stepsOf(tries)).size).to.equal(60);
    const chosen = await hunt(1, { suspects, actions: ['partition', 'power-off'] });
    expect(chosen[0]?.steps[0]?.do).to.equal('partition');
  });

  it('goes on from a fault that shows in no state', async () => {
    const tries = await hunt(30, { actions: ['fence-device', 'power-off'] });
    expect(tries.map(({ steps }) => steps.map((step) => `${step.do} ${step.on}`).join(', '))).to.include(
      'fence-device standby, power-off active',
    );
  });

  it('attaches only a disk that was dropped, and has been repaired', () => {
    const moment = addMissingServers({
      when: {},
      state: 'active, no disk | standby',
      isAtRest: true,
      down: [],
      behind: [],
    });
    const steps: Step[] = [
      { do: 'disk-error', on: 'active' },
      { do: 'heal', on: 'active' },
    ];
    expect([
      canBeNextStep({ do: 'reattach', on: 'active' }, steps, moment),
      canBeNextStep({ do: 'reattach', on: 'active' }, steps.slice(0, 1), moment),
      canBeNextStep({ do: 'reattach', on: 'standby' }, steps, moment),
    ]).to.deep.equal([true, false, false]);
  });

  it('gives each shard other tries', async () => {
    const [one = [], other = []] = await Promise.all(
      [1, 2].map(async (index) => stepsOf(await hunt(20, { shard: { index, of: 2 } }))),
    );
    expect(new Set([...one, ...other]).size).to.equal(40);
  });

  it('keeps the finished tries if one throws', async () => {
    const tries: Try[] = [];
    const run = (steps: Step[]) =>
      steps[0]?.do === 'port-cut' ? Promise.reject(new Error('stop')) : quickly(steps);
    expect(
      await failureOf(search(setup, { run, shouldContinue: () => Promise.resolve(true) }, tries)),
    ).to.have.property('message', 'stop');
    expect(tries.slice(0, 2).map(({ steps }) => steps[0]?.do)).to.deep.equal(['busy-mount', 'slow-disk']);
  });
});

describe('a finding', () => {
  const cut: Step = { do: 'port-cut', on: 'standby' };
  const crash: Step = { wait: 5, do: 'power-off', on: 'active' };
  const long: Step[] = [
    { do: 'disk-stall', on: 'standby' },
    { wait: 3, ...cut },
    { do: 'link-cut', on: 'standby' },
    crash,
  ];
  const tryOf = (steps: Step[]): Try => addMissingServers({ steps, state: '', outcome: simulated(steps) });

  it('stands for all tries with its cause, and has the shortest steps', () => {
    const findings = findingsIn(
      [long, [cut], [cut, crash], [{ do: 'partition', on: 'active' } as const]].map(tryOf),
    );
    expect(
      findings.map(({ harm, steps, seen, firstTry }) => [harm.cause, steps.length, seen, firstTry]),
    ).to.deep.equal([
      [causes.stale, 2, 2, 1],
      [causes.split, 1, 1, 4],
    ]);
  });

  it('loses the steps that it does not need, and knows how late the others may come', async () => {
    const { steps, windows } = await minimiseFinding(
      findingsIn([tryOf(long)])[0] ?? expect.fail('no finding'),
      quickly,
    );
    expect(steps).to.deep.equal([cut, crash]);
    expect(windows).to.deep.equal([{ step: 2, holds: 1, fails: 20 }]);
  });

  it('says nothing about timing if the delayed runs could not be judged', async () => {
    const finding = findingsIn([tryOf([cut, crash])])[0] ?? expect.fail('no finding');
    const broken = { ...tryOf([crash]).outcome, doubt: 'SSH failed' };
    expect((await minimiseFinding(finding, () => Promise.resolve(broken))).windows).to.deep.equal([]);
  });

  it('says that writes failed despite its remedy', () => {
    const finding = findingsIn([tryOf([cut, crash])])[0] ?? expect.fail('no finding');
    const remedy = { setting: 'drbd.wfc-timeout=0', harm: null, excused: 'sv01 got EIO' };
    expect(detailsOf({ ...finding, remedy }).at(-1)).to.equal(
      'With drbd.wfc-timeout=0, the only harm left comes from an unavoidable outage: sv01 got EIO.',
    );
  });
});
