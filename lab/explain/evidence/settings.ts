import { disagreementsIn } from '../../results/as-written.ts';
import type { RunRecord } from '../../results/record.ts';
import { durationMs } from '../../util/time/duration.ts';

type WithSettings = Pick<RunRecord, 'settings' | 'twin'> & {
  events?: readonly { command?: string | undefined }[];
};

/**
 * Cites a setting, e.g. `token=3000 (corosync.conf:7)`. Uses the first of `names` in the user's files, or
 * else in the run's settings.
 * @param defaultValue shown if the setting is absent, but only for a twin: other stacks may set values that
 *   they do not list
 */
export function settingOf(
  run: WithSettings,
  names: readonly string[],
  defaultValue?: string,
): string | undefined {
  const { settings, twin } = run;
  const name = nameAmong(run, names);
  if (name === undefined) return twin && defaultValue && `${names.at(-1) ?? ''}=${defaultValue} (default)`;
  const option = name.replace(/.*\./, '');
  if (disagreementsIn(settings).includes(name) || !(name in settings))
    return joinNotes(`${name} differs in your files`, citeLines(run, option));
  const value = settings[name];
  const shown = typeof value === 'boolean' ? (value ? 'on' : 'off') : String(value);
  const mayHaveChanged = run.events?.some(({ command = '' }) => command.split(/[^\w-]+/).includes(option));
  return `${name}=${shown}${originOf(run, name)}${mayHaveChanged === true ? ' at the start' : ''}`;
}

/** Returns the first of these settings that the user's files have, or else the first that the run has. */
export function nameAmong({ settings, twin }: WithSettings, names: readonly string[]): string | undefined {
  return names.find((each) => twin?.lines[each]) ?? names.find((each) => each in settings);
}

function originOf({ twin }: WithSettings, name: string): string {
  if (twin === undefined) return '';
  if (twin.set?.some((each) => each.startsWith(`${name}=`)) === true) return ' (--set)';
  const line = twin.lines[name];
  if (line !== undefined) return ` (${line.file}:${line.line})`;
  // Without an audit, the record does not list the `--set` options. A value that is not in the files may then not
  // be the default.
  return twin.findings === undefined ? ' (not in your files)' : ' (default)';
}

export const joinNotes = (...notes: (string | undefined)[]): string | undefined =>
  notes.filter(Boolean).join(', ') || undefined;

/** Cites each of the named settings that the run has. */
export const settingsOf = (run: WithSettings, names: readonly string[]): string | undefined =>
  joinNotes(...names.map((name) => settingOf(run, [name])));

/** Returns the names of the settings that match a pattern with one `*`. */
export function settingNames({ settings }: WithSettings, pattern: string): string[] {
  const [start = '', end = ''] = pattern.split('*');
  return Object.keys(settings).filter((name) => name.startsWith(start) && name.endsWith(end));
}

/** Returns the argument of `--set` for a new value; undefined if the cluster has no such setting. */
export function assignment(
  { settings }: WithSettings,
  name: string | undefined,
  value: string,
): string[] | undefined {
  return name !== undefined && name in settings ? [`${name}=${value}`] : undefined;
}

const maxCitedLines = 3;

/**
 * Cites the lines of the user's files that contain a word. Lines from the files of `server` are preferred.
 */
export function citeLines({ twin }: WithSettings, word: string, server = ''): string | undefined {
  const all = (twin?.statements ?? []).filter(({ text }) => text.split(/[\s="]+/).includes(word));
  const own = all.filter(({ file }) => withShortFolder(file).startsWith(`${server}/`));
  const distinct = all.filter((each) => all.find(({ text }) => text === each.text) === each);
  const cited = (own.length > 0 ? own : distinct).slice(0, maxCitedLines);
  return joinNotes(
    ...cited.map(({ text, file, line }) => `${text.replace(/ ?[{;]$/, '')} (${file}:${line})`),
  );
}

/** Cites the line that defines a resource. */
export function placeOf({ twin }: WithSettings, resource: string): string | undefined {
  const place = Object.hasOwn(twin?.definitions ?? {}, resource) ? twin?.definitions[resource] : undefined;
  return place && `${resource} (${place.file}:${place.line})`;
}

/**
 * Shortens the name of a server's folder to that of its machine: `NFS1.example.org/ha.cf` becomes
 * `nfs1/ha.cf`.
 */
function withShortFolder(file: string): string {
  return file.replace(/^([^./]+)[^/]*(?=\/)/, (_, name: string) => name.toLowerCase());
}

/**
 * Rewrites each `(file:line)` in a note to point to the same statement in the files of `server`, if they have
 * it. A twin is built from one server's files, so the note may cite the wrong server.
 */
export function inFilesOf({ twin }: WithSettings, server: string, note: string): string {
  const statements = twin?.statements ?? [];
  return note.replace(/\([^/()]+(\/[^:()]+):(\d+)\)/g, (place, path: string) => {
    const { text } = statements.find(({ file, line }) => place === `(${file}:${line})`) ?? {};
    const own = statements.find((each) => withShortFolder(each.file) === server + path && each.text === text);
    return own === undefined ? place : `(${own.file}:${own.line})`;
  });
}

export const isOff = ({ settings }: WithSettings, name: string): boolean =>
  /^(?:false|no|off|0)$/i.test(String(settings[name]));

/** Converts a duration of Pacemaker or keepalived to milliseconds; NaN if the value is not a duration. */
export function msOf(value: unknown): number {
  const text = String(value);
  const isDuration = /^[\d.]+ ?(?:(?:ms|s|m|h)(?:ec(?:onds?)?|in(?:utes?)?|r|ours?)?)?$/.test(text);
  return isDuration ? durationMs(text) : NaN;
}
