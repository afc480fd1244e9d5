import { expect } from 'chai';
import type { KnownFailure } from '../../../../lab/results/nights/known-failure.ts';
import { renderNightCsv } from '../../../../reports/night/csv.ts';
import { renderNightHtml, renderNightMarkdown, renderNightText } from '../../../../reports/night/document.ts';
import { NightDocument, renderNightJson } from '../../../../reports/night/json.ts';
import { renderNightJunit } from '../../../../reports/night/junit.ts';
import { nightReport, type CellPlan } from '../../../fixtures/night.ts';

const loss: KnownFailure = {
  kind: 'lost-write',
  source: 'built-in',
  checks: ['no-acknowledged-write-lost'],
  message: '9 writes lost',
  runs: [],
};
const check: KnownFailure = { ...loss, kind: 'failed-check', checks: ['locks'], message: 'locks failed' };

function cell(scenario: string, ...knownFailures: KnownFailure[]): CellPlan {
  return { stack: 's', scenario, now: [10], verdict: 'unchanged', knownFailures };
}

describe('known failures in the reports of a night', () => {
  const cells = [cell('halt', check), cell('cut', loss, check), cell('fine')];
  const report = nightReport({ cells, verdict: 'unchanged', sentence: 'Unchanged.' });

  it('follow the verdict in the terminal, lost writes first', () => {
    const lines = renderNightText(report, { width: 100, colour: false }).split('\n');
    expect(lines.slice(1, 7)).to.deep.equal([
      'Unchanged.',
      '',
      'Known failures',
      '  s/cut: 9 writes lost; locks failed',
      '  s/halt: locks failed',
      '',
    ]);
  });

  it('come before the matrix in Markdown', () => {
    expect(renderNightMarkdown(report).split('\n\n').slice(3, 6)).to.deep.equal([
      '### Known failures',
      '- **s/cut**: 9 writes lost; locks failed\n- **s/halt**: locks failed',
      '### Stacks and scenarios',
    ]);
  });

  it('come before the matrix on the page, which folds a long list', () => {
    const [top] = renderNightHtml(report).split('<h2 id="matrix"');
    expect(top).to.contain('<li><a href="#cell-2"><b>s/cut</b></a>: 9 writes lost; locks failed</li>');
    expect(top).not.to.contain('<details>');
    const many = nightReport({ cells: Array.from({ length: 10 }, (_, i) => cell(`cut-${i}`, loss)) });
    expect(renderNightHtml(many)).to.contain('<details><summary><h3>2 more cells</h3></summary>');
  });

  it('are properties of the suite in JUnit, and fail no test', () => {
    expect(renderNightJunit(report))
      .to.contain('<property name="knownFailure.cut" value="9 writes lost; locks failed"/>')
      .and.to.contain('known failure: 9 writes lost')
      .and.not.to.contain('<failure');
  });

  it('are a column of the CSV', () => {
    const lastColumn = renderNightCsv(report)
      .trimEnd()
      .split('\r\n')
      .map((line) => line.split(',').at(-1));
    expect(lastColumn).to.deep.equal(['known_failure', 'locks failed', '9 writes lost; locks failed', '']);
  });

  it('are a list in the JSON', () => {
    const text = renderNightJson(report);
    expect(NightDocument.parse(JSON.parse(text)).knownFailures).to.deep.equal([
      { cell: 's/halt', ...check },
      { cell: 's/cut', ...loss },
      { cell: 's/cut', ...check },
    ]);
  });

  it('are escaped', () => {
    const marked = nightReport({ cells: [cell('cut', { ...loss, message: '<img>' })] });
    for (const render of [renderNightHtml, renderNightJunit, renderNightMarkdown])
      expect(render(marked)).not.to.match(/[^\\]<img>/);
  });
});
