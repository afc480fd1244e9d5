import type { Configuration, Resource } from '../../lab/own-cluster/cluster.ts';
import { addToEveryResource } from '../../lab/own-cluster/formats/drbd-dialects.ts';
import {
  isOn,
  statementsOf,
  valueOf,
  wordPattern,
  type Option,
  type Source,
} from '../../lab/own-cluster/source.ts';
import { differsBetweenFiles } from '../../lab/results/implied-settings.ts';
import type { SettingLine, Statement } from '../../lab/results/cluster/twin-facts.ts';
import type { Settings } from '../../lab/stack.ts';
import { groupBy } from '../../lab/util/group-by.ts';
import { memoised } from '../../lab/util/memoised.ts';
import { addedOptions, corosyncSections, drbdSections, sectionOf } from './additions.ts';
import { hasSeveralValues, tunablesOf, type Tunable } from './tunables.ts';

/**
 * Returns the tunables (values in the user's files that --set can change) that were changed. `text` is the
 * new value.
 */
export function changedTunables(
  configuration: Configuration,
  settings: Settings,
): (Tunable & { text: string })[] {
  return tunablesOf(configuration).flatMap((each) => {
    const value = settings[each.setting.name];
    // If the files disagree on an option and --set does not override it, each keeps its own value.
    if (value === undefined || differsBetweenFiles(settings, each.setting.name)) return [];
    const valueInFiles = each.setting.defaults.current;
    // Nothing changes if every file already has this value.
    if (value === valueInFiles && !hasSeveralValues(each)) return [];
    // The setting warntime=0 stands for heartbeat's default, which is half of deadtime.
    if (each.setting.name === 'warntime' && value === 0)
      return [{ ...each, text: String(Number(settings['deadtime']) / 2) }];
    return [{ ...each, text: typeof value === 'boolean' ? (value ? 'on' : 'off') : String(value) }];
  });
}

/** Returns a parameter of a resource: the value from --set, or else the one in the files. */
export function paramOf({ id, params }: Resource, name: string, settings: Settings): string | undefined {
  const value = settings[`${id}.${name}`];
  return value === undefined ? valueOf(params, name) : String(value);
}

/**
 * Splits a line around an option's value. Handles `name value`, `name: value`, `name=value`, `(name) : value`
 * and a CIB's nvpair.
 */
function splitLine(line: string, { name, value }: Option): Pick<SettingLine, 'before' | 'after'> | undefined {
  const [, before, after = ''] =
    new RegExp(`^(.*?${wordPattern(name)}(?:" value)?[\\s:="')]+)${wordPattern(value)}(.*)$`, 'i').exec(
      line,
    ) ?? [];
  return before === undefined ? undefined : { before, after };
}

/**
 * Returns the text of a file, with the changed settings written into it. Lines keep their numbers, unless an
 * option is added.
 */
export function tunedText(source: Source, configuration: Configuration, settings: Settings): string {
  const lines = source.text.split('\n');
  // A setup script can write several configuration files. Each becomes a Source with the script's name and
  // line numbers, in which all lines outside that file are blank. So an option is in this Source only if its
  // line is not blank.
  const isInSource = ({ at }: Option): boolean => at.file === source.file && lines[at.line - 1] !== '';
  for (const { written: optionsInFiles, text } of changedTunables(configuration, settings))
    for (const option of optionsInFiles.filter(isInSource)) {
      const parts = splitLine(lines[option.at.line - 1] ?? '', option);
      if (parts === undefined)
        throw new TypeError(`${option.name} is not in line ${option.at.line} of ${source.file}`);
      lines[option.at.line - 1] = parts.before + text + parts.after;
    }
  const text = lines.join('\n');
  const added = addedOptions(configuration, settings);
  if (source.kind === 'drbd')
    return addedToDrbd({ ...source, text }, configuration, new Map(added), settings);
  if (source.kind === 'corosync') return added.reduce(addedToCorosync, text);
  return source.kind === 'keepalived' ? added.reduce(addedToKeepalived, text) : text;
}

function addedToDrbd(
  source: Source,
  { cib, drbd }: Configuration,
  added: Map<string, string>,
  settings: Settings,
): string {
  const inFiles = (name: string) => (drbd?.resources ?? []).map(({ options }) => valueOf(options, name));
  const fences = (policy: unknown = 'dont-care'): boolean => policy !== 'dont-care';
  const turnsFencingOn =
    !inFiles('fencing').some(fences) &&
    fences(settings['drbd.fencing']) &&
    !differsBetweenFiles(settings, 'drbd.fencing');
  // If --set turns fencing on, add Pacemaker's fence handlers too. Without them, DRBD would block every
  // takeover.
  if (cib && turnsFencingOn && inFiles('fence-peer').includes(undefined))
    for (const name of drbdSections.handlers.filter((each) => !added.has(`drbd.${each}`)))
      added.set(`drbd.${name}`, inFiles(name).find(Boolean) ?? `/usr/lib/drbd/crm-${name}.sh`);
  const sections = [...added].flatMap(([setting, value]) => {
    const [, name = ''] = /^drbd\.(.*)/.exec(setting) ?? [];
    const section = sectionOf(drbdSections, name);
    return section ? `${section} { ${name} ${section === 'handlers' ? `"${value}"` : value}; }` : [];
  });
  if (sections.length === 0) return source.text;
  const lines = addToEveryResource(statementsOf(source), sections.join(' '));
  return lines.map(({ text }) => `${text}\n`).join('');
}

function addedToCorosync(text: string, [name, value]: [string, string]): string {
  const section = sectionOf(corosyncSections, name);
  if (section === undefined) return text;
  return text.replace(new RegExp(`^[ \\t]*${section}\\s*\\{`, 'm'), `$&\n    ${name}: ${value}`);
}

function addedToKeepalived(text: string, [name, value]: [string, string]): string {
  const isForAnotherFile = name.includes('.');
  if (isForAnotherFile || (name === 'nopreempt' && !isOn(value))) return text;
  const line = name === 'nopreempt' ? name : `${name} ${value}`;
  // Start every server as BACKUP, because keepalived ignores nopreempt and preempt_delay with `state MASTER`.
  const asBackup = name.includes('preempt') ? text.replace(/(\bstate[ \t]+)MASTER/g, '$1BACKUP') : text;
  return asBackup.replace(/^[ \t]*vrrp_instance\s+\S+\s*\{/gm, `$&\n    ${line}\n`);
}

/** Returns the last line in the user's files that sets each setting. */
export function settingLines(configuration: Configuration): Record<string, SettingLine> {
  const byFile = groupBy(configuration.sources, ({ file }) => file);
  const textLinesOf = memoised(({ text }: Source) => text.split('\n'));
  return Object.fromEntries(
    tunablesOf(configuration).flatMap(({ setting, written }) =>
      written.slice(-1).flatMap((option) => {
        const line = (byFile.get(option.at.file) ?? [])
          .map((source) => textLinesOf(source)[option.at.line - 1])
          .find(Boolean);
        const parts = splitLine(line?.trim() ?? '', option);
        return parts === undefined ? [] : [[setting.name, { ...option.at, ...parts }] as const];
      }),
    ),
  );
}

const citable = [
  // Resources and constraints
  /^<?primitive|(?:resource|stonith) create|::|location|<expression|group|order|interleave|utilization/i,
  // keepalived
  /^(?:script|user)\s|track_|weight|priority|notify|shutdown|garp|preempt|advert_int|vrrp_strict/i,
  /drbdadm|fence-peer|pri-|time|delay|sleep|^\/\S* +\S*\(/i, // DRBD, timers and exports
];

/** Returns the lines that a report may cite as the reason for what a cluster did. */
export function citableLines(configurations: readonly Configuration[]): Statement[] {
  return [...new Set(configurations.flatMap(({ sources }) => sources))]
    .filter(({ kind }) => kind !== 'hosts')
    .flatMap((source) => statementsOf(source))
    .filter(({ text }) => citable.some((pattern) => pattern.test(text)))
    .slice(0, 500)
    .map(({ text, at }) => ({ ...at, text: text.replace(/\s+/g, ' ').slice(0, 300) }));
}
