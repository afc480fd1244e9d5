import type { Configuration } from '../../lab/own-cluster/cluster.ts';
import type { Resource } from '../../lab/own-cluster/model/resource.ts';
import {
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
import { addedOptions, corosyncSections, sectionOf } from './additions.ts';
import { drbdSections } from '../../lab/own-cluster/formats/drbd/sections.ts';
import { editCorosync } from '../../lab/own-cluster/formats/corosync/edit.ts';
import { editDrbd } from '../../lab/own-cluster/formats/drbd/edit.ts';
import { editKeepalived } from '../../lab/own-cluster/formats/keepalived/edit.ts';
import { spliced, type Splice } from '../../lab/own-cluster/formats/splice.ts';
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
  const added = [...addedOptions(configuration, settings), ...fenceHandlersFor(configuration, settings)];
  return added.reduce(
    (before, [name, value]) => spliced(before, additionTo(source, before, name, value)),
    text,
  );
}

function additionTo({ kind }: Source, text: string, name: string, value: string): Splice[] {
  const [, drbdName = ''] = /^drbd\.(.*)/.exec(name) ?? [];
  if (kind === 'drbd' && sectionOf(drbdSections, drbdName) !== undefined)
    return editDrbd(text, { kind, name: drbdName, value }, { isNine: false, resourcesWithOption: [] });
  const section = sectionOf(corosyncSections, name);
  if (kind === 'corosync' && section !== undefined)
    return editCorosync(text, { kind, section, name, value }) ?? [];
  return kind === 'keepalived' && !name.includes('.') ? editKeepalived(text, { kind, name, value }) : [];
}

/**
 * Returns the settings that add Pacemaker's fence handlers, if these settings turn DRBD's fencing on. Without
 * them, DRBD would block every takeover.
 */
export function fenceHandlersFor({ cib, drbd }: Configuration, settings: Settings): [string, string][] {
  const inFiles = (name: string) => (drbd?.resources ?? []).map(({ options }) => valueOf(options, name));
  const fences = (policy: unknown = 'dont-care'): boolean => policy !== 'dont-care';
  const turnsFencingOn =
    !inFiles('fencing').some(fences) &&
    fences(settings['drbd.fencing']) &&
    !differsBetweenFiles(settings, 'drbd.fencing');
  if (!cib || !turnsFencingOn || !inFiles('fence-peer').includes(undefined)) return [];
  return drbdSections.handlers
    .filter((name) => !(`drbd.${name}` in settings))
    .map((name) => [`drbd.${name}`, inFiles(name).find(Boolean) ?? `/usr/lib/drbd/crm-${name}.sh`]);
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
