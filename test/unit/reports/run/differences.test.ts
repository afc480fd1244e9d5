import { expect } from 'chai';
import type { RunRecord } from '../../../../lab/results/record.ts';
import { recordOf } from '../../../../lab/store/read-record.ts';
import { inspectionViewsOf } from '../../../../reports/run/differences.ts';
import { differenceSection } from '../../../../reports/run/sections/story.ts';
import { terminalLines } from '../../../../reports/document/terminal.ts';
import { afterMove, client, inspectedRun, standby, type Changes } from '../../../fixtures/inspected-run.ts';

const title = 'What differs from the healthy cluster, 0:30.000 into the run';

function linesFor(changes: Changes, maxRows?: number): string[] {
  const views = inspectionViewsOf(inspectedRun({ outages: [afterMove(changes)] }));
  return views.flatMap((view) =>
    terminalLines(differenceSection(view, maxRows), { colour: false, width: 64 }),
  );
}

const changes = {
  nfs02: { file: ['/etc/exports', '/etc/passwd'], firewall: ['input: tcp dport 2049 drop'] },
  pacemaker: {
    cib: ['group svc fs nfs vip', 'location cli-ban-svc-on-nfs01 rsc=svc node=nfs01 score=-INFINITY'],
  },
};

describe('the differences in a report', () => {
  it('begin with the topics that most often matter, and list files in one row', () => {
    expect(linesFor(changes)).to.deep.equal([
      title,
      '  cluster  new in the CIB: location cli-ban-svc-on-nfs01',
      '           rsc=svc node=nfs01 score=-INFINITY',
      '  nfs02    new firewall rule: input: tcp dport 2049 drop',
      '  nfs02    changed files: /etc/exports, /etc/passwd',
    ]);
  });

  it('are cut to a number of rows', () => {
    expect(linesFor(changes, 2)).to.deep.equal([
      title,
      '  cluster  new in the CIB: location cli-ban-svc-on-nfs01 …',
      '  lab explain has 2 more',
    ]);
  });

  it('say so if nothing differs', () => {
    expect(linesFor({})).to.deep.equal([
      title,
      '  Nothing that lab inspects, apart from what a takeover changes.',
    ]);
  });

  it('do not pass off a missing answer as unchanged', () => {
    expect(
      linesFor({ nfs02: { export: undefined, full: undefined }, pacemaker: { failure: undefined } }),
    ).to.deep.equal([
      title,
      '  cluster  not known: failed actions (no reason was recorded)',
      '  nfs02    not known: exports, full file systems (no reason',
      '           was recorded)',
    ]);
  });

  it('show the first inspection of a failed run in the terminal', () => {
    const views = inspectionViewsOf(inspectedRun({ outages: [afterMove(), afterMove({}, 50)] }));
    expect(views.map(({ isMain }) => isMain)).to.deep.equal([true, false]);
  });

  const rowsOf = (run: RunRecord): string[] =>
    inspectionViewsOf(run).flatMap(({ rows }) =>
      rows.map(({ machine, what, text }) => `${machine} ${what}: ${text}`),
    );

  it('are not known without an inspection of the healthy cluster', () => {
    const inspections = { healthy: null, outages: [afterMove(changes)] };
    expect(rowsOf({ ...inspectedRun({ outages: [] }), inspections })).to.deep.equal([
      'cluster not known: its healthy state (it was not inspected)',
    ]);
  });

  it('give the reason for what is not known, now or of the healthy cluster', () => {
    const outage = afterMove({ sv01: { firewall: undefined } });
    delete outage.machines['nfs01'];
    const unreachable = Object.fromEntries(
      Object.keys(standby(21)).map((topic) => [topic, 'it was out of reach']),
    );
    const machines = { sv01: { firewall: 'Operation not permitted' }, nfs01: unreachable };
    const notKnown = { machines, scheduler: 'no answer within 30 s' };
    const run = inspectedRun({
      healthy: { nfs02: { hosts: undefined } },
      outages: [{ ...outage, notKnown }],
    });
    Object.assign(run.inspections?.healthy ?? {}, {
      notKnown: { machines: { nfs02: { hosts: 'cat: not found' } } },
    });
    expect(rowsOf(run)).to.deep.equal([
      'sv01 not known: firewall rules (Operation not permitted)',
      'nfs01 not known: its state (it was out of reach)',
      'nfs02 not known: /etc/hosts before the fault (cat: not found)',
      "cluster not known: what Pacemaker's scheduler would do (no answer within 30 s)",
    ]);
  });

  it('leave out a server that lab knew to be down', () => {
    const outage = { ...afterMove(), notKnown: { machines: {} } };
    delete outage.machines['nfs01'];
    expect(rowsOf(inspectedRun({ outages: [outage] }))).to.deep.equal([]);
  });

  it('name the servers that an older record has never inspected', () => {
    const run = inspectedRun({ outages: [] });
    const inspection = { machines: { sv01: client } };
    const inspections = { healthy: inspection, outages: [{ ...inspection, atMs: 30_000, proofs: [] }] };
    expect(rowsOf(recordOf({ ...run, inspections, schema: 14 }, 'old'))).to.deep.equal([
      "cluster not known: Pacemaker's view (no reason was recorded)",
      'nfs01 not known: its state (no reason was recorded)',
      'nfs02 not known: its state (no reason was recorded)',
    ]);
  });

  it('say that something is not known, even if its row does not fit', () => {
    expect(linesFor({ ...changes, sv01: { route: undefined } }, 2).at(-1)).to.equal(
      '  lab explain has 3 more, including what is not known',
    );
  });
});
