import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { gunzipSync } from 'node:zlib';
import { execa } from 'execa';
import { parseRecord } from '../test/fixtures/kept-records.ts';
import { renderHtml } from '../reports/run/html.ts';
import type { BenchRow } from './row.ts';

const source = join(import.meta.dirname, '../test/fixtures/manual/hard-halt.json.gz');
const picture = join(import.meta.dirname, '../docs/pictures/report.png');

/** Draws the picture of the README from the record of a real run. It needs Chromium. */
export async function benchPictures(): Promise<BenchRow[]> {
  const folder = mkdtempSync(join(tmpdir(), 'lab-pictures-'));
  try {
    const page = join(folder, 'report.html');
    writeFileSync(page, renderHtml(parseRecord(gunzipSync(readFileSync(source)).toString(), source)));
    const offline = ['--disable-background-networking', '--disable-component-update', '--disable-sync'];
    const asRoot = process.getuid?.() === 0 ? ['--no-sandbox'] : [];
    const shot = ['--headless', '--hide-scrollbars', '--window-size=1100,765', `--screenshot=${picture}`];
    const profile = `--user-data-dir=${join(folder, 'profile')}`;
    await execa('chromium', [...offline, ...asRoot, ...shot, profile, pathToFileURL(page).href], {
      timeout: 120_000,
    });
  } finally {
    rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
  }
  return [{ what: 'docs/pictures/report.png', measured: 'drawn', goal: '', ratio: '' }];
}
