import { expect } from 'chai';
import type { Night } from '../../../../lab/results/nights/night.ts';
import type { RunRecord } from '../../../../lab/results/record.ts';
import { summaryOf } from '../../../../lab/results/summarise.ts';
import { compareRuns } from '../../../../reports/compare/runs.ts';
import type { ComparedRun } from '../../../../reports/compare/runs.ts';
import { compareNights } from '../../../../reports/compare/nights.ts';
import { renderComparison } from '../../../../reports/compare/text.ts';
import { exampleNight, hostile, poisonedNight } from '../../../fixtures/night.ts';
import { exampleRecord } from '../../../fixtures/record.ts';
import { expectGolden } from '../../../golden.ts';

const record = exampleRecord();

/** The example, with a detection that takes longer by so many seconds, for which deadtime is to blame. */
function slowed(seconds: number): ComparedRun {
  const windows = record.windows.map((window, i) =>
    i > 0 || window.stallSeconds === null
      ? window
      : {
          ...window,
          stallSeconds: window.stallSeconds + seconds,
          stalls: window.stalls.map((stall) => ({ ...stall, seconds: stall.seconds + seconds })),
          phases: window.phases.map((phase) =>
            phase.name === 'detect' && phase.seconds !== null
              ? { ...phase, seconds: phase.seconds + seconds, governedBy: 'deadtime=30' }
              : phase,
          ),
        },
  );
  const changed = exampleRecord({
    id: 'slowed',
    windows,
    phases: windows[0]?.phases ?? [],
    stallSeconds: windows[0]?.stallSeconds ?? null,
    settings: { ...record.settings, deadtime: 30 },
    versions: { ...record.versions, nfs01: { ...record.versions['nfs01'], 'drbd-utils': '9.15.0-1' } },
  });
  return { record: changed, summary: { ...summaryOf(changed, null), errors: { EIO: 4 }, lost: 2 } };
}

const asIs: ComparedRun = { record, summary: summaryOf(record, null) };
const plain = { colour: false, width: 100 };

describe('two runs side by side', () => {
  it('differ in the guest system, which is Debian 12 where a record names none', () => {
    const settings = { ...record.settings, system: 'debian-13' };
    const newer: ComparedRun = { record, summary: { ...asIs.summary, settings } };
    expect(compareRuns(asIs, newer).settings).to.deep.equal([
      { name: 'system', a: 'debian-12', b: 'debian-13' },
    ]);
    const named = { ...asIs, summary: { ...asIs.summary, settings: { ...settings, system: 'debian-12' } } };
    expect(compareRuns(asIs, named).settings).to.deep.equal([]);
  });

  it('do not show 0 lost writes if the data was not fully checked', () => {
    const failed = [{ name: 'no-acknowledged-write-lost', verdict: 'unknown' as const, message: '' }];
    const unchecked = { ...asIs, summary: { ...asIs.summary, failed } };
    expect(renderComparison(compareRuns(asIs, unchecked), plain)).to.match(/writes lost +0 +not checked/);
  });

  it('are identical to the microsecond in virtual time, or part at an event', () => {
    const of = (changes: Partial<RunRecord>): ComparedRun => {
      const virtual = exampleRecord({ accelerator: 'virtual', ...changes });
      return { record: virtual, summary: summaryOf(virtual, null) };
    };
    const { events } = record;
    const later = events.map((event, i) => (i < 3 ? event : { ...event, atMs: event.atMs + 0.001 }));
    const shown = (b: ComparedRun) => renderComparison(compareRuns(of({}), b), plain);
    expect(shown(of({ id: 'again' }))).to.include('The runs are identical:');
    const damaged = of({ clients: record.clients.map((client) => ({ ...client, damaged: 1 })) });
    for (const other of [damaged, of({ durationMs: 1 })])
      expect(shown(other)).to.include('The events are the same, but the runs differ');
    const atMs = events[3]?.atMs ?? expect.fail('too few events');
    expect(compareRuns(of({}), of({ events: later })).parting).to.include({ atMs });
    expect(shown(of({ events: later }))).to.include(
      `The events are the same for ${(atMs / 1000).toFixed(3)} s, then they differ`,
    );
    expect(shown(of({ events: later }))).to.include(`at ${((atMs + 0.001) / 1000).toFixed(6)} s`);
    expect(compareRuns(of({}), of({ events: events.slice(0, 2) })).parting).to.include({ b: null });
    expect(compareRuns(of({}), of({ durationMs: 1 })).parting).to.include({ a: null, b: null });
    const { digests } = compareRuns(of({}), of({ id: 'again', startedAt: '2030-01-01T00:00:00.000Z' }));
    expect(digests.a)
      .to.match(/^[0-9a-f]{16}$/)
      .and.equal(digests.b);
    expect(compareRuns(of({}), of({ events: later })).digests.b).not.to.equal(digests.a);
    expect(compareRuns(asIs, asIs).parting).to.equal(null);
  });

  it('do not show the first different event if the settings differ, but do say if nothing changed', () => {
    const of = (changes: Partial<RunRecord>): ComparedRun => {
      const virtual = exampleRecord({ accelerator: 'virtual', ...changes });
      return { record: virtual, summary: summaryOf(virtual, null) };
    };
    const settings = { ...record.settings, deadtime: 4 };
    const shorter = compareRuns(of({}), of({ settings, events: record.events.slice(0, 2) }));
    expect(shorter.parting).to.include({ b: null });
    expect(renderComparison(shorter, plain)).not.to.include('The events are the same');
    const unaffected = compareRuns(of({}), of({ settings }));
    expect(renderComparison(unaffected, plain)).to.include('The runs are identical:');
  });

  it('differ phase by phase, with what governs it', () => {
    const { windows, settings, versions, errors } = compareRuns(asIs, slowed(17));
    expect(windows[0]?.stall).to.deep.equal({ a: 28.412, b: 45.412, difference: 17 });
    expect(windows[0]?.clients.map(({ client, difference }) => [client, difference])).to.deep.equal([
      ['sv01', 17],
      ['sv02', 17],
    ]);
    const detect = windows[0]?.phases.find(({ name }) => name === 'detect');
    expect(detect).to.deep.include({ differenceSeconds: 17, governedBy: 'deadtime=10, now deadtime=30' });
    expect(windows[0]?.phases.filter(({ differenceSeconds }) => differenceSeconds !== 0).length).to.be.below(
      3,
    );
    expect(windows.map(({ name }) => name)).to.deep.equal(['failover', 'failback']);
    expect(settings).to.deep.equal([{ name: 'deadtime', a: 10, b: 30 }]);
    expect(versions).to.deep.equal([{ name: 'drbd-utils on nfs01', a: '9.22.0-1', b: '9.15.0-1' }]);
    expect(errors).to.deep.equal([{ error: 'EIO', a: 0, b: 4 }]);
  });

  it('read like the golden file', () => {
    const changed = slowed(17);
    const lost = { ...changed, summary: { ...changed.summary, lock: 'lost' as const } };
    expectGolden('compare/runs.txt', renderComparison(compareRuns(asIs, lost), plain));
  });

  it('show a stall that never ended as a lower bound, without a difference', () => {
    const windows = record.windows.map((window) => ({
      ...window,
      stalls: window.stalls.map((stall) => ({ ...stall, open: stall.client === 'sv02' })),
      phases: window.phases.slice(0, 1).map((phase) => ({ ...phase, name: 'open' })),
    }));
    const stuck = { ...asIs, record: { ...record, windows } };
    expect(renderComparison(compareRuns(asIs, stuck), plain)).to.match(
      /stall +28.4 s +≥ 28.4 s +-\n +sv01 .* ±0 s\n +sv02 +28.4 s +≥ 28.4 s +-\n/,
    );
    expect(renderComparison(compareRuns(stuck, stuck), plain)).to.match(/still waiting .* s +- /);
  });

  it('say so where both are alike', () => {
    const comparison = compareRuns(asIs, asIs);
    expect(comparison).to.deep.include({
      comparable: true,
      warnings: [],
      settings: [],
      versions: [],
      errors: [],
    });
  });

  it('of different kinds of hosts are shown with a warning, and no difference is computed', () => {
    const other = slowed(17);
    const elsewhere = { ...other, summary: { ...other.summary, hostClass: 'kvm / fast / 8 cores' } };
    const comparison = compareRuns(asIs, elsewhere);
    expect(comparison.comparable).to.equal(false);
    const differences = comparison.windows.flatMap(({ stall, clients, phases }) => [
      stall.difference,
      ...clients.map(({ difference }) => difference),
      ...phases.map(({ differenceSeconds }) => differenceSeconds),
    ]);
    expect(new Set(differences)).to.deep.equal(new Set([null]));
    expect(comparison.warnings).to.have.length(1);
  });

  it('warn where different things were run, or a rig broke', () => {
    const broken = {
      ...asIs,
      summary: { ...asIs.summary, id: 'b', scenario: 'link-cut', broken: 'no fabric' },
    };
    const comparison = compareRuns(asIs, broken);
    expect(comparison.b.verdict).to.equal('unknown');
    expect(comparison.warnings).to.have.length(2);
    expect(comparison.warnings[1]).to.contain('no fabric');
  });
});

describe('two nights side by side', () => {
  const report = exampleNight();
  const before: Night = {
    ...report.night,
    id: 'night-20261101T010000Z',
    attempts: report.night.cells.flatMap(({ key }) =>
      (report.history.get(key) ?? []).map(({ id }, i) => ({
        cell: key,
        repeat: i + 1,
        attempt: 1,
        run: id,
        outcome: 'measured' as const,
      })),
    ),
  };
  const a = { night: before, runs: [...report.history.values()].flat() };
  const b = { night: report.night, runs: report.runs };

  it('differ cell by cell and phase by phase', () => {
    const { cells } = compareNights(a, b, new Map());
    const [first] = cells;
    expect(first?.stall).to.deep.equal({ a: 61.2, b: 77.2, difference: 16 });
    expect(first?.share).to.be.closeTo(0.261, 0.001);
    expect(first?.mostChanged).to.equal('detect');
    expect(cells[5]?.b).to.deep.include({ runs: 2, pass: 1, fail: 1, lost: 3 });
    expect(cells[5]?.errors).to.deep.equal([{ error: 'EROFS', a: 0, b: 12 }]);
    expect(cells[9]?.b).to.deep.include({ runs: 0, infrastructure: 2 });
  });

  it('read like the golden file', () => {
    const text = renderComparison(compareNights(a, b, new Map()), { colour: false, width: 120 });
    expectGolden('compare/nights.txt', text);
  });

  it('name no largest change if a larger phase has a time in only one night', () => {
    const added = { name: 'unexplained', seconds: 90, governedBy: null };
    const runs = b.runs.map((run) => ({ ...run, phases: [...run.phases, added] }));
    expect(compareNights(a, { ...b, runs }, new Map()).cells[0]?.mostChanged).to.equal(null);
  });

  it('count writes that were lost in attempts that broke afterwards', () => {
    const runs = b.runs.map((run) => (run.broken === null ? run : { ...run, lost: 20 }));
    expect(compareNights(a, { ...b, runs }, new Map()).cells[9]?.b).to.include({ runs: 0, lost: 20 });
  });

  it('compare later windows too, and mark stalls that never ended', () => {
    const night = (stallSeconds: number, name = 'release') => {
      const windows = [
        { name: 'failback', stallSeconds, phases: [{ name, seconds: stallSeconds, governedBy: null }] },
      ];
      return { ...b, runs: b.runs.map((run) => ({ ...run, windows })) };
    };
    const shown = (other: ReturnType<typeof night>) =>
      renderComparison(compareNights(night(3), other, new Map()), plain);
    expect(shown(night(27))).to.match(/failback +3.0 s +27.0 s +\+24.0 s/);
    expect(shown(night(27, 'open'))).to.match(/failback +3.0 s +≥ 27.0 s +-\n/);
  });

  it('do not trust a stored zero if the check for lost writes had no verdict', () => {
    const failed = [{ name: 'no-acknowledged-write-lost', verdict: 'unknown' as const, message: '' }];
    const runs = b.runs.map((run) => ({ ...run, failed }));
    expect(compareNights(a, { ...b, runs }, new Map()).cells[0]?.b).to.include({ isLossKnown: false });
  });

  it('take no stall from runs without a verdict', () => {
    const starved = { ...b, runs: b.runs.map((run) => ({ ...run, verdict: 'unknown' as const })) };
    expect(compareNights(a, starved, new Map()).cells[0]?.stall).to.deep.equal({
      a: 61.2,
      b: null,
      difference: null,
    });
  });

  it('do not show writes that were never read back as none lost', () => {
    const unread = { ...b, runs: b.runs.map((run) => ({ ...run, lost: null, damaged: null })) };
    const comparison = compareNights(a, unread, new Map());
    expect(comparison.cells[0]?.b).to.include({ isLossKnown: false });
    expect(renderComparison(comparison, { colour: false, width: 120 })).to.match(/ 0 +\?$/m);
  });

  it('name settings and versions that differ, and say where no record tells what', () => {
    const changed = report.runs.map((run) => ({
      ...run,
      settings: { ...run.settings, deadtime: 30 },
      versionsDigest: 'other',
    }));
    const known = new Map([
      [a.runs[0]?.versionsDigest ?? '', { nfs01: { drbd: '8' } }],
      ['other', { nfs01: { drbd: '9' } }],
    ]);
    const [cell] = compareNights(a, { ...b, runs: changed }, known).cells;
    expect(cell?.settings).to.deep.equal([{ name: 'deadtime', a: 10, b: 30 }]);
    expect(cell?.versions).to.deep.equal([{ name: 'drbd on nfs01', a: '8', b: '9' }]);
    expect(compareNights(a, { ...b, runs: changed }, new Map()).cells[0]?.versions).to.equal(null);
  });

  it('of different kinds of hosts are shown and not compared', () => {
    const elsewhere = { ...b, night: { ...report.night, hostClass: 'kvm / x / 8 cores' } };
    const comparison = compareNights(a, elsewhere, new Map());
    expect(comparison.comparable).to.equal(false);
    for (const { stall, share, phases, mostChanged } of comparison.cells) {
      expect([stall.difference, share, mostChanged]).to.deep.equal([null, null, null]);
      expect(phases.filter(({ differenceSeconds }) => differenceSeconds !== null)).to.deep.equal([]);
    }
    expect(comparison.warnings[0]).to.contain('kvm / x / 8 cores');
  });

  it('warn where records are not there any more, and show a cell that only one of them has', () => {
    const [first, ...rest] = report.night.cells;
    if (first === undefined) throw new Error('no cell');
    const comparison = compareNights(a, { night: { ...report.night, cells: rest }, runs: [] }, new Map());
    expect(comparison.warnings).to.have.length(1);
    expect(comparison.cells.find(({ cell }) => cell === first.key)?.b).to.equal(null);
  });

  it('move no cursor for a guest', () => {
    const poisoned = poisonedNight(report);
    const night = { night: poisoned.night, runs: poisoned.runs };
    const other = { night: { ...poisoned.night, id: hostile }, runs: poisoned.runs };
    const text = renderComparison(compareNights(night, other, new Map()), plain);
    expect(text).not.to.match(/[\u0000-\u0009\u000b-\u001f\u007f-\u009f\u202e]/);
  });
});
