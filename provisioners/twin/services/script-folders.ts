// The user's servers have the folders that their scripts write to. Without them, a shell skips the command.
import { dirname, normalize } from 'node:path/posix';
import type { Configuration } from '../../../lab/own-cluster/cluster.ts';
import { isBelow } from '../../../lab/own-cluster/resources.ts';
import { linesOf, uncommented, type Line } from '../../../lab/own-cluster/source.ts';
import { shellQuote } from '../../../lab/util/programs/shell-quote.ts';
import { bootScriptSteps, managerUnits } from '../machines/boot-script.ts';
import type { Layout } from '../layout/layout.ts';
import { always } from '../basics/occasions.ts';
import type { Preparation } from './service.ts';

const word = String.raw`((?:"[^"]*"|'[^']*'|[^\s;&|<>()"'])+)`;
/** The ways to name a file that is written: a redirection, a few programs, and the options of a unit. */
const writes = [
  String.raw`>[>|]?\s*${word}`,
  String.raw`\b(?:tee|touch|flock)\s+(?:-\S+\s+(?:\d+\s+)?)*${word}`,
  String.raw`--(?:log|pid)-?file[= ]${word}`,
  String.raw`^\s*(?:PIDFile=|Standard(?:Output|Error)=(?:append|file|truncate):)${word}`,
].map((pattern) => new RegExp(pattern, 'g'));
const assignment = new RegExp(String.raw`(?<![\w$-])([A-Za-z_]\w*)=${word}`, 'g');

/** Matches the folders that every twin has, and those that are not on a disk. */
const existing =
  /^\/(?:(?:dev|proc|sys)(?:\/.*)?|etc(?:\/keepalived|\/ha\.d)?|root|tmp|run(?:\/lock)?|var\/(?:lock|log|run|tmp)|)$/;
const otherLanguage = /^#!.*\b(?:perl|python|ruby|php|node)/;
/** Stands for the output of a command. */
const output = '$?';
/** Bounds the work on variables that refer to each other. */
const maxPathLength = 1000;

export interface WrittenFolders {
  folders: Line[];
  /** The files whose folder depends on something that the scripts do not show. */
  unknown: Line[];
}

/** Finds the folders that these lines write to. A variable may be set in any of the lines. */
export function foldersWrittenBy(lines: readonly Line[]): WrittenFolders {
  const code = lines.map(({ text, at }) => ({ text: withoutSubstitutions(uncommented(text)), at }));
  const values = new Map<string, string>();
  const expanded = (text: string): string =>
    text
      .replace(/["']/g, '')
      .replace(
        /\$\{(\w+):?[-=]([^{}]*)\}/g,
        (_, name: string, otherwise: string) => values.get(name) ?? otherwise,
      )
      .replace(
        /\$\{(\w+)\}|\$(\w+)/g,
        (whole, braced?: string, bare?: string) => values.get(braced ?? bare ?? '') ?? whole,
      )
      .slice(0, maxPathLength);
  const assign = (text: string): void => {
    for (const [, name = '', value = ''] of text.matchAll(assignment)) values.set(name, expanded(value));
  };
  // A function, or another script, can use a variable that is set further down.
  for (const { text } of code) assign(text);
  const made: string[] = [];
  const files = code.flatMap(({ text, at }) => {
    assign(text);
    // A folder that a script makes without -p may be its lock.
    const [, lock] = new RegExp(String.raw`\bmkdir\s+(?!-p)${word}`).exec(text) ?? [];
    if (lock !== undefined) made.push(expanded(lock));
    const targets = writes.flatMap((pattern) => [...text.matchAll(pattern)]);
    return targets.map(([, target = '']) => ({ text: expanded(target), at }));
  });
  const folders = files
    .filter(({ text }) => text.startsWith('/'))
    .map(({ text, at }) => ({ text: normalize(dirname(text)), at }))
    .filter(({ text }) => !text.includes('$') && !existing.test(text) && !made.includes(text));
  const hasUnknownFolder = ({ text }: Line): boolean =>
    !/^\/(?:dev|proc|sys)\//.test(text) &&
    (dirname(text).includes('$') || /^\$\{?[A-Za-z_]\w*\}?$/.test(text));
  return { folders, unknown: files.filter(hasUnknownFolder) };
}

function withoutSubstitutions(text: string): string {
  return text
    .replace(/\$\((?:dirname [^()]*\$\{?(?:0|BASH_SOURCE)|mktemp)[^()]*\)/g, '.')
    .replace(/\$\([^()]*\)|`[^`]*`/g, () => output);
}

/** Returns the lines of the user's scripts and units, and the commands in the cluster's own files. */
function scriptLines({ sources, keepalived, drbd }: Configuration): Line[] {
  const isCommand = ({ text }: Line): boolean => text.includes('>');
  return [
    ...sources.filter(({ kind, text }) => kind === 'verbatim' && !otherLanguage.test(text)).flatMap(linesOf),
    // In these files, the whole command is quoted.
    ...[...(keepalived?.lines ?? []), ...(drbd?.lines ?? [])]
      .filter(isCommand)
      .map(({ text, at }) => ({ text: text.replaceAll('"', ' '), at })),
  ];
}

/** Creates the folders: those on the cluster's disks once, and the others at every boot. */
export function prepareScriptFolders({ servers, storage, addCaveat }: Layout): Preparation {
  const isOnClusterDisk = (folder: string): boolean =>
    storage.mounts.some(({ directory }) => isBelow(folder, directory));
  const create = (folder: string): string => `mkdir -p -m 777 ${shellQuote(folder)}`;
  const byServer = servers.map(({ node, configuration }) => {
    const { folders, unknown } = foldersWrittenBy(scriptLines(configuration));
    for (const { text, at } of folders)
      addCaveat(
        at,
        `The twin creates ${text}, because a script writes to it. Check that every server has it.`,
      );
    for (const { text, at } of unknown) {
      const what = `the redirection to ${text}, whose folder the twin may lack`;
      addCaveat(at, `lab cannot tell which folder ${text} is in, so writing to it may fail in the twin.`, {
        what,
        when: always,
        isHarsher: true,
      });
    }
    return [node, [...new Set(folders.map(({ text }) => text))]] as const;
  });
  const local = byServer
    .map(([node, folders]) => [node, folders.filter((each) => !isOnClusterDisk(each)).map(create)] as const)
    .filter(([, commands]) => commands.length > 0);
  return {
    steps: local.length === 0 ? [] : bootScriptSteps('folders', new Map(local), managerUnits),
    initialData: [...new Set(byServer.flatMap(([, folders]) => folders.filter(isOnClusterDisk)))].map(create),
  };
}
