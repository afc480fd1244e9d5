import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { writeIntervalSetting } from '../../../provisioners/parts/cluster/cluster-settings.ts';
import { findProgram } from '../../machines/host/programs.ts';
import type { Target } from '../../real-cluster/kinds/target.ts';
import type { MeasureRequest } from '../../real-cluster/request.ts';
import { parseMachines } from '../../real-cluster/targets.ts';
import { longestMeasurementMs } from '../../real-cluster/when-to-end.ts';
import { commandSettings, withCommands } from '../../results/command-settings.ts';
import type { Settings } from '../../stack.ts';
import {
  applicationSettings,
  spelledAsSettings,
  unusedSettingMessages,
} from '../../stack/application-settings.ts';
import { UsageError, inQuotes } from '../../util/errors.ts';
import { idOf } from '../../util/files/private-commands.ts';
import { withId } from '../../util/text/hidden-id.ts';
import { hidden, shownCommand } from '../../util/text/shown-command.ts';
import { durationSeconds } from '../../util/time/duration.ts';
import { assignments, choiceOf, clientAndLoadSettings } from '../options.ts';
import type { CliContext } from '../program.ts';

type Texts = Partial<
  Record<'maxStall' | 'rto' | 'rpo' | 'for' | 'client' | 'name' | 'note' | 'sshConfig', string | undefined>
>;

export interface MeasureOptions extends Texts {
  server?: string[] | undefined;
  set?: string[] | undefined;
  log?: string[] | undefined;
  sudo?: true | undefined;
  offlineLimit: string;
}

/** Validates the command line of `lab measure`. @throws UsageError */
export function measureRequest(
  { cwd, env, argv = [] }: CliContext,
  operands: readonly string[],
  options: MeasureOptions,
): MeasureRequest {
  const command = argv.includes('--') ? argv.slice(argv.indexOf('--') + 1) : [];
  const targetTexts = operands.slice(0, operands.length - command.length);
  const hasOwnClient = 'client.command' in givenSettings(options);
  if (targetTexts.length === 0 && !hasOwnClient)
    throw new UsageError(
      'no target given',
      "name it before '--', e.g. 'lab measure web1:/mnt/share -- <command>'",
    );
  const machines = parseMachines(targetTexts, options.server ?? [], { cwd, platform: process.platform });
  const bare = machines.targets.find(({ reach }) => 'isOwnClient' in reach);
  if (bare !== undefined && !hasOwnClient)
    throw new UsageError(
      `${inQuotes(`${bare.destination ?? ''}:`)} names a client, but nothing to measure`,
      'add a path or a URL after the colon, or add --client <command>',
    );
  if (options.sudo === true && machines.servers.length === 0)
    throw new UsageError(
      '--sudo has no effect without --server',
      'clients are measured as the user who logs in',
    );
  ensureRunnable(command, cwd, env);
  const settings = settingsOf({ ...defaultsFor(machines.targets), ...givenSettings(options) });
  return {
    ...machines,
    access: {
      cwd,
      env,
      sudo: options.sudo === true,
      sshConfig: sshConfigOf(options.sshConfig, cwd),
      logFiles: logFilesOf(options),
    },
    settings,
    shownSettings: withCommands(settings, shownWithId),
    command,
    forMs: options.for === undefined ? undefined : 1000 * secondsOf('--for', options.for, 1),
    maxStallSeconds: rtoOf(options),
    rpoSeconds: rpoOf(options.rpo, machines.targets),
    offlineSeconds: secondsOf('--offline-limit', options.offlineLimit, shortestOfflineSeconds),
    name: limitedText('--name', options.name, 100),
    note: limitedText('--note', options.note, 2000),
  };
}

/** A drill is never replayed, so the whole command is not kept. */
function shownWithId(command: string): string {
  const shown = shownCommand([command]);
  return shown.includes(hidden) ? withId(shown, idOf(command)) : shown;
}

function rtoOf({ rto, maxStall }: MeasureOptions): number | undefined {
  if (rto === undefined) return maxStall === undefined ? undefined : durationSeconds(maxStall, '--max-stall');
  if (maxStall === undefined) return durationSeconds(rto, '--rto');
  throw new UsageError('--rto is another name for --max-stall', 'give only one of them');
}

function rpoOf(text: string | undefined, targets: readonly Target[]): number | undefined {
  if (text === undefined) return undefined;
  if (targets.some(({ writesData }) => writesData)) return durationSeconds(text, '--rpo', { least: 0 });
  throw new UsageError(
    '--rpo needs a target that writes data',
    'add a folder, or a postgres://, mysql:// or redis:// URL; lab cannot count what other clients lose',
  );
}

/** A keeper hears from lab once a second, and a busy machine may be late. */
const shortestOfflineSeconds = 5;

function secondsOf(option: string, text: string, least: number): number {
  return durationSeconds(text, option, { least, most: longestMeasurementMs / 1000 });
}

function limitedText(option: string, text: string | undefined, maxLength: number): string | undefined {
  if (text === undefined || (text.trim() !== '' && text.length <= maxLength)) return text?.trim();
  throw new UsageError(`${option} must have 1 to ${maxLength} characters, not ${text.trim().length}`);
}

function sshConfigOf(file: string | undefined, cwd: string): string | undefined {
  if (file === undefined) return undefined;
  if (existsSync(resolve(cwd, file))) return resolve(cwd, file);
  throw new UsageError(
    `--ssh-config: there is no file ${inQuotes(file)}`,
    'paths are relative to the working folder',
  );
}

/**
 * A misspelt program would otherwise only fail once the clients are writing. A command line is left to the
 * shell.
 */
function ensureRunnable([program, ...args]: readonly string[], cwd: string, env: NodeJS.ProcessEnv): void {
  if (program === undefined || args.length === 0 || process.platform === 'win32') return;
  const exists = program.includes('/')
    ? existsSync(resolve(cwd, program))
    : findProgram(program, env['PATH'] ?? '') !== undefined;
  if (!exists)
    throw new UsageError(
      `there is no program ${inQuotes(shownCommand([program]))}`,
      "the command after '--' runs on this computer; quote all of it to use a shell",
    );
}

/** lab installs nothing on a real client, puts no load on it, and pauses no server. */
const labOnly = ['client.files', 'client.packages', 'load', 'load.rate', 'pause.seconds'];
const knownSettings = [
  writeIntervalSetting,
  ...applicationSettings.filter(({ name }) => !labOnly.includes(name)),
];

function givenSettings({ set = [], client }: MeasureOptions): Record<string, string> {
  const given = spelledAsSettings({ settings: [writeIntervalSetting] }, assignments(set));
  return { ...given, ...clientAndLoadSettings({ client }) };
}

function defaultsFor(targets: readonly Target[]): Record<string, string> {
  const isOnlyOwnClient = targets.every(({ reach }) => 'isOwnClient' in reach);
  return {
    ...Object.fromEntries(targets.flatMap(({ defaults = {} }) => Object.entries(defaults))),
    // Its failed calls are the outage that is measured.
    ...(isOnlyOwnClient && { 'client.mayFail': 'on' }),
  };
}

function settingsOf(given: Record<string, string>): Settings {
  const names = knownSettings.map(({ name }) => name);
  for (const name of Object.keys(given)) choiceOf(names, name, 'lab measure has no setting');
  const values = knownSettings.flatMap(({ name, schema, defaults, isOptional }) => {
    const text = given[name];
    if (text === undefined) return isOptional === true ? [] : [[name, defaults.current] as const];
    const { data, error } = schema.safeParse(text);
    if (error === undefined) return [[name, data] as const];
    const shown = commandSettings.includes(name) ? shownCommand([text]) : text;
    throw new UsageError(`${name}=${inQuotes(shown)}: ${error.issues[0]?.message ?? 'it is not valid'}`);
  });
  const settings = Object.fromEntries(values);
  const [unused] = unusedSettingMessages(settings);
  if (unused !== undefined) throw new UsageError(unused, 'add --client <command>');
  return settings;
}

function logFilesOf({ log = [], server = [] }: MeasureOptions): string[] {
  if (log.length > 0 && server.length === 0)
    throw new UsageError('--log has no effect without --server', 'name the servers that have the file');
  const wrong = log.find((path) => !/^\/[^\n]+$/.test(path));
  if (wrong !== undefined)
    throw new UsageError(
      `--log needs the absolute path of a file, not ${inQuotes(wrong)}`,
      'e.g. --log /var/log/nginx/error.log',
    );
  return [...new Set(log)];
}
