import type { Configuration } from '../../lab/own-cluster/cluster.ts';
import { wordPattern, type Option, type Source } from '../../lab/own-cluster/source.ts';
import type { SettingLine } from '../../lab/results/twin-facts.ts';
import type { Settings } from '../../lab/stack.ts';
import { tunablesOf, type Tunable } from './tunables.ts';

/** Returns those whose value is not that of the files, each with its new text. */
export function changedTunables(
  configuration: Configuration,
  settings: Settings,
): (Tunable & { text: string })[] {
  return tunablesOf(configuration).flatMap((each) => {
    const value = settings[each.setting.name];
    if (value === undefined || value === each.setting.defaults.current) return [];
    if (each.setting.name === 'warntime' && value === 0)
      return [{ ...each, text: String(Number(settings['deadtime']) / 2) }];
    return [{ ...each, text: typeof value === 'boolean' ? (value ? 'on' : 'off') : String(value) }];
  });
}

/** Cuts a line around the value of an option. */
function around(line: string, { name, value }: Option): Pick<SettingLine, 'before' | 'after'> | undefined {
  const [, before, after = ''] =
    new RegExp(`^(.*?${wordPattern(name)}(?:" value)?[\\s:="']+)${wordPattern(value)}(.*)$`, 'i').exec(
      line,
    ) ?? [];
  return before === undefined ? undefined : { before, after };
}

/** Returns a file with the values that settings have changed. All lines keep their numbers. */
export function tunedText(source: Source, configuration: Configuration, settings: Settings): string {
  const lines = source.text.split('\n');
  for (const { written, text } of changedTunables(configuration, settings))
    for (const option of written.filter(({ at }) => at.file === source.file && lines[at.line - 1] !== '')) {
      const parts = around(lines[option.at.line - 1] ?? '', option);
      if (parts === undefined)
        throw new TypeError(`${option.name} is not in line ${option.at.line} of ${source.file}`);
      lines[option.at.line - 1] = parts.before + text + parts.after;
    }
  return lines.join('\n');
}

/** Returns the line of each setting that the files have. */
export function settingLines(configuration: Configuration): Record<string, SettingLine> {
  return Object.fromEntries(
    tunablesOf(configuration).flatMap(({ setting, written }) =>
      written.slice(-1).flatMap((option) => {
        const line = configuration.sources.find(({ file }) => file === option.at.file)?.text.split('\n')[
          option.at.line - 1
        ];
        const parts = around(line?.trim() ?? '', option);
        return parts === undefined ? [] : [[setting.name, { ...option.at, ...parts }] as const];
      }),
    ),
  );
}
