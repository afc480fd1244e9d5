import type { Configuration } from '../../../../lab/own-cluster/cluster.ts';
import {
  nameOf,
  sourcesOf,
  statementsOf,
  type Place,
  type Source,
} from '../../../../lab/own-cluster/source.ts';

/** A setting of lvm.conf(5). */
export interface LvmSetting {
  /** The name with its section, e.g. activation/volume_list. */
  name: string;
  /** The value, or the items of a list, without quotes. */
  values: string[];
  at: Place;
}

/**
 * Returns the settings of a server in the order in which LVM reads them: lvmlocal.conf overrides lvm.conf.
 */
export function lvmSettingsOf(configuration: Configuration): LvmSetting[] {
  const isLocal = (source: Source): number => Number(nameOf(source).startsWith('lvmlocal'));
  return sourcesOf(configuration, 'lvm')
    .toSorted((a, b) => isLocal(a) - isLocal(b))
    .flatMap(readLvmConf);
}

export function settingNamed(settings: readonly LvmSetting[], name: string): LvmSetting | undefined {
  return settings.findLast((each) => each.name === name);
}

const token = /"(?:[^"\\]|\\.)*"|'[^']*'|[{}[\]=]|[^\s"'{}[\]=,]+/g;

function readLvmConf(source: Source): LvmSetting[] {
  const tokens = statementsOf(source).flatMap(({ text, at }) =>
    (text.match(token) ?? []).map((word) => ({ word, at })),
  );
  const words = tokens.map(({ word }) => word);
  const sections: string[] = [];
  const settings: LvmSetting[] = [];
  for (const [n, { word, at }] of tokens.entries()) {
    const name = words[n - 1] ?? '';
    if (word === '{') sections.push(name);
    if (word === '}') sections.pop();
    if (word === '=')
      settings.push({ name: [...sections, name].join('/'), values: valuesAt(words, n + 1), at });
  }
  return settings;
}

function valuesAt(words: readonly string[], start: number): string[] {
  const isList = words[start] === '[';
  const items = isList ? words.slice(start + 1, words.indexOf(']', start)) : words.slice(start, start + 1);
  return items.map((item) => item.replace(/^(["'])(.*)\1$/, '$2'));
}
