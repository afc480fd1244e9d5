import { mkdtempSync, readdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'chai';
import { fillResults } from '../fixtures/results-folder.ts';
import { runLab } from '../unit/cli/run-lab.ts';
import { expectToFit, openPage, press, screens } from './browser.ts';

describe('the front page of the results', () => {
  const folder = mkdtempSync(join(tmpdir(), 'home-'));
  const results = join(folder, 'lab-results');

  before(async () => {
    await fillResults(results);
    await runLab(folder, ['report', ...readdirSync(results).map((name) => join(results, name))]);
  });

  for (const [name, screen] of screens)
    it(`filters, opens a failed run, and leads back on a ${name}`, async () => {
      const page = await openPage(join(results, 'index.html'), screen);
      const shown = () => page.locator('.results tbody tr:visible').count();
      await expectToFit(page);
      expect(await shown()).to.equal(4);
      await page.getByLabel('Filter').fill('deadtime=7');
      expect(await shown()).to.equal(1);
      await page.getByLabel('Filter').fill('');
      await page.getByLabel('Kind').selectOption('tuning');
      expect(await shown()).to.equal(1);
      await page.getByLabel('Kind').selectOption('');
      await press(page.getByLabel('only what did not pass'), screen);
      await press(page.locator('.results tbody tr:visible').getByRole('link'), screen);
      await page.waitForURL(/report\.html/);
      expect(await page.locator('header').textContent()).to.include('failed to parse bindnet address');
      await press(page.getByRole('link', { name: 'All results' }), screen);
      await page.waitForURL(/index\.html/);
      expect(await page.locator('h1').textContent()).to.equal('3 runs, 1 tuning');
    });
});
