import { readFile, writeFile } from 'node:fs/promises';
import { join, relative } from 'node:path';
import { expect } from 'chai';
import { formatted } from '../formatted.ts';

const root = join(import.meta.dirname, '..', '..');

/**
 * Checks that a page in docs/ consists of these parts, and returns it. With LAB_UPDATE_GOLDEN=1, it writes
 * the page first.
 */
export async function expectGeneratedPage(
  name: string,
  title: string,
  test: string,
  parts: string[],
): Promise<string> {
  const page = join(root, 'docs', name);
  const note = `This page is generated from the program. To write it again, run \`LAB_UPDATE_GOLDEN=1 npx mocha ${relative(root, test).replaceAll('\\', '/')}\`.`;
  const text = await formatted(page, [`# ${title}`, note, ...parts].join('\n\n'));
  if (process.env['LAB_UPDATE_GOLDEN'] === '1') await writeFile(page, text);
  expect(await readFile(page, 'utf8')).to.equal(text);
  return text;
}
