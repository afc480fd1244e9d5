// One Chromium for the whole suite. Mocha loads this file first, for its hooks.
import { randomUUID } from 'node:crypto';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect } from 'chai';
import { chromium, type Browser, type BrowserContextOptions, type Locator, type Page } from 'playwright-core';
import { findProgram } from '../../lab/machines/host/programs.ts';

export const desktop: BrowserContextOptions = { viewport: { width: 1280, height: 800 } };
export const phone: BrowserContextOptions = {
  viewport: { width: 375, height: 720 },
  isMobile: true,
  hasTouch: true,
};
export const screens = Object.entries({ desktop, phone });

let browser: Promise<Browser> | undefined;
/** A tab for each kind of screen. Tests share them, because a new one takes longer than most tests. */
const tabs = new Map<string, Promise<Page>>();
/** What went wrong in the pages of the current test, e.g. an exception, or a breach of the security policy. */
const problems: string[] = [];

function launch(): Promise<Browser> {
  const executablePath = findProgram('chromium', process.env['PATH'] ?? '');
  if (executablePath === undefined)
    throw new Error('chromium is not in the PATH; on Debian: apt install chromium');
  return chromium.launch({ executablePath, args: ['--disable-gpu'] });
}

/** Writes a page into a temporary folder, and returns its path. */
export function savedPage(html: string): string {
  const file = join(mkdtempSync(join(tmpdir(), 'page-')), 'page.html');
  writeFileSync(file, html);
  return file;
}

async function newTab(screen: BrowserContextOptions): Promise<Page> {
  browser ??= launch();
  const page = await (
    await browser
  ).newPage({ ...screen, permissions: ['clipboard-read', 'clipboard-write'] });
  page.on('pageerror', ({ message }) => problems.push(message));
  page.on('console', (message) => {
    if (message.type() === 'error') problems.push(message.text());
  });
  return page;
}

/** Opens a file, in place of the last one on that screen. An error in the page fails the test. */
export async function openPage(file: string, screen: BrowserContextOptions): Promise<Page> {
  const page = await tabs.getOrInsertComputed(JSON.stringify(screen), () => newTab(screen));
  // With the same address as before, the browser would restore the scroll position.
  await page.goto(`${pathToFileURL(file).href}?${randomUUID()}`);
  return page;
}

/** Taps on a touch screen, and clicks on any other. */
export async function press(
  target: Locator,
  { hasTouch = false }: BrowserContextOptions,
  options: { position?: { x: number; y: number } } = {},
): Promise<void> {
  await (hasTouch ? target.tap(options) : target.click(options));
}

export async function boxOf(target: Locator): Promise<Record<'x' | 'y' | 'width' | 'height', number>> {
  const box = await target.boundingBox();
  if (box === null) throw new Error(`${target.toString()} is not visible`);
  return box;
}

/** Expects that the page does not scroll sideways. */
export async function expectToFit(page: Page): Promise<void> {
  expect(await page.evaluate('document.documentElement.scrollWidth')).to.equal(page.viewportSize()?.width);
}

/** Expects an element to be on the screen, with nothing in front of its middle. */
export async function expectInView(target: Locator): Promise<void> {
  const { x, y, width, height } = await boxOf(target);
  const inFront = await target
    .page()
    .evaluateHandle(`document.elementFromPoint(${x + width / 2}, ${y + height / 2})`);
  const isInFront = await target.evaluate(
    (element: { contains: (other: unknown) => boolean }, other) => element.contains(other),
    inFront,
  );
  expect(isInFront, `${target.toString()} is in view`).to.equal(true);
}

export const mochaHooks: Mocha.RootHookObject = {
  afterEach() {
    expect(problems.splice(0), 'errors in the page').to.deep.equal([]);
  },
  async afterAll() {
    await (await browser)?.close();
  },
};
