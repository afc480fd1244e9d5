// Reads what the files beside a cluster's own say about its services. Which service uses a file depends on the
// resources, so the audit decides that.
import { basename, dirname, join } from 'node:path/posix';
import { isNeverConfiguration, kindByPath, pathToMatch } from '../file-names.ts';
import type { ServiceFormat } from '../formats/service-format.ts';
import { mentionsIn, serviceFormats } from '../formats/service-formats.ts';
import type { ServiceFile, Setup } from '../model/service-file.ts';
import { softwareOfFile } from '../other-software.ts';
import { partsOf } from '../shell/written-files.ts';
import { firstLineOf, linesOf, statementsOf, type Line, type Option } from '../source.ts';
import { isLog, isNotesFile, kindOf } from './file-kinds.ts';
import { looksLikeScript } from './script-gaps.ts';
import { isProcessList } from './sightings.ts';

type Located = Pick<ServiceFile, 'file' | 'root' | 'path' | 'isLoose'> & { text: string };

const launcherPath =
  /\.service(?:\.d\/[^/]+)?$|\/(?:default|sysconfig)\/[^/]+$|\/sysconfig\/pgsql\/|\/pg_ctl\.conf$/;
/** Matches what packages install, and nobody edits. */
const packagePath = /^\/usr\/(?:lib|share)\/(?!ocf\/)|\/lib\/systemd\//;
/** The audit has the parameters of resources from the tools of Pacemaker. */
const resourceCommand = /\b(?:pcs|crm|primitive|params)\s|<nvpair /;
/** Some patterns would take too long on a line of generated data. */
const maxLineLength = 2000;
const maxIncludes = 1000;

/** @param isReport of the many files in a report, only those in /etc and those of known software count */
export function serviceFilesIn(
  texts: ReadonlyMap<string, string | undefined>,
  isReport: boolean,
): ServiceFile[] {
  const all = [...texts]
    .flatMap(([file, text]) => (text === undefined || !mayConfigure(file, text) ? [] : partsIn(file, text)))
    .filter(({ path }) => !packagePath.test(path))
    .filter(({ path }) => !isReport || path.startsWith('/etc/') || softwareOfFile(path, '') !== undefined);
  const byRoot = Map.groupBy(all, ({ root }) => root);
  const filesBelow = (root: string): Located[] =>
    [...byRoot].flatMap(([other, files]) => (`${other}/`.startsWith(root && `${root}/`) ? files : []));
  return all.map((located) => {
    const { text, ...place } = located;
    const role = roleOf(located);
    const path = pathToMatch(place.path.slice(1));
    const format = role === 'settings' ? serviceFormats.find(({ owns }) => owns(path, text)) : undefined;
    const statements = statementsOf(located, withoutComment).filter(
      (each) => !resourceCommand.test(each.text),
    );
    return {
      ...place,
      at: (statements[0] ?? { at: firstLineOf(place.file) }).at,
      role,
      software: role === 'settings' ? (format?.software ?? softwareOfFile(path, text)?.name) : undefined,
      paths: statements.flatMap(pathsIn),
      mentions: statements.flatMap(mentionsIn),
      setup: format && setupOf(format, located, filesBelow(place.root)),
    };
  });
}

function mayConfigure(file: string, text: string): boolean {
  if (isNeverConfiguration(file) || isLog(file) || isProcessList(file) || text.includes('\0')) return false;
  const kind = kindOf(file, text);
  const isScript = kind === 'pcs' || kind === 'verbatim' || looksLikeScript(file, text);
  // A statement of SQL looks like a sentence.
  return (kind === undefined || isScript) && (file.endsWith('.sql') || !isNotesFile(file, text));
}

/** Returns a file, and for a script also the files that it writes. */
function partsIn(file: string, text: string): Located[] {
  const parts = looksLikeScript(file, text) ? partsOf(text) : [{ text }];
  return parts.flatMap(({ path, text: own }) => {
    if (path === undefined) return { ...placeOf(file), text: own };
    if (kindByPath(path) !== undefined) return [];
    const isLoose = !path.startsWith('/');
    return {
      file,
      root: placeOf(file).root,
      path: isLoose ? `/${basename(path)}` : path,
      isLoose,
      text: own,
    };
  });
}

function placeOf(file: string): Omit<Located, 'text'> {
  const onServer = /\/(?:etc|var|usr|srv|opt)\/.*/.exec(`/${file}`)?.[0];
  const path = onServer ?? `/${basename(file)}`;
  return { file, root: `/${file}`.slice(1, -path.length), path, isLoose: onServer === undefined };
}

function roleOf({ file, path, text }: Located): ServiceFile['role'] {
  if (launcherPath.test(path) || (file.endsWith(path) && launcherPath.test(file))) return 'launcher';
  const isProgram =
    text.startsWith('#!') ||
    /\.(?:sh|py|pl|rb)$|(?:Docker|Vagrant|Make)file$|\/(?:cron[^/]*|init\.d)\//.test(path);
  return isProgram || kindOf(path, text) === 'pcs' ? 'script' : 'settings';
}

const withoutComment = (line: string): string =>
  /^\s*(?:;|\/\/|-- )/.test(line) ? '' : line.slice(0, maxLineLength).replace(/(?:^|\s)#.*/, '');

/** Returns the absolute paths in a line, but not the path of a URL. */
export function pathsIn({ text, at }: Line): Line[] {
  const paths = text.match(/(?<![\w./$}~)<*-])(?:\/[\w.@+-]+)+|(?<=(?:^|\s)-\w)(?:\/[\w.@+-]+)+/g) ?? [];
  return paths.map((path) => ({ text: path, at }));
}

/** @param others the files of the same server */
function setupOf(format: ServiceFormat, first: Located, others: readonly Located[]): Setup {
  const setup: Setup = { service: format.service, options: [], files: [], missing: [] };
  const read = (located: Located, includers: readonly Located[]): void => {
    setup.files.push(located.file);
    for (const option of format.parse(linesOf(located))) {
      if (!option.name.startsWith('include')) {
        setup.options.push(option);
        continue;
      }
      const included = includedBy(option, located, first.root, others).filter(
        ({ path }) => option.name !== 'include_dir' || format.includedFile.test(path),
      );
      const isEndless = included.some((each) => includers.includes(each)) || setup.files.length > maxIncludes;
      // An included folder may be empty.
      if (isEndless || (included.length === 0 && option.name === 'include'))
        setup.missing.push({ text: option.value, at: option.at });
      else for (const each of included) read(each, [...includers, each]);
    }
  };
  read(first, [first]);
  const [last, second] = others.filter(({ path }) => basename(path) === format.lastFile);
  const [main, otherMain] = others.filter(({ path }) => format.mainFile.test(path));
  if (last !== undefined && main === first && (second ?? otherMain) === undefined) read(last, [first, last]);
  return setup;
}

/** Returns the files that an include means. The path of a loose file must be the end of the included one. */
function includedBy(
  { name, value }: Option,
  includer: Located,
  root: string,
  files: readonly Located[],
): Located[] {
  const pathOf = (each: Located): string => join('/', each.root.slice(root.length), each.path);
  const target = join(value.startsWith('/') ? '/' : dirname(pathOf(includer)), value, '.');
  const isMeant = (each: Located): boolean => {
    const path = name === 'include_dir' ? dirname(pathOf(each)) : pathOf(each);
    return path === target || (each.isLoose && each !== includer && target.endsWith(path));
  };
  return files.filter(isMeant).toSorted((a, b) => (a.path < b.path ? -1 : 1));
}
