import { expect } from 'chai';
import { longestLockWait } from '../../../../lab/results/clients/lock-wait.ts';
import { type Phase, type RunRecord, type Window } from '../../../../lab/results/record.ts';
import { event } from '../../../fakes/cluster-events.ts';
import { keptRecord, parseRecord } from '../../../fixtures/kept-records.ts';
import { exampleRecord } from '../../../fixtures/record.ts';

const [template] = exampleRecord().windows;
const { locks } = exampleRecord();

/** A window in which the service was away between two times, in seconds. */
function moved(from: number, to: number, governedBy: string): Window {
  if (template === undefined) throw new Error('no window');
  const phase = (name: string, fromMs: number, toMs: number): Phase => ({
    name,
    seconds: (toMs - fromMs) / 1000,
    observed: true,
    startMs: fromMs,
    endMs: toMs,
    includes: [],
    evidence: '',
    uncertaintyMs: 0,
  });
  const [startMs, endMs] = [from * 1000, to * 1000];
  return {
    ...template,
    stalls: [{ client: 'sv01', seconds: to + 1 - from, startMs, endMs: endMs + 1000, open: false }],
    phases: [
      { ...phase('detect', startMs, endMs - 100), governedBy },
      phase('serve', endMs - 100, endMs),
      phase('reconnect', endMs, endMs + 1000),
    ],
  };
}

function record(windows: Window[], tries: [from: number, to: number, result?: string][]): RunRecord {
  if (locks === null) throw new Error('no locks');
  return exampleRecord({
    settings: { 'nfs.graceTime': 90 },
    windows,
    locks: {
      ...locks,
      tries: tries.map(([from, to, result = 'refused']) => ({
        startMs: from * 1000,
        endMs: to * 1000,
        result,
      })),
    },
  });
}

const partsOf = (run: RunRecord): [string, number | null, string | undefined][] =>
  longestLockWait(run)?.phases.map(({ name, seconds, governedBy }) => [name, seconds, governedBy]) ?? [];

describe('the time without new locks', () => {
  it('is divided at the return of the service, the failback, and the end of both grace periods', () => {
    const run = record(
      [moved(7, 24.7, 'deadtime=10'), moved(70, 75.7, 'autoFailback=on')],
      [
        [4, 4.1],
        [9, 169],
      ],
    );
    expect(longestLockWait(run)).to.include({ client: 'sv02', seconds: 162, open: false });
    expect(partsOf(run)).to.deep.equal([
      ['away', 17.7, 'deadtime=10'],
      ['lock-grace-cut', 45.3, 'nfs.graceTime=90'],
      ['away-again', 5.7, 'autoFailback=on'],
      ['lock-grace-again', 90, 'autoFailback=on, nfs.graceTime=90'],
      ['lock-retry', 3.3, undefined],
    ]);
  });

  it('includes requests of a soft mount that failed, up to the next answer', () => {
    const wait = longestLockWait(parseRecord(keptRecord('schema-3-hard-halt'), 'schema-3'));
    expect(wait?.phases.map(({ name, seconds }) => [name, seconds])).to.deep.equal([
      ['away', 40.494],
      ['lock-grace', 90],
      ['lock-retry', 0.124],
    ]);
  });

  it('has no grace period if the server was not restarted', () => {
    const flap = moved(7, 12, 'the fault itself');
    flap.phases = flap.phases.map((phase) => (phase.name === 'serve' ? { ...phase, name: 'outage' } : phase));
    expect(partsOf(record([flap], [[8, 14]])).map(([name]) => name)).to.deep.equal(['away', 'lock-retry']);
    const long = (events: RunRecord['events']) =>
      partsOf({ ...record([flap], [[8, 150]]), events }).map(([name]) => name);
    expect(long([])).to.deep.equal(['away']);
    expect(long([event(11, 'nfs02', 'grace-begun')])).to.deep.equal(['away', 'lock-grace']);
  });

  it('leaves time unexplained rather than blame the client', () => {
    const run = record([moved(7, 12, 'deadtime=10')], [[8, 150]]);
    expect(partsOf(run).map(([name]) => name)).to.deep.equal(['away', 'lock-grace']);
  });

  it('does not blame the client for a long gap between two outages', () => {
    const run = record([moved(7, 12, 'deadtime=10'), moved(150, 155, 'autoFailback=on')], [[8, 160]]);
    expect(partsOf(run)[2]).to.deep.equal(['unexplained', 48, undefined]);
  });

  it('is open if no answer came until the end of the run', () => {
    const run = record([moved(7, 12, 'deadtime=10')], [[8, 16, 'EIO']]);
    expect(longestLockWait(run)?.open).to.equal(true);
    expect(longestLockWait(run)?.phases.at(-1)?.evidence).to.equal('the run ended');
  });

  it('is none if every answer was prompt, or no client asked', () => {
    expect(longestLockWait(record([], [[4, 4.1]]))).to.equal(undefined);
    expect(longestLockWait(exampleRecord({ locks: null }))).to.equal(undefined);
  });
});
