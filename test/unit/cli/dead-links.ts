import { existsSync, globSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** Returns each link to a missing page in the pages below a folder, as `page: link`. */
export function deadLinksIn(folder: string): string[] {
  // The link `latest` leads to a folder that is searched anyway.
  return globSync('**/*.html', { cwd: folder, exclude: ['**/latest'] }).flatMap((page) => {
    const found = readFileSync(join(folder, page), 'utf8').matchAll(/<a [^>]*href="([^"#:]+\.html)["#]/g);
    return [...found]
      .map(([, link = '']) => decodeURIComponent(link))
      .filter((link) => !existsSync(join(folder, dirname(page), link)))
      .map((link) => `${page}: ${link}`);
  });
}
