import { basename, dirname, relative, resolve } from 'node:path/posix';
import { bestFirst } from '../choose-sources.ts';
import { linesOf, nameOf, uncommented, unreadable, type Line, type Source } from '../source.ts';

export const drbdConf = '/etc/drbd.conf';

export interface DrbdFiles {
  /** All files as one text, in the order in which DRBD reads them. */
  lines: Line[];
  /** The files, keyed by their path on a server. */
  files: Map<string, Source>;
  /** The included files that are not among the sources. */
  missing: Line[];
}

/**
 * Follows the includes of drbd.conf. If drbd.conf was not given, all files count as included.
 * @throws UsageError for an include loop
 */
export function joinDrbdFiles(sources: readonly Source[]): DrbdFiles {
  const missing: Line[] = [];
  const files = new Map<string, Source>();
  const ranked = bestFirst(sources);
  const preferred = sources.filter((one) => one === ranked.find((each) => nameOf(each) === nameOf(one)));
  const root = preferred.find((each) => nameOf(each).toLowerCase() === 'drbd.conf');
  const pathOnServer = ({ file, path }: Source): string =>
    resolve('/etc', path ?? relative(dirname(`/${root?.file ?? ''}`), `/${file}`));
  const follow = (source: Source, path: string, chain: readonly Source[]): Line[] => {
    if ([...files.values()].includes(source)) return [];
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
          const exact = sources.filter((each) => endsWith(pathOnServer(each), pattern));
          const candidates = sources.filter((each) =>
            (exact.map(nameOf).includes(nameOf(each)) ? exact : preferred).includes(each),
          );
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
            const folder = dirname(exact.includes(next) ? pathOnServer(next) : pattern);
            return follow(next, resolve(folder, nameOf(next)), includeChain);
          });
        }),
    );
  };
  const rank = ({ text }: Source): number =>
    /^\s*global\b/m.test(text) ? 0 : /^\s*common\b/m.test(text) ? 1 : 2;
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
  const files = servers.flatMap(({ drbd }) => [...(drbd?.files ?? [])]);
  return files.find(([, source]) => source.file === file)?.[0] ?? basename(file);
}

/**
 * Returns the files that match an include pattern. Falls back to the file name alone: users often flatten the
 * folders.
 */
function matching(pattern: string, sources: readonly Source[], read: DrbdFiles['files']): Source[] {
  // A folder with a wildcard would match any folder, so its parent must match too.
  const tail = /[^/*?]*(?:\/[^/]*[*?][^/]*)*\/[^/]*$/.exec(pattern)?.[0] ?? pattern;
  const inFolder = sources.filter(({ file, path = file }) => endsWith(path, tail));
  if (inFolder.length > 0) return inFolder;
  const belongsElsewhere = (source: Source): boolean =>
    source.file.includes('etc/drbd.d/') ||
    (/[*?]/.test(pattern) && /\b(?:drbd|linstor)\.d\//.test(source.file)) ||
    [...read].some(([path, each]) => each === source && !endsWith(path, tail));
  return sources.filter((each) => endsWith(nameOf(each), basename(pattern)) && !belongsElsewhere(each));
}

function endsWith(path: string, glob: string): boolean {
  const pattern = glob.replace(/[^\w-]/g, (each) => ({ '*': '[^/]*', '?': '[^/]' })[each] ?? `\\${each}`);
  return new RegExp(`(?:^|/)${pattern}$`).test(path);
}
