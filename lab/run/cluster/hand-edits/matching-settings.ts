// Finds the settings with which a plan has a user's edits. It tries them, and so needs to know no format.
import type { Settings, Stack } from '../../../stack.ts';
import { resolveSettings, withAssignments } from '../../../stack/settings.ts';
import { unlessThrows } from '../../../util/errors.ts';
import { cibFile, cibLinesOf, stepsOf, textOf, type Configuration } from './configuration.ts';

/** Lines without comments and indentation, each after the name of its file and a tab. */
type Lines = ReadonlySet<string>;

export interface MatchingSettings {
  /** Arguments for --set, with those that the cluster has already. */
  assignments: string[];
  /** The lines that they also give the edited files. */
  otherLines: string[];
}

/** Each try generates a plan. */
const maxTries = 200;

/** Returns undefined if no settings are found that make all of the edits. */
export function matchingSettings(
  cluster: { stack: Stack; settings: Settings },
  { original, latest }: Record<'original' | 'latest', Configuration>,
  files: readonly string[],
): MatchingSettings | undefined {
  if (files.some((file) => original[file]?.mode !== latest[file]?.mode)) return undefined;
  const linesIn = (configuration: Configuration): Lines =>
    new Set(files.flatMap((file) => linesOf(file, textOf(configuration[file]))));
  const before = linesIn(original);
  const now = linesIn(latest);
  const added = now.difference(before);
  const removed = before.difference(now);
  const plannedWith = (assignments: readonly string[]): Lines | undefined =>
    unlessThrows(() => plannedLines(cluster.stack, withAssignments(cluster, assignments), files));
  const built = plannedWith([]);
  if (built === undefined) return undefined;
  const unmade = (planned: Lines): Lines => added.difference(planned).union(removed.intersection(planned));
  const unwanted = (planned: Lines): Lines => planned.difference(built).difference(now);
  const lost = (planned: Lines): Lines => built.intersection(now).difference(planned);

  let best = { assignments: [] as string[], planned: built };
  let triesLeft = maxTries;
  const improved = (): typeof best | undefined => {
    const wanted = unmade(best.planned).union(lost(best.planned));
    for (const candidate of candidatesFor(cluster, wanted)) {
      if (triesLeft-- <= 0) break;
      const assignments = [...best.assignments, candidate];
      const planned = plannedWith(assignments);
      if (planned === undefined) continue;
      const gain = unmade(best.planned).size - unmade(planned).size;
      if (gain > 0 || (gain === 0 && lost(planned).size < lost(best.planned).size))
        return { assignments, planned };
    }
    return undefined;
  };
  for (let next = improved(); next !== undefined; next = improved()) best = next;
  if (best.assignments.length === 0 || unmade(best.planned).size > 0 || !removed.isSubsetOf(built))
    return undefined;
  return {
    assignments: withEarlier(cluster, best.assignments),
    otherLines: [...new Set([...unwanted(best.planned)].map(withoutFile))],
  };
}

function linesOf(file: string, text: string): string[] {
  const lines =
    file === cibFile
      ? (cibLinesOf(text) ?? [])
      : text.split('\n').map((line) => line.replace(/(?:^|\s)#.*/, ''));
  const statements = lines.map((line) => line.trim().replaceAll(/\s+/g, ' ')).filter(Boolean);
  return statements.map((line) => `${file}\t${line}`);
}

const withoutFile = (line: string): string => line.slice(line.indexOf('\t') + 1);

function plannedLines(stack: Stack, settings: Settings, files: readonly string[]): Lines {
  const written = stepsOf(stack, settings).filter((step) => step.kind === 'file');
  const contentOf = (file: string): string | undefined =>
    written.findLast(({ nodes, path, content }) =>
      file === cibFile ? cibLinesOf(content) !== undefined : nodes.some((node) => node + path === file),
    )?.content;
  return new Set(files.flatMap((file) => linesOf(file, contentOf(file) ?? '')));
}

/** Gives each word of a line to the settings that the line seems to be about. */
function candidatesFor({ stack }: { stack: Stack }, lines: Lines): Set<string> {
  const lettersOf = (text: string): string => text.toLowerCase().replaceAll(/[^a-z]/g, '');
  const candidates = [...lines].map(withoutFile).flatMap((line) => {
    const scoreOf = (name: string): number =>
      name.split('.').filter((part) => lettersOf(line).includes(lettersOf(part))).length;
    const named = stack.settings
      .map(({ name }) => name)
      .filter((name) => scoreOf(name.split('.').at(-1) ?? '') > 0)
      .sort((a, b) => scoreOf(b) - scoreOf(a));
    const values = (line.match(/[^\s=;"]+/g) ?? []).toReversed().flatMap(spellingsOf);
    return named.flatMap((name) => values.map((value) => `${name}=${value}`));
  });
  return new Set(candidates);
}

/** A setting has no unit in its value, and most times are in seconds. */
function spellingsOf(word: string): string[] {
  const [, number, unit] = /^([\d.]+)([a-z]+)$/i.exec(word) ?? [];
  if (number === undefined) return [word];
  return [unit === 'ms' ? String(Number(number) / 1000) : number, word];
}

/** A command with --set starts from the defaults, not from the settings of the running cluster. */
function withEarlier(
  cluster: { stack: Stack; settings: Settings },
  assignments: readonly string[],
): string[] {
  const settings = withAssignments(cluster, assignments);
  const { recommended } = settings;
  const defaults = resolveSettings(cluster.stack, recommended === true ? { recommended } : {});
  const isGiven = (name: string): boolean =>
    name === 'recommended'
      ? recommended === true
      : settings[name] !== defaults[name] || assignments.some((each) => each.startsWith(`${name}=`));
  return Object.entries(settings).flatMap(([name, value]) =>
    name !== 'asWritten' && isGiven(name) ? `${name}=${String(value)}` : [],
  );
}
