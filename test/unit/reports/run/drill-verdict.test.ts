import { expect } from 'chai';
import { judgedAgain } from '../../../../lab/cli/results/records.ts';
import { recoveryPointOf, recoveryTimeOf } from '../../../../lab/results/clients/objectives.ts';
import { callIntervalMs } from '../../../../lab/results/clients/call-interval.ts';
import type { Measurement } from '../../../../lab/results/measurement.ts';
import type { RunRecord } from '../../../../lab/results/record.ts';
import { maxStallBudget } from '../../../../lab/run/record/window-budget.ts';
import { verdictSentence } from '../../../../reports/run/verdict.ts';
import { drillOf } from '../../../../reports/series/drill.ts';
import { exampleDrill } from '../../../fixtures/drill.ts';
import { keptRecord, parseRecord } from '../../../fixtures/kept-records.ts';
import { databaseMeasurement, exampleMeasurement } from '../../../fixtures/measurement.ts';

/** A real drill of the user's own client, whose first two calls took 4 s. Its outage lasted 8 s. */
const coldClient = parseRecord(keptRecord('schema-18-cold-client'), 'cold client');

function judged(measurement: Measurement, rtoSeconds = 30): RunRecord {
  const windows = coldClient.windows.map((window) => ({ ...window, budget: maxStallBudget(rtoSeconds) }));
  return judgedAgain({ ...coldClient, kind: 'real', windows, measurement });
}

describe('the verdict of a drill', () => {
  it('names both servers of a takeover', () => {
    const record = judged(databaseMeasurement([['db2', 'takeover']]));
    expect([record.verdict, drillOf(record, '').isTakeoverUnconfirmed]).to.deep.equal(['pass', false]);
    expect(verdictSentence(record)).to.contain('db2 took over from db1.').and.contain('meets the RTO');
  });

  it('says that no takeover was confirmed if lab cannot tell', () => {
    const record = judged(exampleMeasurement());
    expect([record.verdict, drillOf(record, '').isTakeoverUnconfirmed]).to.deep.equal(['pass', true]);
    expect(verdictSentence(record)).to.contain('No takeover was confirmed');
  });

  it('is unknown if the same server answered, and confirms no objective', () => {
    const record = judged(databaseMeasurement([['db1', 'restart']]));
    expect([record.verdict, recoveryTimeOf(record).isMet]).to.deep.equal(['unknown', undefined]);
    expect(verdictSentence(record)).to.match(/^No failover was tested: the same server, db1,/);
  });

  it('still fails the same server if it misses the RTO', () => {
    const record = judged(databaseMeasurement([]), 5);
    expect([record.verdict, recoveryTimeOf(record).isMet]).to.deep.equal(['fail', false]);
  });

  it('fails a split brain, and begins with that', () => {
    const record = judged(databaseMeasurement([['db2', 'takeover']], ['db1', 'db2']));
    expect(record.verdict).to.equal('fail');
    expect(verdictSentence(record)).to.match(/^db1 and db2 were writable primaries/);
  });

  it('is unknown if it was cut short, and confirms no objective', () => {
    const record = judged(exampleMeasurement({ endedBy: 'interrupt', cutShortBy: 'SIGHUP' }));
    expect([record.verdict, recoveryTimeOf(record).isMet]).to.deep.equal(['unknown', undefined]);
    expect(verdictSentence(record)).to.match(/^The measurement was cut short by SIGHUP/);
  });
});

describe('the objectives of a drill', () => {
  it('have one recovery time in the headline, the checks and the series, also after a cold start', () => {
    const record = judgedAgain(coldClient);
    const { figure, isMet } = drillOf(record, '').time;
    expect([figure?.seconds, isMet]).to.deep.equal([8.075, false]);
    expect(verdictSentence(record))
      .to.contain('stall for 8.1 s')
      .and.contain('was 8.1 s, which misses the RTO');
    const failed = record.checks.filter(({ verdict }) => verdict === 'fail');
    expect(failed.map(({ name }) => name)).to.deep.equal(['stall-within-budget', 'own-client-works']);
    for (const { message } of failed) expect(message).to.match(/stalled for (?:up to )?8\.1 s/);
  });

  it('allow for calls that are always slow, but not for slow first or later ones', () => {
    const intervalOf = (...durationsMs: number[]) => callIntervalMs(500, durationsMs);
    expect(intervalOf(2500, 2510, 2490, 2500)).to.equal(2500);
    expect(intervalOf(4000, 4000, 4000, 4000, 20, 20, 20, 20)).to.equal(500);
    expect(intervalOf(20, 20, 20, 3000, 3000, 3000, 3000, 3000)).to.equal(500);
  });

  it('do not allow a damaged row', () => {
    expect(recoveryPointOf(exampleDrill([500], 5)).isMet).to.equal(true);
    const damaged = exampleDrill([500], 5, 1);
    expect(recoveryPointOf(damaged).isMet).to.equal(false);
    expect(verdictSentence(damaged)).to.contain('misses the RPO').and.not.contain('meets the RPO');
  });
});
