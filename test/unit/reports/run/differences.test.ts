import { expect } from 'chai';
import { differenceLines, inspectionViewsOf } from '../../../../reports/run/differences.ts';
import { screenOf } from '../../../../reports/shared/terminal-text.ts';
import { afterMove, inspectedRun, type Changes } from '../../../fixtures/inspected-run.ts';

const title = 'What differs from the healthy cluster, 0:30.000 into the run';

function linesFor(changes: Changes, maxRows?: number): string[] {
  const views = inspectionViewsOf(inspectedRun({ outages: [afterMove(changes)] }));
  return views.flatMap((view) => differenceLines(view, screenOf({ colour: false, width: 64 }), maxRows));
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
      '  cluster  no answer about: failure',
      '  nfs02    no answer about: export, full',
    ]);
  });

  it('show the first inspection of a failed run in the terminal', () => {
    const views = inspectionViewsOf(inspectedRun({ outages: [afterMove(), afterMove({}, 50)] }));
    expect(views.map(({ isMain }) => isMain)).to.deep.equal([true, false]);
  });

  it('are left out without an inspection of the healthy cluster', () => {
    const inspections = { healthy: null, outages: [afterMove(changes)] };
    expect(inspectionViewsOf({ ...inspectedRun({ outages: [] }), inspections })).to.deep.equal([]);
  });
});
