import { msPerUnit } from '../../event-details.ts';
import { sum } from '../../figures.ts';
import { differsBetweenFiles } from '../../implied-settings.ts';
import type { RunRecord } from '../../record.ts';
import type { Statement } from '../../twin-facts.ts';
import { lastEventMs, lastTriggerMs } from './find-events.ts';
import type { Run } from './story-line.ts';

type RunSettings = Pick<RunRecord, 'settings' | 'twin'> & {
  events?: readonly { command?: string | undefined }[];
};

const detectionTimers = { pacemaker: 'token', heartbeat: 'deadtime', keepalived: 'advert_int' };
type Manager = keyof typeof detectionTimers;

/** Infers the cluster manager from which of `detectionTimers` is set; undefined for a user's stack with another manager. */
export const managerOf = ({ settings }: RunSettings): Manager | undefined =>
  (Object.keys(detectionTimers) as Manager[]).find((each) => detectionTimers[each] in settings);

/** Returns how long the timers of a cluster can take to detect a dead server, plus a margin; undefined if that is not known. */
export function detectionMs(settings: RunSettings['settings']): number | undefined {
  // The factors convert each timer to milliseconds. keepalived's is 4000, because it waits for up to four times `advert_int` seconds.
  const factors = { deadtime: 1000, advert_int: 4000, token: 3, consensus: 1, 'qdevice.sync_timeout': 1 };
  const ms = sum(Object.entries(factors).map(([name, factor]) => factor * Number(settings[name] ?? 0)));
  const filesDisagree = Object.keys(factors).some((name) => differsBetweenFiles(settings, name));
  return ms > 0 && !filesDisagree ? ms + 2000 : undefined;
}

/**
 * Formats a setting, e.g. `token=3000 (corosync.conf:7)`. Uses the first of `names` in the user's files, or else in the run's settings.
 * @param defaultValue shown if the setting is absent, but only for a twin: other stacks may set values that they do not list
 */
export function settingOf(
  { settings, twin, events = [] }: RunSettings,
  names: readonly string[],
  defaultValue?: string,
): string | undefined {
  const name = names.find((each) => twin?.lines[each]) ?? names.find((each) => each in settings);
  if (name === undefined) return twin && defaultValue && `${names.at(-1) ?? ''}=${defaultValue} (default)`;
  const option = name.replace(/.*\./, '');
  if (differsBetweenFiles(settings, name) || !(name in settings))
    return joinNotes(`${name} differs in your files`, citeLines({ settings, twin }, option));
  const [value, line] = [settings[name], twin?.lines[name]];
  const isSet = twin?.set?.some((each) => each.startsWith(`${name}=`)) === true;
  // Older records do not list the `--set` options, so a value that is not in the files may not be the default.
  const fallbackOrigin = twin?.findings === undefined ? 'not in your files' : 'default';
  const place =
    twin && ` (${isSet ? '--set' : line === undefined ? fallbackOrigin : `${line.file}:${line.line}`})`;
  const mayHaveChanged = events.some(({ command = '' }) => command.split(/[^\w-]+/).includes(option));
  return `${name}=${typeof value === 'boolean' ? (value ? 'on' : 'off') : String(value)}${place ?? ''}${mayHaveChanged ? ' at the start' : ''}`;
}

export const joinNotes = (...notes: (string | undefined)[]): string | undefined =>
  notes.filter(Boolean).join(', ') || undefined;

export const possibly = (note: string | undefined): string | undefined => note && `possibly ${note}`;

/** Formats each of the named settings that the run has. */
export const settingsOf = (run: RunSettings, names: readonly string[]): string | undefined =>
  joinNotes(...names.map((name) => settingOf(run, [name])));

/** Returns the names of the settings that match a pattern with one `*`. */
export function settingNames({ settings }: RunSettings, pattern: string): string[] {
  const [start = '', end = ''] = pattern.split('*');
  return Object.keys(settings).filter((name) => name.startsWith(start) && name.endsWith(end));
}

/** Cites up to three lines of the user's files that contain `word`. Lines from the files of `server` are preferred. */
export function citeLines(
  { twin }: RunSettings,
  word: Pick<RegExp, 'test'> | string,
  server = '',
): string | undefined {
  const all = (twin?.statements ?? []).filter(({ text }) =>
    typeof word === 'string' ? text.split(/[\s="]+/).includes(word) : word.test(text),
  );
  const own = all.filter(({ file }) => withShortFolder(file).startsWith(`${server}/`));
  const distinct = all.filter((each) => all.find(({ text }) => text === each.text) === each);
  const cited = (own.length > 0 ? own : distinct).slice(0, 3);
  return joinNotes(
    ...cited.map(({ text, file, line }) => `${text.replace(/ ?[{;]$/, '')} (${file}:${line})`),
  );
}

/** Shortens the name of a server's folder to that of its machine: `NFS1.example.org/ha.cf` becomes `nfs1/ha.cf`. */
const withShortFolder = (file: string): string =>
  file.replace(/^([^./]+)[^/]*(?=\/)/, (_, name: string) => name.toLowerCase());

/** Returns the line of the user's files that defines a resource. */
export const definitionOf = ({ twin }: RunSettings, resource: string): Statement | undefined =>
  twin?.statements?.find(({ text, file }) =>
    file.endsWith('haresources')
      ? text.split(/ |::/).includes(resource)
      : /(?:^primitive |resource create |^<primitive.*? id=")([^\s"]+)/.exec(text)?.[1] === resource,
  );

export const isOff = ({ settings }: RunSettings, name: string): boolean =>
  /^(?:false|no|off|0)$/i.test(String(settings[name]));

export const isFenceDevice = (run: RunSettings, id: string): boolean =>
  [` ${id} stonith:`, ` ${id} fence_`].some((words) =>
    run.twin?.statements?.some(({ text }) => text.includes(words)),
  );

/** Converts the value of a timer to milliseconds; NaN if the value is not a duration. */
export function msOf(name: string, value: unknown): number {
  const [, amount, unit = ''] =
    /^([\d.]+) ?(?:(ms|s|m|h)(?:ec(?:onds?)?|in(?:utes?)?|r|ours?)?)?$/.exec(String(value)) ?? [];
  // DRBD counts these timeouts in tenths of a second.
  const defaultUnitMs = /(?:^drbd\.|disk-|ping-)timeout$/.test(name) ? 100 : 1000;
  return Number(amount) * (msPerUnit[unit] ?? defaultUnitMs);
}

/** Matches the names of timers that can expire without a log message. */
const silentTimer = /time|delay|dampen|initdead|recheck|limit$|sleep/i;
/** Matches the timers to exclude: client timers, and timers whose expiry the cluster logs. */
const excludedTimer =
  /^(?:client\.|op_defaults|deadtime|warntime|timeout$)|fenc|stonith|pcmk_|_timeout$|\.(?:monitor|start|stop|promote|demote)[^.]*\.timeout$/;

/** Cites timers whose value is about the length of a wait. This is a hint at the cause, not proof. */
export function matchingTimers(run: Run, fromMs: number, toMs: number, server?: string): string | undefined {
  // Cite nothing if the wait ended just after a fault, a repair or a command: a matching timer would be a coincidence.
  if (
    Math.max(lastTriggerMs(run, toMs + 1), lastEventMs(run, toMs + 1, { kind: 'fault-lifted' })) >
    toMs - 2500
  )
    return undefined;
  const waitMs = toMs - fromMs;
  const hasRestarted = lastEventMs(run, toMs, { shows: 'manager-begun' }, { kind: 'manager-started' }) > 0;
  const fits = ([name = '', value]: readonly [string | undefined, unknown]): boolean => {
    const ms = msOf(name, value);
    return (
      ms >= 10_000 &&
      waitMs > ms - 1000 &&
      // Allow more slack for systemd's timers (`...Sec`), because Pacemaker polls the state of a unit only every 2 s.
      waitMs < ms + Math.max(name.endsWith('Sec') ? 2500 : 1500, 0.04 * ms) &&
      silentTimer.test(name) &&
      !excludedTimer.test(name) &&
      (hasRestarted || !/initdead|wfc|dc-deadtime/.test(name))
    );
  };
  const timersInFiles = (run.twin?.statements ?? []).flatMap(({ text, file, line }) =>
    [...text.matchAll(/([\w-]+)[ =:]+"?(\d+[a-z]*)/g)]
      .filter(([, name, value]) => fits([name, value]))
      .map(([words]) => ({ file, cited: `${words} (${file}:${line})` })),
  );
  const names = Object.entries(run.settings)
    .filter(fits)
    .map(([name]) => name);
  const timers =
    settingsOf(run, names) ??
    (timersInFiles.find(({ file }) => file.startsWith(`${server ?? ''}/`)) ?? timersInFiles[0])?.cited;
  return timers && `about as long as ${timers}`;
}

/**
 * Rewrites each `(file:line)` in a note to point to the same statement in the files of `server`, if they have it. A twin is built
 * from one server's files, so the note may cite the wrong server.
 */
export function inFilesOf({ twin }: RunSettings, server: string, note: string): string {
  const statements = twin?.statements ?? [];
  return note.replace(/\([^/()]+(\/[^:()]+):(\d+)\)/g, (place, path: string) => {
    const { text } = statements.find(({ file, line }) => place === `(${file}:${line})`) ?? {};
    const own = statements.find((each) => withShortFolder(each.file) === server + path && each.text === text);
    return own === undefined ? place : `(${own.file}:${own.line})`;
  });
}
