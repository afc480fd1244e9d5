import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from 'chai';
import { outcomeOf } from '../../../../lab/campaigns/hunt/outcome.ts';
import { readStepsFile } from '../../../../lab/campaigns/hunt/steps-file.ts';
import { wasUnavoidable } from '../../../../lab/campaigns/hunt/unavoidable.ts';
import type { RunRecord } from '../../../../lab/results/record.ts';
import { historyOf } from '../../../../lab/explain/history/history.ts';
import type { TimelineEvent } from '../../../../lab/results/events/timeline.ts';
import { judgeRun } from '../../../../lab/run/record/judge-run.ts';
import { drbd, event } from '../../../fakes/cluster-events.ts';
import { failureOf } from '../../../fakes/failure.ts';
import { powerCut, repair, stepsEnd, stepsRun } from '../../../fixtures/steps-run.ts';
import { inFolder } from '../../cli/run-lab.ts';

const outageChecks = ['served-when-owed', 'service-returns'];
const brokenFenceDevice = event(5, 'nfs02', 'fault-injected', 'fence-device');

const scenarioWith = (line: string) =>
  inFolder(async (folder) => {
    const file = join(folder, 'steps.yaml');
    await writeFile(file, `${line}\nsteps:\n  - { do: power-off, on: active }\n`);
    return await readStepsFile(file, []);
  });

async function judged(line: string, ...events: TimelineEvent[]): Promise<RunRecord> {
  const { checks } = await scenarioWith(line);
  const record = stepsRun([...events, powerCut, stepsEnd, repair], [9, 70, 99]);
  return judgeRun(
    record,
    checks.filter(({ name }) => outageChecks.includes(name)),
  );
}

const failed = ({ checks }: RunRecord) =>
  checks.flatMap(({ name, verdict }) => (verdict === 'fail' ? name : []));

describe("an outage that only lab's repair ends", () => {
  it('fails a scenario once, with or without a broken fence device', async () => {
    expect(failed(await judged(''))).to.deep.equal(['served-when-owed']);
    expect(failed(await judged('', brokenFenceDevice))).to.deep.equal(['service-returns']);
  });

  it('passes with expect: outage, also when the stored run is judged again', async () => {
    for (const record of [await judged('expect: outage'), await judged('expect: outage', brokenFenceDevice)])
      expect([failed(record), failed(judgeRun(record, undefined))]).to.deep.equal([[], []]);
  });

  it('cannot be expected with a misspelt word', async () => {
    expect((await failureOf(scenarioWith('expect: outages'))).message).to.match(
      /unknown value 'outages'.*outage/,
    );
  });

  it('is neither a finding of a hunt nor a doubt, if a fence device was broken', async () => {
    const { harm, doubt } = outcomeOf(await judged('', brokenFenceDevice), []);
    expect([harm, doubt]).to.deep.equal([undefined, undefined]);
  });

  it('is a finding if the cluster has switched off the only other server', async () => {
    const fenced = { ...event(9.5, 'nfs01', 'fenced', 'nfs02'), action: 'off' };
    expect(outcomeOf(await judged('', fenced), []).harm?.message).to.include(
      'after the cluster had taken down nfs02, which had current data (',
    );
  });
});

describe('harm in an outage from 10 s on', () => {
  /** nfs02 has no usable disk from 10 s until the given time, so that no server can serve. */
  const noServerUntil = (seconds: number) => [
    powerCut,
    drbd(10, 'nfs02', 'disk:Diskless'),
    drbd(seconds, 'nfs02', 'disk:UpToDate'),
  ];
  const excusesErrors = (events: TimelineEvent[], errorSeconds: number[]) => {
    const record = stepsRun(events, [9, ...errorSeconds, 99]);
    for (const { samples } of record.clients)
      samples.error = samples.endMs.map((ms) => (errorSeconds.includes(ms / 1000) ? 'EIO' : null));
    return wasUnavoidable('failed-writes', record, historyOf(record));
  };
  const excusesLock = (events: TimelineEvent[]) => {
    const record = stepsRun(events, [9, 50, 99]);
    const tries = [{ startMs: 8000, endMs: 8001, result: 'refused' }];
    const locks = { ...(record.locks ?? expect.fail('no locks')), holder: 'sv01', tries, lostMs: 50_500 };
    return wasUnavoidable('lost-lock', { ...record, locks }, historyOf(record));
  };

  it('is excused while no server can serve, or after a wait that was mostly unavoidable', () => {
    expect(excusesErrors(noServerUntil(12), [11])).to.equal(true);
    expect(excusesErrors(noServerUntil(45), [50])).to.equal(true);
    expect(excusesLock(noServerUntil(45))).to.equal(true);
  });

  it('is not excused by one unavoidable moment', () => {
    expect(excusesErrors(noServerUntil(12), [50])).to.equal(false);
    expect(excusesErrors(noServerUntil(12), [11, 50]), 'an earlier error was').to.equal(false);
    expect(excusesLock(noServerUntil(12))).to.equal(false);
  });

  it('is not excused if the cluster has fenced the only server that was left', () => {
    expect(excusesErrors([powerCut, event(11, 'nfs01', 'fenced', 'nfs02')], [50])).to.equal(false);
    expect(excusesErrors([powerCut, event(11, 'nfs02', 'fault-injected', 'power-off')], [50])).to.equal(true);
  });
});
