import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { homeOf, homePage } from '../../store/home-link.ts';
import { messageOf } from '../../util/errors.ts';
import { replaceOwnFile } from '../../util/files/files.ts';
import { homeFooter, renderHomeHtml } from '../../../reports/home/document.ts';
import { printNote } from '../output.ts';
import type { CliContext } from '../program.ts';
import { readHomeEntries } from './home-entries.ts';

/**
 * Writes the front page of a results folder, if that folder exists. If it fails, prints a note.
 * @returns the path of the page, if it was written
 */
export async function updateHomePage(context: CliContext, out: string): Promise<string | undefined> {
  const home = homeOf(resolve(context.cwd, out));
  if (!existsSync(home)) return undefined;
  const page = join(home, homePage);
  try {
    const text = renderHomeHtml(await readHomeEntries(home));
    await replaceOwnFile(page, text, (old) => old.includes(homeFooter), { flush: false });
    return page;
  } catch (error) {
    printNote(context, `note: ${homePage} could not be written: ${messageOf(error)}`);
    return undefined;
  }
}
