import { basename, join } from 'node:path/posix';
import { argumentsOf, type OutputFile, type ShellCommand, type Text } from '../model/shell-command.ts';
import { readScript } from './read-script.ts';

/** A part of a script. Its lines keep the numbers that they have in the script. */
export interface Part {
  /** The file to which the script writes this text; absent for the script itself. */
  path?: string;
  text: string;
}

/** A command that changes a file in a way that lab does not follow. */
export interface FileChange {
  path: string;
  line: number;
  /** The here-document, if the command may or may not write one. */
  uncertainText?: string;
}

/** Splits a script into its own commands, followed by the files that it surely writes with here-documents. */
export function partsOf(script: string): Part[] {
  if (!script.includes('<<')) return [{ text: script }];
  const { commands } = readScript(script);
  const lines = script.split('\n');
  const bodies = commands.filter((each) => documentTargetsOf(each).length > 0).flatMap(documentOf);
  const inBody = new Set(bodies.map(({ line }) => line));
  const written = [...writesOf(commands, () => false).files].map(([path, body]) => {
    const byLine = new Map(body.map(({ line, text }) => [line, text]));
    return { path, text: lines.map((_, n) => byLine.get(n + 1) ?? '').join('\n') };
  });
  return [{ text: lines.map((line, n) => (inBody.has(n + 1) ? '' : line)).join('\n') }, ...written];
}

/**
 * Returns the files that commands surely write with here-documents, and all their other changes to files.
 * @param isSupplied returns true if the user has supplied a file of this name
 */
export function writesOf(
  commands: readonly ShellCommand[],
  isSupplied: (name: string) => boolean,
): { files: Map<string, Text[]>; otherChanges: FileChange[] } {
  const files = new Map<string, Text[]>();
  let otherChanges: FileChange[] = [];
  for (const command of commands.filter(({ runs }) => runs !== 'never')) {
    const targets = documentTargetsOf(command);
    const body = documentOf(command);
    const { line, lastLine, runs } = command;
    if (targets.length === 0)
      for (const path of changedFiles(command, isSupplied)) otherChanges.push({ path, line: lastLine });
    for (const { path, appends } of targets) {
      const earlier = files.get(path);
      const whole = appends ? [...(earlier ?? []), ...body] : body;
      if (runs === 'maybe') otherChanges.push({ path, line, uncertainText: joined(body) });
      else if (!keepsLineNumbers(whole)) otherChanges.push({ path, line });
      else {
        if (!appends) otherChanges = otherChanges.filter((each) => each.path !== path);
        // The text that this one replaces may be meant for another server.
        if (!appends && earlier && joined(earlier) !== joined(body)) otherChanges.push({ path, line });
        files.set(path, whole);
      }
    }
  }
  return { files, otherChanges };
}

const documentOf = ({ input }: ShellCommand): Text[] => input?.lines ?? [];
const joined = (lines: readonly Text[]): string => lines.map(({ text }) => text).join('\n');

/** Returns false if a loop, a function or a variable puts the lines in another order than the script has. */
function keepsLineNumbers(lines: readonly Text[]): boolean {
  return lines.every(({ line }, n) => line > (lines[n - 1]?.line ?? 0));
}

/** Returns the files to which a command copies a here-document. */
function documentTargetsOf(command: ShellCommand): OutputFile[] {
  const { program, input } = command;
  const copiesInput =
    program === 'tee' || (program === 'cat' && argumentsOf(command).every((word) => word === '-'));
  return copiesInput && input?.isHereDocument === true ? outputsOf(command) : [];
}

function outputsOf(command: ShellCommand): OutputFile[] {
  const given = command.program === 'tee' ? argumentsOf(command) : [];
  const appends = given.includes('-a') || given.includes('--append');
  const copies = given.filter((word) => !word.startsWith('-')).map((path) => ({ path, appends }));
  return [...copies, ...command.outputs].filter(({ path }) => !path.startsWith('/dev/'));
}

const inPlaceEditors = /^(?:sed|perl|ruby|g?awk)$/;
const inPlaceOption = /^(?:-[a-z0E]*i|--in-place)/;
const otherEditors = /^(?:patch|ed|ex|crudini|sponge)$/;
const copiers = /^(?:s?cp|mv|ln|install|rsync)$/;

/** Returns the words of a command that may name a file that it changes. */
function changedFiles(command: ShellCommand, isSupplied: (name: string) => boolean): string[] {
  const { program } = command;
  const given = argumentsOf(command);
  const isInEtc = (path: string): boolean => path.includes('/etc/');
  const editsInPlace = inPlaceEditors.test(program) && given.some((word) => inPlaceOption.test(word));
  if (editsInPlace || otherEditors.test(program))
    return [...new Set([...given.filter(isInEtc), ...given.slice(-1)])];
  if (copiers.test(program)) return copyTargets(given, isSupplied).filter(isInEtc);
  const named = given.flatMap((word, n) => {
    if (word.startsWith('of=')) return word.slice('of='.length);
    return /^-[oO]$/.test(given[n - 1] ?? '') ? word : [];
  });
  return [...named, ...outputsOf(command).map(({ path }) => path)].filter(isInEtc);
}

function copyTargets(given: readonly string[], isSupplied: (name: string) => boolean): string[] {
  const [from = '', to = ''] = given.slice(-2);
  const isFolder = /(?:\/|\.d|\/etc|\/corosync|\/keepalived)$/.test(to);
  const target = isFolder ? join(to, basename(from)) : to;
  // `cp drbd.conf /etc/` needs no report if the audit has that drbd.conf.
  const isKnown = basename(from) === basename(target) && isSupplied(basename(from));
  const isSamePathOnOtherServer = target.endsWith(`:${from}`);
  return isKnown || isSamePathOnOtherServer ? [] : [target];
}
