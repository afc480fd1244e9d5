import { z } from 'zod';
import type { Platform } from '../machines/platforms/platform.ts';
import type { AnyStack, Setting, Settings, Stack } from '../stack.ts';
import type { Workload } from '../probe.ts';

const command = z.string('must be a shell command').trim().min(1).max(10_000);
const wholeNumber = (min: number, max: number): z.ZodType<number> => {
  const rule = `must be a whole number from ${min} to ${max}`;
  return z.coerce.number(rule).int(rule).min(min, rule).max(max, rule);
};
/** Accepts a YAML list or a delimited string, and returns a comma-separated string. */
const listOf = (separator: RegExp, entry: z.ZodType<string, string>): z.ZodType<string> =>
  z
    .union([z.array(z.string()), z.string().transform((text) => text.trim().split(separator))])
    .pipe(z.array(entry).min(1))
    .transform((entries) => entries.join(','));

export const shortestPauseSeconds = 0.1;
const pauseRule = `must be a number of seconds from ${shortestPauseSeconds} to 600`;

export const applicationDefaults = { intervalMs: 500, timeoutSeconds: 120 };

const definitions: [name: string, description: string, schema: Setting['schema']][] = [
  ['client.command', 'Your own client: a command that lab repeats on each client.', command],
  [
    'client.files',
    'Files or folders for your client, relative to the working folder.',
    listOf(/\s*,\s*/, z.string().regex(/^[^,]+$/, 'paths must not contain commas')),
  ],
  [
    'client.packages',
    'Debian packages for your client.',
    listOf(/[\s,]+/, z.string().regex(/^[a-z0-9][a-z0-9+.-]*[a-z0-9+]$/, 'must be names of Debian packages')),
  ],
  ['client.verify', 'A command that checks the data after the scenario.', command],
  [
    'client.intervalMs',
    `Shortest time between the starts of two calls; by default ${applicationDefaults.intervalMs}.`,
    wholeNumber(10, 60_000),
  ],
  [
    'client.wait',
    `Seconds to wait for a successful call before and after the scenario, and for client.verify; by default ${applicationDefaults.timeoutSeconds}.`,
    wholeNumber(1, 3000),
  ],
  [
    'client.mayFail',
    'If on, failed calls do not fail the run.',
    z.union([z.boolean(), z.stringbool()], 'must be on or off'),
  ],
  [
    'load',
    'Load on each client: files writes small files, stream writes large ones.',
    z.enum(['files', 'stream'], 'must be files or stream'),
  ],
  [
    'load.rate',
    'KiB per second on each client; the default is lower on emulated machines.',
    wholeNumber(1, 1_000_000),
  ],
  [
    'pause.seconds',
    'How long the scenario short-pause stops the server; by default a third of the time until it is declared dead. If it is set, no run advises a shorter detection.',
    z.coerce.number(pauseRule).min(shortestPauseSeconds, pauseRule).max(600, pauseRule),
  ],
];

/**
 * Settings that every stack accepts. They choose what runs beside the built-in writers, which is the user's own
 * client and load, and the length of a pause.
 */
export const applicationSettings: readonly Setting[] = definitions.map(([name, description, schema]) => ({
  name,
  description,
  schema,
  defaults: { current: '' },
  isOptional: true,
}));

export function allSettingsOf({ settings }: Pick<Stack, 'settings'>): Setting[] {
  const own = new Set(settings.map(({ name }) => name));
  return [...settings, ...applicationSettings.filter(({ name }) => !own.has(name))];
}

/** Returns true for a setting that can change without building the cluster again. */
export function isPerRun(name: string): boolean {
  return name !== 'client.packages' && applicationSettings.some((each) => each.name === name);
}

/** Returns the settings that affect how the cluster is built, i.e. without the per-run settings. */
export function buildSettingsOf(settings: Settings): Settings {
  return Object.fromEntries(Object.entries(settings).filter(([name]) => !isPerRun(name)));
}

/**
 * Returns a message for each setting that would have no effect, because `load` or `client.command` is not
 * set.
 */
export function unusedSettingMessages(settings: Settings): string[] {
  return applicationSettings.flatMap(({ name }) => {
    if (name === 'pause.seconds') return [];
    const needed = name.startsWith('load') ? 'load' : 'client.command';
    return name in settings && isPerRun(name) && !(needed in settings) ? `${name} needs ${needed}` : [];
  });
}

/** Returns the guest system of a cluster, with the packages of the user's client. */
export function platformOf(stack: Stack, settings: Settings): Platform {
  const platform = stack.platform(settings);
  const { image, parent = platform } = platform;
  const requested = String(settings['client.packages'] ?? '').split(',');
  const added = requested.filter((name) => name !== '' && image?.packages.includes(name) !== true).sort();
  return image === undefined || added.length === 0
    ? platform
    : { ...platform, parent, image: { ...image, packages: [...image.packages, ...added] } };
}

/**
 * True for `nfs-append`, `smb-append` and `block-append`, whose clients append to a file on a mounted file
 * system.
 */
export const writesToMount = ({ kind }: Workload): boolean => kind.endsWith('-append');

/**
 * Returns why the requested background load cannot run on a cluster; undefined if it can, or if no load was
 * requested.
 */
export function whyNoLoad(stack: AnyStack, settings: Settings): string | undefined {
  if (stack.project !== undefined || !('load' in settings)) return undefined;
  const workloads = stack.services(settings).map(({ workload }) => workload);
  return workloads.some(writesToMount) ? undefined : 'the clients have no mount for the load to write to';
}

/**
 * Returns the name of the setting that is meant if only case, `_` or `-` differ, as in `auto_failback` for
 * `autoFailback`. Any other name is returned as it is.
 */
export function spelledAsSetting(stack: Pick<Stack, 'settings'>, typed: string): string {
  const letters = (name: string): string => name.toLowerCase().replace(/[_-]/g, '');
  const alike = allSettingsOf(stack).filter(({ name }) => letters(name) === letters(typed));
  return alike.length === 1 ? (alike[0]?.name ?? typed) : typed;
}

/** Applies `spelledAsSetting` to the names of the values of --set. */
export function spelledAsSettings(
  stack: Pick<Stack, 'settings'>,
  typed: Readonly<Record<string, string>>,
): Record<string, string> {
  return Object.fromEntries(
    Object.entries(typed).map(([name, value]) => [spelledAsSetting(stack, name), value]),
  );
}
