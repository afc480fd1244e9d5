// Replaces the secrets in the user's files. Whether `$name` is a variable or a password depends on the program
// that reads the file.
import { secretVariablesIn, withoutSecrets } from '../../util/text/secrets.ts';
import { parametersOf, parameterUse } from '../formats/keepalived/syntax.ts';
import { joinKeepalived } from '../formats/keepalived/includes.ts';
import { expansionsIn } from '../shell/expansions.ts';
import type { Source } from '../source.ts';
import { kindOf } from './file-kinds.ts';

type Text = Pick<Source, 'file' | 'text'>;

/** Returns the text of a file without the secrets that lab recognises. */
export type Mask = (source: Pick<Source, 'file' | 'kind' | 'text'>) => string;

/** @param files all files, because one file of keepalived may define a parameter that another uses */
export function maskFor(files: readonly Text[]): Mask {
  const ofKeepalived = new Map<string, (text: string) => string>();
  for (const root of files.filter(({ file, text }) => kindOf(file, text) === 'keepalived')) {
    if (ofKeepalived.has(root.file) && !root.file.endsWith('keepalived.conf')) continue;
    const lines = joinKeepalived(root, files);
    const parameters = parametersOf(lines);
    // The names of keepalived's own parameters begin with an underscore.
    const variablesOf = (text: string) => ({
      positions: usesOf(text, (name) => parameters.has(name) || /^_(?:ENV|INSTANCE|PWD|RANDOM)$/.test(name)),
    });
    const whole = lines.map(({ text }) => text).join('\n');
    const secretNames = parameters.size === 0 ? [] : secretVariablesIn(whole, variablesOf(whole));
    const mask = (text: string): string => withoutSecrets(text, { ...variablesOf(text), secretNames });
    for (const { at } of lines) ofKeepalived.set(at.file, mask);
  }
  return (source) => {
    const mask = isShellScript(source) ? undefined : ofKeepalived.get(source.file);
    return mask?.(source.text) ?? withoutSecrets(source.text, { positions: expandedPositions(source) });
  };
}

function usesOf(text: string, isDefined: (name: string) => boolean): number[] {
  return [...text.matchAll(parameterUse)]
    .filter(([, name = '']) => isDefined(name))
    .map(({ index }) => index);
}

function isShellScript({ file, kind, text }: Parameters<Mask>[0]): boolean {
  if (text.startsWith('#!') && kind !== 'keepalived') return /^.*\b(?:ba|da|k|z)?sh\b/.test(text);
  if (kind === 'pcs' || /\.(?:ba)?sh(?:\.j2)?$/.test(file)) return true;
  if (kind === 'crmsh') return /^[ \t]*(?:sudo )?crm (?!.*\bshow\b)/m.test(text);
  // The kernel cannot run a script without #!, so its caller passes it to a shell.
  return kind === 'verbatim' && /(?:^|\/)(?:resource\.d|init\.d|s?bin)\/(?!.*\.(?:py|pl|rb)$)/.test(file);
}

function expandedPositions(source: Parameters<Mask>[0]): number[] {
  const { file, text } = source;
  if (isShellScript(source)) return expansionsIn(text);
  if (/^#!.*\b(?:perl|php)/.test(text) || /\.(?:pl|php)$/.test(file))
    return [...text.matchAll(/(?<!\w)'[^'\n]*'|([$`])/g)].flatMap(({ 1: sign, index }) =>
      sign ? index : [],
    );
  // systemd expands variables only in the commands of a unit.
  if (/\.service(?:$|\.d\/)/.test(file))
    return [...text.matchAll(/^[ \t]*Exec\w+=(?:.*\\\n)*.*/gm)].flatMap(({ 0: command, index }) =>
      [...command.matchAll(/(?<=\s)\$\w|\$\{/g)].map((each) => index + each.index),
    );
  return [];
}
