import { expect } from 'chai';
import type { Locator, Page } from 'playwright-core';
import { renderHtml } from '../../reports/run/html.ts';
import { galleryRun } from '../fixtures/gallery.ts';
import { boxOf, desktop, expectInView, expectToFit, openPage, press, savedPage, screens } from './browser.ts';

/** rad1 is halted at 0:06, and declared dead at 0:16. Its fencing fails until it is back at 2:45. */
const record = galleryRun('meatware');
const file = savedPage(renderHtml(record));

const panelOf = (page: Page): Locator => page.getByRole('complementary');
const titleOf = (page: Page): Promise<string> => page.locator('#inspector-title').innerText();
const logOf = (page: Page, machine: string): Locator => page.getByRole('list', { name: `Log of ${machine}` });
const chartOf = (page: Page): Locator => page.getByRole('slider', { name: 'Writes and servers' });
const stateOf = (page: Page, machine: string): Promise<string> =>
  page.locator('.states li', { hasText: machine }).innerText();

for (const [name, screen] of screens)
  describe(`the page of a failed run on a ${name}`, () => {
    it('shows the states and the logs at a moment of the chart', async () => {
      const page = await openPage(file, screen);
      expect(await panelOf(page).isVisible()).to.equal(false);
      const plot = page.locator('.plot').first();
      const { width } = await boxOf(plot);

      await press(plot, screen, { position: { x: width * 0.3, y: 20 } });
      expect(await titleOf(page)).to.match(/^At 1:0\d\.\d{3}$/);
      expect(await stateOf(page, 'rad1')).to.match(/down.*fencing failed.*halt/);
      expect(await stateOf(page, 'rad2')).to.match(/standby.*Secondary, Connecting/);
      expect(await stateOf(page, 'sv01')).to.contain('ETIMEDOUT');
      await expectInView(logOf(page, 'rad1').locator('.now'));
      expect(await logOf(page, 'rad2').locator('li:has(+ .now)').innerText()).to.contain(
        'STONITH of rad1 failed',
      );
      const mark = await boxOf(chartOf(page).locator('.marked'));
      expect(mark.x).to.be.closeTo((await boxOf(plot)).x + width * 0.3, 3);
      await expectToFit(page);

      await press(plot, screen, { position: { x: width * 0.98, y: 20 } });
      expect(await stateOf(page, 'rad1'))
        .to.match(/active has 192\.0\.2\.100.*mounted/)
        .and.not.contain('halt');
      await press(page.getByRole('button', { name: 'Close' }), screen);
      expect(await panelOf(page).isVisible()).to.equal(false);
    });

    it('shows a phase or a row of the story, and steps through the events', async () => {
      const page = await openPage(file, screen);
      const phase = page.getByRole('button', { name: 'detect failure' }).first();
      await press(phase, screen);
      expect(await titleOf(page)).to.equal('At the end of “detect failure”, 0:06.403 to 0:16.494');
      expect(await stateOf(page, 'rad1')).to.contain('declared dead');
      const highlighted = await logOf(page, 'rad2').locator('.within').allInnerTexts();
      expect(highlighted.join('\n')).to.contain('node rad1: is dead').and.not.contain('Host rad1 not reset');
      await expectInView(phase);

      await press(page.getByRole('button', { name: 'Previous event' }), screen);
      expect(await stateOf(page, 'rad1')).not.to.contain('declared dead');
      await press(page.getByRole('button', { name: 'Next event' }), screen);
      expect(await titleOf(page)).to.equal('At 0:16.494');

      await press(page.locator('.part', { hasText: 'fencing fails' }).first(), screen);
      expect(await titleOf(page)).to.contain('“fencing fails”, 0:16.494 to 1:43.517');
      await press(
        page.getByRole('row', { name: 'DRBD on rad1 becomes primary' }).getByRole('button'),
        screen,
      );
      expect(await stateOf(page, 'rad1')).to.contain('data: Primary');
    });

    it('has contents, a filter, and commands that can be copied', async () => {
      const page = await openPage(file, screen);
      const copied = async (within: Locator): Promise<unknown> => {
        await press(within.getByRole('button', { name: 'Copy' }), screen);
        await within.getByRole('button', { name: 'Copied' }).waitFor();
        return page.evaluate('navigator.clipboard.readText()');
      };
      const contents = page.getByRole('navigation', { name: 'Contents' });
      await press(contents.getByRole('link', { name: 'Commands' }), screen);
      await expectInView(page.getByRole('heading', { name: 'Commands' }));
      expect(await copied(page.locator('dd', { hasText: 'lab explain' }))).to.equal(
        `lab explain ${record.id}`,
      );

      await press(contents.getByRole('link', { name: 'Events' }), screen);
      await page.getByRole('searchbox').fill('node rad1: is dead');
      await press(page.locator('#events tbody tr:visible button').first(), screen);
      expect(await copied(panelOf(page))).to.equal(`lab replay ${record.id} --until 0:16.494`);

      await press(contents.getByRole('link', { name: 'Top' }), screen);
      await expectInView(page.getByRole('heading', { level: 1 }));
    });

    it('is readable without JavaScript, with no label cut or covered', async () => {
      const page = await openPage(file, { ...screen, javaScriptEnabled: false });
      await expectToFit(page);
      expect(await page.locator('button:visible').count()).to.equal(0);
      expect(await page.locator('#events').innerText()).to.contain('STONITH of rad1 failed');
      const caption = await boxOf(page.locator('.caption').first());
      expect(caption.y + caption.height).to.be.at.most((await boxOf(page.locator('.plot').first())).y + 0.5);
      expect(await page.evaluate(cutLabels)).to.deep.equal([]);
    });
  });

/** Finds the labels that begin inside their bars, but end outside. */
const cutLabels = `[...document.querySelectorAll('.span i, .part i')].filter((label) => {
  const own = label.getBoundingClientRect();
  const bar = label.parentElement.getBoundingClientRect();
  return own.top < bar.bottom - 2 && own.right > bar.right + 0.5;
}).map((label) => label.textContent)`;

describe('the page of a failed run', () => {
  it('works with the keyboard alone', async () => {
    const page = await openPage(file, desktop);
    await page.getByRole('link', { name: 'How long each write took' }).press('Enter');
    for (const key of ['Tab', 'Shift+ArrowRight', 'Shift+ArrowRight', 'ArrowLeft'])
      await page.keyboard.press(key);
    expect(await titleOf(page)).to.equal(`At ${(await chartOf(page).getAttribute('aria-valuetext')) ?? ''}`);
    expect(await titleOf(page)).to.match(/^At 0:2\d/);
    expect(await stateOf(page, 'rad1')).to.contain('down');

    const before = await titleOf(page);
    for (const key of ['Enter', 'Tab', 'Enter']) await page.keyboard.press(key);
    expect((await titleOf(page)).localeCompare(before)).to.be.below(0);
    await page.keyboard.press('Escape');
    expect(await panelOf(page).isVisible()).to.equal(false);
    expect(await page.locator(':focus').getAttribute('role')).to.equal('slider');
  });

  it('shows markup from a guest as text', async () => {
    const text = `</script><img src=x onerror="throw new Error('ran')">`;
    const logs = [
      { atMs: 16_400, uncertaintyMs: 0, source: 'kernel', kind: 'log', node: text, text } as const,
    ];
    const faults = record.faults.map((fault) => ({ ...fault, name: text }));
    const page = await openPage(savedPage(renderHtml({ ...record, logs, faults })), desktop);
    await page.getByRole('button', { name: 'detect failure' }).first().click();
    expect(await panelOf(page).locator('.within', { hasText: text }).count()).to.equal(1);
    expect(await stateOf(page, 'rad1')).to.contain(text);
    expect(await page.locator('img').count()).to.equal(0);
  });

  it('selects a command if the browser refuses the clipboard', async () => {
    const page = await openPage(file, desktop);
    await page.evaluate('delete Navigator.prototype.clipboard');
    const command = page.locator('dd', { hasText: 'lab explain' });
    await command.getByRole('button').click();
    await command.getByRole('button', { name: 'Selected' }).waitFor();
    expect(await page.evaluate('getSelection().toString()')).to.equal(`lab explain ${record.id}`);
  });
});
