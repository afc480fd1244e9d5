import { basename, dirname, relative, resolve } from 'node:path/posix';
import { distinctBy } from '../../../util/distinct-by.ts';
import { memoised } from '../../../util/memoised.ts';
import { bestFirst } from '../../file-names.ts';
import { linesOf, nameOf, uncommented, unreadable, type Line, type Source } from '../../source.ts';
import type { DrbdFiles } from '../../model/drbd.ts';

export const drbdConf = '/etc/drbd.conf';

/**
 * Follows the includes of drbd.conf. If drbd.conf was not given, all files count as included.
 * @throws UsageError for an include loop
 */
export function joinDrbdFiles(sources: readonly Source[]): DrbdFiles {
  const missing: Line[] = [];
  const files = new Map<string, Source>();
  const best = new Set(distinctBy(bestFirst(sources), nameOf));
  const preferred = sources.filter((each) => best.has(each));
  const followed = new Set<Source>();
  const byName = Map.groupBy(sources, nameOf);
  const root = preferred.find((each) => nameOf(each).toLowerCase() === 'drbd.conf');
  const pathOnServer = memoised(({ file, path }: Source): string =>
    resolve('/etc', path ?? relative(dirname(`/${root?.file ?? ''}`), `/${file}`)),
  );
  const follow = (source: Source, path: string, chain: readonly Source[]): Line[] => {
    if (followed.has(source)) return [];
    followed.add(source);
    files.set(path, source);
    const includeChain = [...chain, source];
    return linesOf(source).flatMap(({ text, at }) =>
      // After the split, the parts with an odd index are the include patterns.
      uncommented(text)
        .split(/\binclude\s*"?([^";\s]+)"?\s*;/)
        .flatMap((part, n) => {
          if (n % 2 === 0) return [{ text: part, at }];
          const pattern = resolve(dirname(path), part);
          // Of several files with one name, take those whose whole path matches, or else the preferred one.
          const wanted = endingOf(pattern);
          const named = /[*?]/.test(basename(pattern)) ? sources : (byName.get(basename(pattern)) ?? []);
          const exact = new Set(named.filter((each) => wanted.test(pathOnServer(each))));
          const exactNames = new Set([...exact].map(nameOf));
          const candidates = named.filter((each) => (exactNames.has(nameOf(each)) ? exact : best).has(each));
          const included = matching(pattern, candidates, files);
          // The standard folders are included even if they are empty.
          const mayBeEmpty = /(?:drbd|linstor)\.d\/\*\.(?:res|conf)$/.test(part);
          if (included.length === 0 && !mayBeEmpty) missing.push({ text: part, at });
          return included.flatMap((next) => {
            if (includeChain.includes(next))
              throw unreadable(
                at,
                `include loop: ${[...includeChain, next].map(({ file }) => file).join(' -> ')}`,
                'remove one of these includes',
              );
            const folder = dirname(exact.has(next) ? pathOnServer(next) : pattern);
            return follow(next, resolve(folder, nameOf(next)), includeChain);
          });
        }),
    );
  };
  const rank = ({ text }: Source): number =>
    /^[ \t]*global\b/m.test(text) ? 0 : /^[ \t]*common\b/m.test(text) ? 1 : 2;
  const all = preferred.toSorted((a, b) => rank(a) - rank(b));
  const lines = root
    ? follow(root, drbdConf, [])
    : all.flatMap((each) => follow(each, `/etc/drbd.d/${nameOf(each)}`, []));
  return { lines, files, missing };
}

/**
 * Returns a name that all servers' copies of a file share: its path on the server for a DRBD file, or else
 * its base name.
 */
export function sharedName(servers: readonly { drbd: DrbdFiles | undefined }[], file: string): string {
  const paths = servers.map(({ drbd }) => drbd && pathByFile(drbd).get(file));
  return paths.find((path) => path !== undefined) ?? basename(file);
}

const pathByFile = memoised(
  ({ files }: DrbdFiles) => new Map([...files].toReversed().map(([path, { file }]) => [file, path])),
);

/**
 * Returns the files that match an include pattern. Falls back to the file name alone: users often flatten the
 * folders.
 */
function matching(pattern: string, sources: readonly Source[], read: DrbdFiles['files']): Source[] {
  // A folder with a wildcard would match any folder, so its parent must match too.
  const tail = /[^/*?]*(?:\/[^/]*[*?][^/]*)*\/[^/]*$/.exec(pattern)?.[0] ?? pattern;
  const inTail = endingOf(tail);
  const inFolder = sources.filter(({ file, path = file }) => inTail.test(path));
  if (inFolder.length > 0) return inFolder;
  const readElsewhere = new Set([...read].flatMap(([path, source]) => (inTail.test(path) ? [] : source)));
  const belongsElsewhere = (source: Source): boolean =>
    source.file.includes('etc/drbd.d/') ||
    (/[*?]/.test(pattern) && /\b(?:drbd|linstor)\.d\//.test(source.file)) ||
    readElsewhere.has(source);
  const wanted = endingOf(basename(pattern));
  return sources.filter((each) => wanted.test(nameOf(each)) && !belongsElsewhere(each));
}

/** Returns a pattern for the paths that end with this glob. */
function endingOf(glob: string): RegExp {
  const pattern = glob.replace(/[^\w-]/g, (each) => ({ '*': '[^/]*', '?': '[^/]' })[each] ?? `\\${each}`);
  return new RegExp(`(?:^|/)${pattern}$`);
}
