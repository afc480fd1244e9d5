import { basename, dirname, relative, sep } from 'node:path';

/** The front page of a results folder. */
export const homePage = 'index.html';

/** The name of the folder of a sweep, a hunt or a tuning: its kind, its time and its subject. */
export const campaignFolder = /^(sweep|hunt|tune)-(\d{8}T\d{6}Z)-(.*)$/;

/** Returns the results folder, for itself and for the folder of a campaign or of the nights in it. */
export function homeOf(folder: string): string {
  const name = basename(folder);
  return campaignFolder.test(name) || name === 'nights' ? dirname(folder) : folder;
}

/**
 * Adds a link to the front page. Only the place of a page knows the way, so its renderer does not do this.
 * @param folder has the page
 * @param home the results folder; by default the one that has `folder`
 */
export function withHomeLink(page: string, folder: string, home = homeOf(dirname(folder))): string {
  const path = [...relative(folder, home).split(sep).filter(Boolean), homePage].join('/');
  return page.replace(
    '<body>\n',
    `$&<nav class="home" aria-label="Results"><a href="${path}">All results</a></nav>\n`,
  );
}
