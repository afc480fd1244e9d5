import { readPackagedFile } from '../../../lab/util/programs/guest-program.ts';

/** The files in script/. Each comes after those that it imports. */
const modules = ['dom', 'words', 'events', 'states', 'logs', 'inspector', 'charts', 'copy', 'folds', 'main'];

const typeComments = /^ *\/\*\*[^]*?\*\/\n/gm;
const importsAndExports = /^import [^;]*;\s*|^export /gm;

/**
 * Joins the modules into one script, because a page is a single file. They share one scope there, so their
 * top-level names must differ.
 */
export function pageScript(): string {
  const sources = modules.map((name) => readPackagedFile(new URL(`script/${name}.js`, import.meta.url)));
  const joined = sources.join('\n').replace(typeComments, '').replace(importsAndExports, '');
  return `'use strict';\n{\n${joined}}\n`;
}
