import { basename } from 'node:path/posix';
import {
  optionOf,
  statementsOf,
  unreadable,
  linesOf,
  type Line,
  type Option,
  type Source,
} from '../../source.ts';
import type { Export } from '../../model/nfs.ts';
import { parseNfsConf } from './syntax.ts';

export function readExports(source: Source): Export[] {
  return statementsOf(source).flatMap(({ text, at }) => {
    const [, quoted, plain, rest = ''] = /^(?:"(\/[^"]*)"|(\/\S*))\s*(.*)$/.exec(text) ?? [];
    const directory = (quoted ?? plain)?.replace(/\\[01][0-7]{2}/g, (code) =>
      String.fromCharCode(parseInt(code.slice(1), 8)),
    );
    const hint = 'write /directory clients(options)';
    if (directory === undefined) throw unreadable(at, 'an export must begin with its directory', hint);
    const defaults: string[] = [];
    const words = rest.split(/\s+/);
    // Without a client after the options, exportfs exports to everyone.
    if (words.at(-1)?.startsWith('-') === true) words.push('*');
    return words.flatMap((word) => {
      if (word.startsWith('-')) {
        // They apply only to the clients that follow (exports(5)).
        defaults.push(...word.slice(1).split(','));
        return [];
      }
      const [, clients, options] = /^([^()]*)(?:\(([^()]*)\))?$/.exec(word) ?? [];
      if (clients === undefined) throw unreadable(at, `'${word}' has unbalanced brackets`, hint);
      const own = options?.split(',') ?? [];
      return { directory, clients: clients || '*', options: [...defaults, ...own], at };
    });
  });
}

/**
 * Reads nfs.conf(5). Option names include their section, e.g. nfsd.grace-time. A value `$NAME` is looked up
 * in the section `environment`; if it is not defined there, the option is not set.
 * @param included the files that `include` may name
 * @param skipped collects the includes whose file is missing
 */
export function readNfsConf(
  sources: readonly Source[],
  included: readonly Source[],
  skipped: Line[],
): Option[] {
  const all = sources
    .flatMap((source) => optionsOf(source, ''))
    .flatMap((option) => {
      const [, section] = /^(.*)\.include$/.exec(option.name) ?? [];
      if (section === undefined) return option;
      const path = option.value.replace(/^-/, '');
      const file = included.find((each) => basename(each.file) === basename(path));
      if (file === undefined && !sources.some((each) => basename(each.file) === basename(path)))
        skipped.push({
          text: `${path} is not among the files, so lab assumes the defaults for its options`,
          at: option.at,
        });
      return file === undefined ? [] : optionsOf(file, section);
    });
  return all.flatMap((option) => {
    const given = option.value.startsWith('$')
      ? optionOf(all, `environment.${option.value.slice(1).toLowerCase()}`)
      : option;
    return given === undefined || given.value === '' ? [] : { ...given, name: option.name };
  });
}

function optionsOf(source: Source, firstSection: string): Option[] {
  return parseNfsConf(linesOf(source), firstSection).flatMap(({ section, isHead, option, text, at }) => {
    if (isHead) return [];
    if (option === undefined)
      throw unreadable(at, `'${text}' is neither a section nor an option`, 'write name=value');
    return { name: `${section}.${option.name}`, value: option.value.text.replace(/^["']|["']$/g, ''), at };
  });
}
