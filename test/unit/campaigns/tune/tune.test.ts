import { expect } from 'chai';
import type { CheckResult } from '../../../../lab/results/record.ts';
import { Tuning, worstCrash, type Goal } from '../../../../lab/results/tuning.ts';
import { renderTuning, renderTuningHtml } from '../../../../reports/tuning/document.ts';
import { expectGolden } from '../../../golden.ts';
import { storedTools } from '../../audit/stored-tools.ts';
import { failing, portblock, remedy, tuneModel, type World } from './model.ts';

const quickDevice = { 'fence.actSeconds': 0 };
const changesOf = ({ changes }: Tuning) => changes.map(({ change }) => change);
const usual = [remedy.change, portblock.change];
const shorterDelay = 'power-nfs1.pcmk_delay_base=3s';
const flaw = (id: string, severity: string) => ({
  id,
  severity,
  place: 'crm.txt:1',
  message: 'M.',
  remedy: 'R.',
});

describe('a tuning', function () {
  const tools = storedTools(this, 'tune');
  const tuned = (world: World) => tuneModel(tools, world);

  it('calculates the timers, and needs one trial for each', async () => {
    const { trials, ...tuning } = await tuned({ set: quickDevice, goal: { rideOutSeconds: 1.7 } });
    expect(changesOf(tuning)).to.deep.equal([...usual, shorterDelay, 'token=2150']);
    expect(tuning.changes.map(({ gainSeconds }) => gainSeconds?.toFixed(2))).to.deep.equal([
      undefined,
      '9.10',
      '2.00',
      '1.87',
    ]);
    expect(trials).to.have.length(4);
    expect(worstCrash(tuning.proof, 'before')?.stallSeconds).to.equal(26.7);
    expect(worstCrash(tuning.proof, 'after')?.stallSeconds).to.be.closeTo(13.73, 0.001);
    expect(tuning.pause).to.deep.equal({ triedSeconds: 1.7, beforeSeconds: 2.7, afterSeconds: 1.7 });
    expect(Tuning.parse(tuning).verdict).to.equal('pass');
  });

  it('keeps the detection without --ride-out, and a delay that the device needs', async () => {
    const tuning = await tuned({ goal: { maxStallSeconds: 10 } });
    expect(changesOf(tuning)).to.deep.equal(usual);
    expect(tuning.pause).to.deep.equal({ triedSeconds: 2.7, beforeSeconds: 2.7, afterSeconds: 2.7 });
    expect(tuning.verdict).to.equal('fail');
    expect(tuning.reasons).to.deep.equal(['Clients stall for 17.6 s in power-cut, and the goal is 10 s.']);
    expect(tuning.instructions?.diff).to.include(portblock.change);
    expect(tuning.offers.map(({ setting }) => setting?.name)).to.include('token');
  });

  it('keeps the detection on a cloud that asks for it, and does not offer it either', async () => {
    const tuning = await tuned({ goal: { rideOutSeconds: 1.7 }, subject: { whyKeepDetection: 'Azure' } });
    expect(changesOf(tuning)).to.deep.equal(usual);
    expect(tuning.offers.map(({ setting }) => setting?.name)).to.not.include('token');
  });

  it('names a split brain as the risk of a shorter detection without fencing', async () => {
    const { changes } = await tuned({
      set: { 'property.stonith-enabled': 'false' },
      goal: { rideOutSeconds: 1.7 },
    });
    expect(changes.at(-1)?.risk).to.equal(
      'pauses of 1.7 to 2.7 s can now cause a split brain, because nothing fences',
    );
  });

  it('does not shorten the detection, nor offer that, while the audit finds no-fencing', async () => {
    const tuning = await tuned({
      goal: { rideOutSeconds: 1.7 },
      flaws: () => [flaw('no-fencing', 'serious')],
    });
    expect(changesOf(tuning)).to.deep.equal(usual);
    expect(tuning.offers.map(({ setting }) => setting?.name)).to.not.include('token');
    expect(tuning.assumptions.join()).to.include('does not shorten the detection');
  });

  it('shortens the detection if a remedy brings fencing back', async () => {
    const flaws: World['flaws'] = (changes) =>
      changes.includes(remedy) ? [] : [flaw('no-fencing', 'serious')];
    expect(changesOf(await tuned({ goal: { rideOutSeconds: 1.7 }, flaws }))).to.include('token=2150');
  });

  it("takes a percentage of today's longest stall as the goal", async () => {
    const [half, most] = [await tuned({ maxStallPercent: 50 }), await tuned({ maxStallPercent: 70 })];
    expect([half.goal.maxStallSeconds, half.verdict]).to.deep.equal([13.4, 'fail']);
    expect([most.goal.maxStallSeconds, most.verdict]).to.deep.equal([18.7, 'pass']);
  });

  it('says after its first trial that no timer can reach the goal', async () => {
    const saidWith = async (goal: Partial<Goal>) => {
      const said: string[] = [];
      await tuned({ goal, said });
      return said.filter((text) => text.includes('out of reach')).join();
    };
    expect(await saidWith({ maxStallSeconds: 6 })).to.include('the detection needs 6.6 s');
    expect(await saidWith({ maxStallSeconds: 6, rideOutSeconds: 1.7 })).to.equal('');
  });

  it('gives up no more than the goal needs', async () => {
    const tuning = await tuned({ set: quickDevice, goal: { rideOutSeconds: 1.7, maxStallSeconds: 17 } });
    expect(changesOf(tuning)).to.deep.equal([...usual, shorterDelay]);
  });

  it('adds a spare change if the proof misses the goal without it', async () => {
    const goal = { rideOutSeconds: 1.7, maxStallSeconds: 17 };
    const tuning = await tuned({ set: quickDevice, goal, lateMomentSeconds: 2 });
    expect([tuning.verdict, changesOf(tuning)]).to.deep.equal([
      'pass',
      [...usual, shorterDelay, 'token=2150'],
    ]);
  });

  it('misses the goal if no timer allows its pause, although the one that it tried did no harm', async () => {
    const isHarmless = (check: CheckResult): CheckResult =>
      check.name === 'no-false-alarm' ? { ...check, verdict: 'pass' } : check;
    const tuning = await tuned({
      goal: { rideOutSeconds: 500 },
      twist: (record) => ({ ...record, verdict: 'pass', checks: record.checks.map(isHarmless) }),
    });
    expect(tuning.verdict).to.equal('fail');
    expect(tuning.reasons).to.deep.equal([
      'The timers allow a pause of only 2.7 s, and the goal is 500 s. The monitor of disk times out after 90 s, ' +
        'and lab does not change the timeouts of operations.',
    ]);
  });

  it('tries a pause, also if the timers allow none', async () => {
    const { pause } = await tuned({ set: { token: 600 } });
    expect(pause).to.deep.equal({ triedSeconds: 0.1, beforeSeconds: 0, afterSeconds: 0 });
  });

  it('lengthens the detection for a longer pause', async () => {
    const tuning = await tuned({ goal: { rideOutSeconds: 6.7 } });
    expect(changesOf(tuning)).to.deep.equal([...usual, 'token=6250']);
    expect(tuning.proof.at(-1)?.before[0]?.verdict).to.equal('fail');
    expect(tuning.verdict).to.equal('pass');
  });

  it('keeps two timers of which neither gains alone', async () => {
    const world = {
      set: quickDevice,
      goal: { rideOutSeconds: 1.7 },
      retries: [14, 28],
      subject: { changes: [remedy] },
    };
    expect(changesOf(await tuned(world))).to.deep.equal([remedy.change, shorterDelay, 'token=2150']);
  });

  it('keeps a timer whose gain a lucky first moment hides', async () => {
    const world = { goal: { rideOutSeconds: 1.7 }, retries: [17.7, 35], lateMomentSeconds: 0.5 };
    const { changes } = await tuned({ ...world, subject: { changes: [remedy] } });
    expect([changes[1]?.change, changes[1]?.gainSeconds]).to.deep.equal(['token=2150', 35 - 17.7]);
  });

  it('drops timers that the retries of the clients swallow', async () => {
    const tuning = await tuned({
      set: quickDevice,
      goal: { rideOutSeconds: 1.7 },
      subject: { changes: [remedy] },
    });
    expect(changesOf(tuning)).to.deep.equal([remedy.change]);
    expect(tuning.dropped.map(({ change }) => change)).to.deep.equal([shorterDelay, 'token=2150']);
  });

  it('drops a recipe that gains nothing', async () => {
    expect(changesOf(await tuned({ retries: [] }))).to.deep.equal([remedy.change]);
  });

  it('drops a recipe with which the cluster does not start', async () => {
    const broken = { broken: 'the lab did not come up: no client can mount', accelerator: 'none' };
    const tuning = await tuned({
      twist: (record, has) => (has(portblock) ? { ...record, ...broken } : record),
    });
    expect(changesOf(tuning)).to.deep.equal([remedy.change]);
    expect(tuning.dropped[0]?.why).to.include('no client can mount');
  });

  it('takes back a fencing delay with which the active server loses the race', async () => {
    const twist: World['twist'] = (record) =>
      record.scenario === 'fencing-race' && record.settings['power-nfs1.pcmk_delay_base'] === '3s'
        ? failing(record, 'active-server-survives')
        : record;
    const tuning = await tuned({ set: quickDevice, goal: { rideOutSeconds: 1.7 }, twist });
    expect([tuning.verdict, changesOf(tuning)]).to.deep.equal(['pass', [...usual, 'token=2150']]);
    expect(tuning.dropped[0]?.why).to.include('fencing-race failed active-server-survives');
  });

  it('tries a milder token if the calculated one does not ride out the pause', async () => {
    const twist: World['twist'] = (record) =>
      record.scenario === 'short-pause' && record.settings['token'] === 2150
        ? failing(record, 'no-false-alarm')
        : record;
    const tuning = await tuned({ goal: { rideOutSeconds: 1.7 }, twist });
    expect([tuning.verdict, changesOf(tuning)]).to.deep.equal(['pass', [...usual, 'token=2950']]);
  });

  it('takes back a change for which the audit has a new finding', async () => {
    const tuning = await tuned({
      flaws: (changes) => (changes.includes(portblock) ? [flaw('rejected', 'warning')] : []),
    });
    expect(changesOf(tuning)).to.deep.equal([remedy.change]);
  });

  it('takes back the change that does the harm, not the likeliest one, and says so at once', async () => {
    const twist: World['twist'] = (record, has) =>
      record.scenario === 'fencing-race' && has(remedy) ? failing(record, 'no-failed-operation') : record;
    const said: string[] = [];
    const tuning = await tuned({ set: quickDevice, twist, said });
    expect(changesOf(tuning)).to.deep.equal([portblock.change, shorterDelay]);
    expect(said).to.deep.equal([
      'left out: move the state: with it, and not without it, fencing-race failed no-failed-operation: it went wrong',
    ]);
  });

  it('gives no patch if there is no time to find the change that does the harm', async () => {
    const twist: World['twist'] = (record, has) => {
      if (record.scenario !== 'fencing-race' || !has(remedy)) return record;
      return has(portblock) ? failing(record, 'no-failed-operation') : undefined;
    };
    const tuning = await tuned({ twist });
    expect([tuning.verdict, tuning.instructions, tuning.dropped]).to.deep.equal(['unknown', null, []]);
    expect(tuning.reasons.join()).to.include('could not find out which one');
  });

  for (const [before, after, isWorse] of [
    ['never-two-active', 'no-acknowledged-write-lost', false],
    ['no-acknowledged-write-lost', 'replicas-identical', false],
    ['service-returns', 'locks-kept', false],
    ['no-acknowledged-write-lost', 'service-returns', true],
    ['locks-kept', 'no-failed-operation', true],
  ] as const)
    it(`takes ${after} after ${before} for ${isWorse ? 'a' : 'no'} worse harm`, async () => {
      const twist: World['twist'] = (record, has) => {
        if (record.scenario !== 'fencing-race') return record;
        return has(portblock) ? failing(failing(record, before), after) : failing(record, before);
      };
      expect(changesOf(await tuned({ twist }))).to.deep.equal(isWorse ? [remedy.change] : usual);
    });

  it('has not reached its goal while a check fails that failed before', async () => {
    const twist: World['twist'] = (record) =>
      record.scenario === 'fencing-race' ? failing(record, 'never-two-active') : record;
    const tuning = await tuned({ twist });
    expect([tuning.verdict, changesOf(tuning)]).to.deep.equal(['fail', usual]);
    expect(tuning.reasons).to.deep.equal(['fencing-race fails never-two-active: it went wrong.']);
    expect((await tuned({ twist, subject: { acceptsSplitBrain: true } })).verdict).to.equal('pass');
  });

  it('does not hold the stall of an accepted split brain against the goal', async () => {
    const twist: World['twist'] = (record) => {
      if (record.scenario !== 'fencing-race') return record;
      const windows = record.windows.map((window) => ({ ...window, stallSeconds: 117 }));
      return failing({ ...record, windows }, 'never-two-active');
    };
    const world = { twist, goal: { maxStallSeconds: 20 } };
    expect((await tuned(world)).reasons[0]).to.include('117 s in fencing-race');
    expect((await tuned({ ...world, subject: { acceptsSplitBrain: true } })).verdict).to.equal('pass');
  });

  it('gives the first clause of a failed check as the reason, with its whole quote', async () => {
    const message = 'the stop times out (“busy; trying again”); the limit is 5 s (“set”)';
    const twist: World['twist'] = (record) =>
      record.scenario === 'fencing-race' ? failing(record, 'stall-within-budget', message) : record;
    expect((await tuned({ twist })).reasons).to.deep.equal([
      'fencing-race fails stall-within-budget: the stop times out (“busy; trying again”).',
    ]);
  });

  it('has not reached its goal while a serious finding remains', async () => {
    expect((await tuned({ flaws: () => [flaw('no-fencing', 'serious')] })).verdict).to.equal('fail');
    expect((await tuned({ flaws: () => [flaw('one-link', 'warning')] })).verdict).to.equal('pass');
  });

  it('tells what was reached, and what remains', async () => {
    const reached = await tuned({ set: quickDevice, goal: { rideOutSeconds: 1.7, maxStallSeconds: 14 } });
    const missed = await tuned({ goal: { maxStallSeconds: 10 }, flaws: () => [flaw('one-link', 'warning')] });
    const unfinished = await tuned({
      set: quickDevice,
      twist: (record, has) => {
        const isLate = has(remedy) && record.scenario !== 'power-cut';
        return isLate || record.settings['power-nfs1.pcmk_delay_base'] === '3s' ? undefined : record;
      },
    });
    const texts = [reached, missed, unfinished].map((each) =>
      renderTuning(each, { colour: false, width: 100 }),
    );
    expectGolden('tune/terminal.txt', texts.join('\n\n'));
  });

  it("escapes the user's files on the page", async () => {
    const page = renderTuningHtml(
      await tuned({ subject: { changes: [{ ...remedy, change: '+<script>' }] } }),
    );
    expect(page).to.include('<ins>+&lt;script&gt;</ins>').and.not.include('<script>');
  });

  for (const [what, changed] of [
    ['is missing', undefined],
    ['has no verdict', { verdict: 'unknown', broken: 'a machine died' }],
  ] as const)
    it(`gives no patch if a run of the proof ${what}`, async () => {
      const twist: World['twist'] = (record, has) =>
        record.scenario === 'fencing-race' && has(remedy) ? changed && { ...record, ...changed } : record;
      const found = [flaw('state-stays-behind', 'warning')];
      const tuning = await tuned({ twist, flaws: (changes) => (changes.includes(remedy) ? [] : found) });
      expect([tuning.verdict, tuning.instructions, tuning.flaws]).to.deep.equal(['unknown', null, found]);
    });
});
