import { posix } from 'node:path';

/** Targets of links that are files here: no address, no anchor of the same page. */
export function linkedFiles(markdown: string): string[] {
  return [...markdown.matchAll(/\]\(([^)#\s]+)(?:#[^)]*)?\)/g)]
    .map(([, target = '']) => target)
    .filter((target) => !/^[a-z]+:/.test(target));
}

/** Returns the links of a page that lead to none of these files, and to no folder with one of them. */
export function linksOutside(files: string[], page: string, markdown: string): string[] {
  return linkedFiles(markdown).filter((link) => {
    const target = posix.join(posix.dirname(page), link, '/');
    return !files.some((file) => `${file}/`.startsWith(target));
  });
}
