import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect } from 'chai';
import { renderNightHtml } from '../../reports/night/document.ts';
import { renderHtml } from '../../reports/run/html.ts';
import { recordWithLoss } from '../fixtures/bad-records.ts';
import { nightId, nightReport, type CellPlan } from '../fixtures/night.ts';
import { expectInView, expectToFit, openPage, press, savedPage, screens } from './browser.ts';

const stacks = [
  'heartbeat-sarge',
  'heartbeat-etch-apache',
  'heartbeat-etch-iscsi',
  'pacemaker-centos7',
  'pacemaker-nfs',
];
const scenarios = [
  'hard-halt',
  'power-off',
  'link-cut',
  'link-flap',
  'kill-nfsd',
  'split-brain',
  'pause',
  'reboot',
];

/** Every hard-halt is slower, and the last cell has lost a lock. */
function cellOf(stack: string, scenario: string): CellPlan {
  const unchanged: CellPlan = { stack, scenario, now: [20], before: [20, 20], verdict: 'unchanged' };
  const regressed = (kind: 'slower' | 'lost-lock', message: string): CellPlan => ({
    ...unchanged,
    verdict: 'regressed',
    findings: [{ kind, message, weight: 'regression', runs: [] }],
  });
  if (scenario === 'hard-halt') return { ...regressed('slower', 'the stall is 50 % longer'), now: [30] };
  if (stack !== stacks.at(-1) || scenario !== scenarios.at(-1)) return unchanged;
  return {
    ...regressed('lost-lock', 'a client lost its lock'),
    run: () => ({ verdict: 'fail', lock: 'lost' }),
  };
}

/** Saves the page of the night, with one page that stands for all of its runs. */
function savedNight(): string {
  const cells = stacks.flatMap((stack) => scenarios.map((scenario) => cellOf(stack, scenario)));
  const report = nightReport({ cells, sentence: 'Regressed: pacemaker-nfs/reboot: a client lost its lock.' });
  const pages = new Map(report.runs.map(({ id }) => [id, 'run/report.html']));
  const file = savedPage(renderNightHtml({ ...report, pages }));
  mkdirSync(join(dirname(file), 'run'));
  writeFileSync(join(dirname(file), 'run', 'report.html'), renderHtml(recordWithLoss()));
  return file;
}

const file = savedNight();

for (const [name, screen] of screens)
  describe(`the page of a night with 40 cells on a ${name}`, () => {
    it('leads with what failed, and with commands that one press selects', async () => {
      const page = await openPage(file, screen);
      await expectToFit(page);
      const failed = page.getByRole('region', { name: 'What failed' });
      expect(await failed.getByRole('link').first().innerText()).to.equal('reboot on pacemaker-nfs');
      await expectInView(failed.getByText('a client lost its lock'));
      expect(await failed.getByRole('link').count()).to.equal(4);
      await press(failed.getByText('2 more cells'), screen);
      expect(await failed.getByRole('link').count()).to.equal(6);

      for (const command of ['lab nightly --failed', `lab baseline accept ${nightId}`]) {
        await press(failed.locator('code', { hasText: command }), screen, { position: { x: 12, y: 8 } });
        expect(await page.evaluate('getSelection().toString()')).to.equal(command);
      }
    });

    it('leads from the matrix to a cell, and on to its run', async () => {
      const page = await openPage(file, screen);
      await press(page.getByRole('navigation').getByRole('link', { name: 'Stacks and scenarios' }), screen);
      await expectInView(page.getByRole('heading', { name: 'Stacks and scenarios' }));
      await press(page.locator('.matrix a').last(), screen);
      const card = page.getByRole('article', { name: 'reboot on pacemaker-nfs' });
      await expectInView(card.getByRole('heading').first());
      expect(await card.innerText())
        .to.contain('a client lost its lock')
        .and.not.contain('±0');

      await press(card.getByRole('link', { name: 'run 1' }), screen);
      await page.waitForURL(/report\.html$/);
      expect(await page.getByRole('heading', { level: 1 }).innerText()).to.contain('lost');
    });
  });
