import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { dirname, join, relative, sep } from 'node:path';
import { fileURLToPath } from 'node:url';

/** Where the running code is: the project's folder, or dist/ in it. */
const codeRoot = fileURLToPath(new URL('../../..', import.meta.url));
const isCompiled = import.meta.url.endsWith('.js');
export const project = isCompiled ? sourcesOf(dirname(codeRoot)) : codeRoot;

/** Returns the file that is executed for a source file of lab, usually its compiled copy in dist/; undefined if there is none. */
export function runningFile(path: string): string | undefined {
  const relativePath = relative(project, path)
    .replaceAll(sep, '/')
    .replace(/^dist\//, '');
  if (!/^((lab|provisioners|reports|scenarios)\/|index\.)/.test(relativePath)) return undefined;
  const extension = isCompiled ? '.js' : '.ts';
  const file = join(codeRoot, currentPath(relativePath).replace(/\.[jt]s$/, '') + extension);
  return existsSync(file) ? file : undefined;
}

/** Translates the old path of a moved folder to the current one, using the exports of package.json. */
function currentPath(path: string): string {
  const manifest = readFileSync(join(codeRoot, 'package.json'), 'utf8');
  const { exports } = JSON.parse(manifest) as { exports: Record<string, unknown> };
  const [, folder = '', rest = ''] = /^(lab\/[^/]+)\/(.*)\.[jt]s$/.exec(path) ?? [];
  const moved = exports[`./${folder}/*.ts`];
  return typeof moved === 'string' ? moved.replace('./dist/', '').replace('*', rest) : path;
}

/** Returns true if a path is a source file or a compiled file of lab itself. */
export function isLabCode(path: string): boolean {
  return (isCompiled && path.startsWith(codeRoot)) || runningFile(path) !== undefined;
}

/** Returns the folder with lab's sources. If lab was compiled into a per-user folder, the link `sources` there points to the checkout. */
function sourcesOf(folder: string): string {
  const link = join(folder, 'sources');
  return existsSync(link) ? realpathSync(link) : folder;
}
