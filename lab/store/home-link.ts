import { existsSync } from 'node:fs';
import { basename, dirname, join, relative, sep } from 'node:path';

/** The front page of a results folder. */
export const homePage = 'index.html';

/** The name of the folder of a sweep, a hunt or a tuning: its kind, its time and its subject. */
export const campaignFolder = /^(sweep|hunt|tune)-(\d{8}T\d{6}Z)-(.*)$/;

/** Returns the results folder, for itself and for those of its campaigns. */
export function homeOf(folder: string): string {
  // A tuning keeps its trials one level further down, and a hunt its tries two.
  const places = [folder, dirname(folder), dirname(dirname(folder))];
  const campaign = places.find((each) => campaignFolder.test(basename(each)));
  return campaign === undefined ? folder : dirname(campaign);
}

/**
 * Adds a link to the front page. Only the place of a page knows the way, so its renderer does not do this.
 * @param folder has the page
 * @param results the results folder of the command, which writes its front page; by default the one that has
 *   `folder`. A page elsewhere gets the link only if its own results folder has a front page already
 */
export function withHomeLink(page: string, folder: string, results = dirname(folder)): string {
  const home = homeOf(folder === results ? folder : dirname(folder));
  if (home !== homeOf(results) && !existsSync(join(home, homePage))) return page;
  return withLinkTo(home, page, folder);
}

/** Adds a link to the front page of `home` to a page in `folder`. */
export function withLinkTo(home: string, page: string, folder: string): string {
  const path = [...relative(folder, home).split(sep).filter(Boolean), homePage].join('/');
  return page.replace(
    '<body>\n',
    `$&<nav class="home" aria-label="Results"><a href="${path}">All results</a></nav>\n`,
  );
}
