import { expect } from 'chai';
import { type RunRecord } from '../../../lab/results/record.ts';
import { savingsOf, phasesWithoutAdvice } from '../../../lab/advice/savings.ts';
import { recordWithOpenStall } from '../../fixtures/bad-records.ts';
import { keptRecord, parseRecord } from '../../fixtures/kept-records.ts';
import { exampleRecord } from '../../fixtures/record.ts';
import { setOptions } from '../../../reports/run/advice-words.ts';

const kept = (name: Parameters<typeof keptRecord>[0]): RunRecord => parseRecord(keptRecord(name), name);
const listed = (record: RunRecord): [string | null, number | null][] =>
  savingsOf(record).map(({ advice: { set }, savesSeconds }) => [
    set === undefined ? null : setOptions(set),
    savesSeconds === null ? null : Math.round(savesSeconds),
  ]);

/** The failover of the example, with retries of its client at these seconds of the stall. */
function withRetries(...seconds: number[]): RunRecord {
  const record = exampleRecord({ settings: { deadtime: 10, keepalive: 2 } });
  const windows = record.windows.slice(0, 1).map((window) => ({
    ...window,
    phases: window.phases.map((phase) =>
      phase.name === 'reconnect'
        ? { ...phase, governedBy: 'the back-off of TCP', timer: 'retry' as const }
        : phase,
    ),
  }));
  const worst = windows[0]?.stalls.find(({ client }) => client === windows[0]?.worst);
  if (worst === undefined) throw new Error('no stall');
  const events = seconds.map((each) => ({
    atMs: worst.startMs + 1000 * each,
    uncertaintyMs: 0,
    source: 'fabric' as const,
    kind: 'retransmission' as const,
    node: worst.client,
    text: '',
  }));
  return { ...record, windows, events };
}

describe('what could be changed', () => {
  it('saves as much as the server is declared dead sooner, if the clients return at once', () => {
    expect(listed(withRetries())).to.deep.equal([['--set deadtime=5', 4]]);
  });

  it('keeps the detection if the user has named a pause that the cluster must ride out', () => {
    const record = withRetries();
    expect(listed({ ...record, settings: { ...record.settings, 'pause.seconds': 5 } })).to.deep.equal([]);
  });

  for (const [settings, expected] of [
    [{ deadtime: 10, keepalive: 2 }, ['--set deadtime=5', 6]],
    [{ token: 3000 }, ['--set token=1500', 4]],
  ] as const)
    it(`saves only a part of the timer with ${expected[0]}, if the server fell silent late in the stall`, () => {
      const record = withRetries();
      const windows = record.windows.map((window) => ({
        ...window,
        stallSeconds: (window.stallSeconds ?? 0) + 40,
        phases: window.phases.map((phase) =>
          phase.name === 'detect' ? { ...phase, seconds: (phase.seconds ?? 0) + 40 } : phase,
        ),
      }));
      expect(listed({ ...record, settings, windows })).to.deep.equal([expected]);
    });

  it('has advice on a phase only if that took a noticeable part of the stall', () => {
    const advised = (seconds: number) => {
      const record = withRetries();
      const shorten = [{ change: 'a shorter grace period', risk: 'lost locks', source: 'RFC 8881' }];
      const windows = record.windows.map((window) => ({
        ...window,
        phases: window.phases.map((phase) =>
          phase.name === 'mount' ? { ...phase, name: 'grace', seconds, shorten } : phase,
        ),
      }));
      return savingsOf({ ...record, windows }).some(({ phase }) => phase === 'grace period');
    };
    expect([0.019, 1, 5].map(advised)).to.deep.equal([false, false, true]);
  });

  it('counts only up to the next retry of the client', () => {
    // The service was back after 24 s, and its address after 11 s.
    expect(listed(withRetries(4, 28.4))).to.deep.equal([]);
    expect(listed(withRetries(4, 20, 28.4))).to.deep.equal([['--set deadtime=5', 6]]);
  });

  it('counts the pause of a client that comes between the address and the service', () => {
    expect(listed(withRetries(4, 17, 28.4))).to.deep.equal([['--set deadtime=5', 7]]);
  });

  it('is not known for a stall that had not ended', () => {
    expect(listed(recordWithOpenStall())).to.deep.equal([]);
  });

  it('is a failback that is not needed, but no move that an operator ordered', () => {
    expect(listed(kept('schema-2-hard-halt'))).to.deep.include(['--set autoFailback=off', 19]);
    const switched = savingsOf(kept('schema-5-virtual-time')).map(({ advice }) => advice.setting?.name);
    expect(switched).to.deep.equal(['nfs.version', 'nfs.graceTime']);
  });

  it('is timeo, where a client waited for all of it', () => {
    expect(listed(kept('schema-2-hard-halt'))[0]).to.deep.equal([
      "--set 'nfs.mountOptions=hard,proto=tcp,timeo=100'",
      29,
    ]);
  });

  it('ignores what older records say about deadtime', () => {
    const changes = savingsOf(kept('schema-3-fail')).map(({ advice }) => advice.change);
    expect(changes.join()).to.contain('deadtime=30').and.not.to.contain('DRBD');
  });

  it('includes advice of your own stack', () => {
    const shorten = [{ change: 'a faster thaw', risk: 'none', source: 'me' }];
    const record = exampleRecord({ settings: {} });
    const windows = record.windows.map((window) => ({
      ...window,
      phases: window.phases.map((phase) =>
        phase.name === 'mount' ? { ...phase, name: 'thaw', governedBy: 'thaw=3', shorten } : phase,
      ),
    }));
    expect(savingsOf({ ...record, windows })).to.have.length(1);
    expect(savingsOf({ ...record, windows })[0]?.advice)
      .to.include(shorten[0])
      .and.not.to.have.property('set');
    expect(phasesWithoutAdvice({ ...record, windows }).phases).not.to.include('thaw');
  });

  it('has what shortens the time without file locks', () => {
    const [version, change, ...others] = savingsOf(kept('schema-5-virtual-time'));
    expect(others).to.be.empty;
    expect(version).to.nested.include({ 'advice.change': 'nfs.version=4.2', savesSeconds: 0 });
    expect(change).to.nested.include({
      'advice.change': 'nfs.graceTime=30 nfs.leaseTime=30',
      savesLockSeconds: 60,
      savesSeconds: 0,
    });
  });
});

describe('advice after a pause', () => {
  const advisesDetection = (healedAfterMs: number): boolean => {
    const record = withRetries(3.3, 6.6, 13.3);
    const healedMs = (record.windows[0]?.startMs ?? 0) + healedAfterMs;
    const faults = record.faults.map((fault) => ({
      ...fault,
      effects: { power: 'frozen' as const },
      healedMs,
    }));
    return savingsOf({ ...record, faults }).some(({ advice }) => advice.setting?.name === 'deadtime');
  };

  it('is no shorter detection if the server had resumed, so that the takeover was a false alarm', () => {
    expect([advisesDetection(11_000), advisesDetection(600_000)]).to.deep.equal([false, true]);
  });
});
