import { expect } from 'chai';
import { costsOf } from '../../../../lab/campaigns/tune/rehearsal.ts';
import type { RunRequest } from '../../../../lab/campaigns/tune/runs.ts';
import type { RunRecord } from '../../../../lab/results/record.ts';
import { runnablePlan } from '../../../../lab/results/tuning.ts';
import { renderTuning, renderTuningHtml } from '../../../../reports/tuning/document.ts';
import { exampleRecord } from '../../../fixtures/record.ts';
import { expectGolden } from '../../../golden.ts';
import { storedTools } from '../../audit/stored-tools.ts';
import { failing, remedy, tuneModel, type World } from './model.ts';

const inRun = (name: string, change: (record: RunRecord) => RunRecord | undefined) => (record: RunRecord) =>
  record.scenario === name ? change(record) : record;

describe('the rehearsal of a tuning', function () {
  const tools = storedTools(this, 'tune');
  const tuned = (world: World) => tuneModel(tools, { hasPlan: true, ...world });

  it('measures each stage, and starts the proof from the twin that the plan has changed', async () => {
    const asked: RunRequest[] = [];
    const tuning = await tuned({ asked });
    expect(tuning.rehearsal).to.include({ verdict: 'pass', isWhole: true });
    const startsChanged = (side: string) =>
      asked.filter(({ title }) => title.startsWith(side)).map(({ after }) => after !== undefined);
    expect([...new Set(startsChanged('after'))]).to.deep.equal([true]);
    expect([...new Set(startsChanged('before'))]).to.deep.equal([false]);
    expect(runnablePlan(tuning)).to.equal(tuning.instructions);
    expectGolden('tune/rehearsed.txt', renderTuning(tuning, { colour: false, width: 100 }));
    expect(renderTuningHtml(tuning)).to.include('U2.1 Edit &lt;it&gt;');
  });

  for (const [scenario, check] of [
    ['plan-apply', 'plan-works'],
    ['plan-apply', 'never-two-active'],
    ['plan-reboot', 'plan-works'],
    ['plan-undo', 'no-acknowledged-write-lost'],
  ] as const)
    it(`gives neither a patch nor a plan if ${scenario} fails ${check}`, async () => {
      const tuning = await tuned({ twist: inRun(scenario, (record) => failing(record, check, 'it broke')) });
      expect([tuning.verdict, tuning.instructions]).to.deep.equal(['unknown', null]);
      expect(tuning.reasons[0]).to.match(/^The rehearsal of the plan has failed.*it broke$/);
      expect(renderTuningHtml(tuning)).not.to.include('Edit &lt;it&gt;');
    });

  it('does not blame the undo for a harm that the unchanged cluster has too', async () => {
    const twist: World['twist'] = (record, has) =>
      has(remedy) || record.scenario === 'plan-apply'
        ? record
        : failing(record, 'no-acknowledged-write-lost');
    expect((await tuned({ twist })).rehearsal?.verdict).to.equal('pass');
  });

  it('does not blame the undo if the service moves back after the crash that follows it', async () => {
    const twist = inRun('plan-undo', (record) => failing(record, 'service-on-expected-node'));
    expect((await tuned({ twist })).rehearsal?.verdict).to.equal('pass');
  });

  it('reports a harm of the reboots, but does not blame the plan for it', async () => {
    const tuning = await tuned({
      twist: inRun('plan-reboot', (record) => failing(record, 'never-two-active')),
    });
    expect(tuning.rehearsal?.verdict).to.equal('pass');
    expect(renderTuning(tuning, { colour: false, width: 200 })).to.include(
      'The reboots of the changed twin failed never-two-active.',
    );
  });

  it('leaves the proof incomplete if there is no time for the undo', async () => {
    const tuning = await tuned({ twist: inRun('plan-undo', () => undefined) });
    expect([tuning.verdict, tuning.instructions, runnablePlan(tuning)]).to.deep.equal([
      'unknown',
      null,
      undefined,
    ]);
  });

  it('records by how much the changes slow down the start of the service', async () => {
    const twist: World['twist'] = (record, has) => {
      const phases = (record.windows[0]?.phases ?? [])
        .slice(0, 1)
        .map((each) => ({ ...each, name: 'nfs', seconds: has(remedy) ? 4 : 1 }));
      return {
        ...record,
        windows: record.windows.map((each) => ({ ...each, phases: [...each.phases, ...phases] })),
      };
    };
    const tuning = await tuned({ twist });
    expect(tuning.startCostSeconds).to.equal(3);
    expect(renderTuning(tuning, { colour: false, width: 200 })).to.include(
      'the service takes 3.0 s longer to start',
    );
  });

  it('tries a fence device with a shorter detection, and keeps both out of the patch', async () => {
    const fenceDevice = { change: 'add a fence device', purpose: 'flaw' } as const;
    const unfenced = {
      id: 'no-fencing',
      severity: 'serious',
      place: 'crm.txt:1',
      message: 'M.',
      remedy: 'R.',
    };
    const tuning = await tuned({
      subject: { fenceDevice },
      goal: { rideOutSeconds: 1.7 },
      flaws: (changes) => (changes.includes(fenceDevice) ? [] : [unfenced]),
      twist: (record, has) =>
        record.scenario === 'fencing-race' && !has(fenceDevice)
          ? failing(record, 'never-two-active')
          : record,
    });
    expect(tuning.withFencing?.changes.map(({ change }) => change)).to.deep.equal([
      fenceDevice.change,
      'token=2150',
    ]);
    expect(tuning.instructions?.diff).not.to.match(/fence|token/);
    expect(renderTuning(tuning, { colour: false, width: 100 })).to.match(
      /\nfencing-race +5.0 s, fails never-two-active +5.0 s, pass\n/,
    );
  });

  it('hands over the proven patch before it builds a twin with a fence device', async () => {
    const fenceDevice = { change: 'add a fence device', purpose: 'flaw' } as const;
    const asked: RunRequest[] = [];
    const fenceRuns = () => asked.filter(({ title }) => title.includes('fence device')).length;
    const handedOver: unknown[] = [];
    const { instructions } = await tuned({
      subject: { fenceDevice },
      asked,
      onProven: (proven) => handedOver.push([proven.instructions, proven.rehearsal?.verdict, fenceRuns()]),
    });
    expect(handedOver).to.deep.equal([[instructions, 'pass', 0]]);
    expect(fenceRuns()).to.equal(2);
  });
});

describe('the cost of a stage', () => {
  const stages = [1, 2].map((number) => ({ number, restartsService: number === 2 }));
  const example = exampleRecord();

  /** The windows begin every 10 s. */
  function costsWith(names: string[], lostMs: number) {
    const [window = expect.fail(), client = expect.fail()] = [example.windows[0], example.clients[0]];
    const windows = names.map((name, n) => ({
      ...window,
      name,
      startMs: 10_000 * n,
      endMs: 10_000 * n + 9000,
    }));
    const samples = { ...client.samples, endMs: [1000, 11_000, 12_000], error: [null, 'EIO', 'EIO'] };
    const locks = { ...(example.locks ?? expect.fail()), outcome: 'lost', lostMs } as const;
    const costs = costsOf({ ...example, windows, locks, clients: [{ ...client, samples }] }, stages);
    return costs.map((each) => `${each.stage}: ${each.errors}, ${each.locks}`);
  }

  it('has the errors in its window, and the lock that was lost in it', () => {
    expect(costsWith(['stage-1', 'stage-2'], 15_000)).to.deep.equal(['1: 0, kept', '2: 2, lost']);
    expect(costsWith(['stage-1', 'stage-2'], 5000)).to.deep.equal(['1: 0, lost', '2: 2, untested']);
  });

  it('has a lock whose loss shows only in a later, quiet stage', () => {
    expect(costsWith(['stage-2', 'stage-1'], 15_000)).to.deep.equal(['2: 0, lost', '1: 2, untested']);
  });

  it('leaves open whether the undo or the crash after it has cost a lock, if the undo has restarted the service', () => {
    expect(costsWith(['stage-2', 'stage-1', 'failover'], 25_000)).to.deep.equal([
      '2: 0, untested',
      '1: 2, untested',
    ]);
    expect(costsWith(['stage-1', 'failover'], 15_000)).to.deep.equal(['1: 0, kept']);
  });
});
