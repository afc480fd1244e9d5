// Finds the services that the servers start at boot, and the lines that setup scripts add to fstab.
import { basename } from 'node:path/posix';
import { isNeverConfiguration } from '../file-names.ts';
import type { BootSetting } from '../model/service-file.ts';
import { argumentsOf, textsOf, type ShellCommand } from '../model/shell-command.ts';
import { readScript } from '../shell/read-script.ts';
import { commandsInTranscript } from '../shell/transcript.ts';
import { firstLineOf } from '../source.ts';
import { isNotesFile, kindOf } from './file-kinds.ts';
import { looksLikeScript } from './script-gaps.ts';

/** Returns the name of the service that a link of systemd enables; undefined for any other file. */
export const unitEnabledBy = (file: string): string | undefined =>
  /(?:^|\/)etc\/systemd\/system\/(?:multi-user|graphical|default)\.target\.wants\/([^/]+)\.service$/.exec(
    file,
  )?.[1];

export function bootSettingsIn(
  texts: ReadonlyMap<string, string | undefined>,
  isReport: boolean,
): BootSetting[] {
  const links = [...texts.keys()].flatMap((file): BootSetting[] => {
    const unit = unitEnabledBy(file);
    return unit === undefined ? [] : [{ kind: 'unit', text: unit, at: firstLineOf(file) }];
  });
  if (isReport) return links;
  const enabled = new Map<string, BootSetting>();
  const mounts: BootSetting[] = [];
  for (const [file, text = ''] of texts)
    for (const command of setupCommandsIn(file, text)) {
      const at = { file, line: command.line };
      const { units, isEnabled } = switchOf(command);
      for (const unit of units.map((each) => basename(each, '.service')))
        if (isEnabled) enabled.set(unit, { kind: 'unit', text: unit, at });
        else if (command.runs === 'always') enabled.delete(unit);
      for (const line of fstabLinesOf(command)) mounts.push({ kind: 'mount', text: line, at });
    }
  return [...links, ...enabled.values(), ...mounts];
}

/** The scripts that the cluster runs itself are no part of the setup. */
function setupCommandsIn(file: string, text: string): ShellCommand[] {
  if (!/systemctl|chkconfig|update-rc\.d|fstab/.test(text)) return [];
  if (isNeverConfiguration(file) || isNotesFile(file, text)) return [];
  const kind = kindOf(file, text);
  const isScript = looksLikeScript(file, text);
  if (kind === 'verbatim' || !(isScript || kind === 'pcs' || kind === 'crmsh')) return [];
  const typed = isScript ? '' : commandsInTranscript(text);
  const script = typed.trim() === '' ? text : typed;
  return readScript(script).commands.filter(({ runs }) => runs !== 'never');
}

/** Returns the services that a command switches on or off for the next boot. */
function switchOf(command: ShellCommand): { units: string[]; isEnabled: boolean } {
  const [first = '', ...others] = argumentsOf(command).filter((word) => !/^-|^\d+$/.test(word));
  const [verb = '', units] = command.program === 'systemctl' ? [first, others] : [others[0], [first]];
  const isEnabled = /^(?:enable|reenable|on|defaults)$/.test(verb);
  const isSwitch = isEnabled || /^(?:disable|mask|off|remove)$/.test(verb);
  const isTool = ['systemctl', 'chkconfig', 'update-rc.d'].includes(command.program);
  return { units: isTool && isSwitch ? units : [], isEnabled };
}

/** A here-document for fstab is read as that file. */
function fstabLinesOf(command: ShellCommand): string[] {
  const { program, outputs, input } = command;
  const given = argumentsOf(command);
  const isFstab = (path: string): boolean => path === '/etc/fstab';
  if (program === 'tee')
    return given.some(isFstab) && input?.isHereDocument === false ? textsOf(input.lines ?? []) : [];
  if (!['echo', 'printf'].includes(program) || !outputs.some(({ path }) => isFstab(path))) return [];
  const text = given.filter((word) => !/^-[ne]+$|^%s/.test(word)).join(' ');
  return text.replaceAll('\\t', ' ').split(/\\n|\n/);
}
