import { expect } from 'chai';
import { finalRepairMs, stallsUntilRepair } from '../../../../lab/results/clients/final-repair.ts';
import { steppedInSentence } from '../../../../reports/run/repair-sentences.ts';
import { event } from '../../../fakes/cluster-events.ts';
import { powerCut, repair, stepsEnd, stepsRun } from '../../../fixtures/steps-run.ts';

const ofLab = (seconds: number, kind: 'step' | 'order' | 'broken') =>
  ({ ...event(seconds, 'nfs02', kind), source: 'lab' }) as const;

describe("lab's final repair", () => {
  it('begins with the first fault that lab heals after the steps', () => {
    const healedByStep = event(11, 'nfs02', 'fault-lifted', 'port-cut');
    expect(finalRepairMs(stepsRun([powerCut, healedByStep, stepsEnd, repair], [9]))).to.equal(60_000);
  });

  it('begins with a command that lifts a ban, and not when that command has ended', () => {
    const events = [powerCut, stepsEnd, ofLab(40, 'step'), ofLab(43, 'order'), repair];
    expect(finalRepairMs(stepsRun(events, [9]))).to.equal(40_000);
  });

  it('does not exist if lab had nothing to repair, or the cluster had ended the fault', () => {
    expect(finalRepairMs(stepsRun([stepsEnd], [9]))).to.equal(undefined);
    expect(finalRepairMs(stepsRun([stepsEnd, { ...repair, shows: 'ended-by-cluster' }], [9]))).to.equal(
      undefined,
    );
  });

  it('begins when a run is aborted, if a fault was healed then', () => {
    const record = stepsRun([powerCut, ofLab(30, 'broken')], [9]);
    const times = { injectedAt: null, provenAt: null, healedAt: null, injectedMs: 10_000, provenMs: null };
    const healedAt = (healedMs: number) =>
      finalRepairMs({
        ...record,
        faults: [{ name: 'power-off', node: 'nfs01', ...times, healedMs, proof: [] }],
      });
    expect([20_000, 30_500].map(healedAt)).to.deep.equal([undefined, 30_000]);
  });

  it('cuts off a stall that it ends, but not one that it causes', () => {
    const secondsWith = (acks: number[]) =>
      stallsUntilRepair(stepsRun([powerCut, stepsEnd, repair], acks)).map(({ seconds }) => seconds);
    expect(secondsWith([9, 70])).to.deep.equal([50]);
    expect(secondsWith([9, 30, 58, 80, 99])).to.deep.equal([]);
  });

  it('is reported with its effect', () => {
    const sentenceWith = (acks: number[]) => steppedInSentence(stepsRun([powerCut, stepsEnd, repair], acks));
    expect(sentenceWith([9, 70, 99])).to.equal(
      'After 50.0 s, lab stepped in to repair the cluster; writes resumed 10.0 s later.',
    );
    expect(sentenceWith([9])).to.equal(
      'After 50.0 s, lab stepped in to repair the cluster, but writes were still stalled at the end of the run.',
    );
  });
});
