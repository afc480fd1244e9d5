import { UsageError } from '../util/errors.ts';
import { durationMs } from '../util/time/duration.ts';

/**
 * `verbatim` files, such as scripts, can be copied to the twin as they are. `versions` files list installed
 * packages. `nfs-state` is the target of the link /var/lib/nfs.
 */
export type Kind =
  | 'cib'
  | 'crmsh'
  | 'pcs'
  | 'pcs-config'
  | 'corosync'
  | 'sbd'
  | 'ha.cf'
  | 'haresources'
  | 'keepalived'
  | 'drbd'
  | 'exports'
  | 'nfs.conf'
  | 'nfs-variables'
  | 'nfs-state'
  | 'hosts'
  | 'hostname'
  | 'lvm'
  | 'fstab'
  | 'lab.yaml'
  | 'versions'
  | 'verbatim';

/** The kinds of files that hold Pacemaker's configuration, the most reliable first. */
export const pacemakerKinds: readonly Kind[] = ['cib', 'crmsh', 'pcs-config', 'pcs'];

/** The kinds of files that define a cluster. The input must have at least one such file. */
export const clusterKinds = [...pacemakerKinds, 'ha.cf', 'haresources', 'corosync', 'keepalived', 'drbd'];

/** One of the user's files, with \n as line ending, and with its secrets replaced. */
export interface Source {
  /** The path relative to the folder or archive that was given. */
  file: string;
  /**
   * For a here-document: the path that it is written to. `file` is then the script, whose other lines are
   * blank in `text`.
   */
  path?: string;
  kind: Kind;
  text: string;
  /**
   * For a script of crmsh: the lines that crmsh receives, in that order. In a loop, several have one place.
   */
  lines?: Line[];
  /** True for a script that another script runs only under some condition. */
  mayNotRun?: boolean;
}

export function sourcesOf({ sources }: { sources: readonly Source[] }, ...kinds: Kind[]): Source[] {
  return sources.filter(({ kind }) => kinds.includes(kind));
}

/** A position in the user's files. Lines count from 1. */
export interface Place {
  file: string;
  line: number;
}

export const firstLineOf = (file = ''): Place => ({ file, line: 1 });

/** One setting from any kind of configuration file, with the place where it is set. */
export interface Option {
  name: string;
  value: string;
  at: Place;
}

export interface Line {
  text: string;
  at: Place;
}

/** A part of a text, by the positions of its characters. `to` is the first one after it. */
export interface Span {
  from: number;
  to: number;
}

/** A word or a line. Its span is in the text of all the lines that were parsed, joined with newlines. */
export type Token = Line & Span;

/** What lab could not check, and how the user can change that. */
export type Unchecked = Line & { remedy: string };

/** Returns the name of the file. For a here-document, that is the file that the script writes. */
export function nameOf({ file, path = file }: Source): string {
  return path.slice(path.lastIndexOf('/') + 1);
}

export function linesOf({ file, text, lines }: Pick<Source, 'file' | 'text' | 'lines'>): Line[] {
  return lines ?? text.split('\n').map((each, n) => ({ text: each, at: { file, line: n + 1 } }));
}

/** Returns a source that consists of these lines. In its `text`, each of them has its original number. */
export function withLines(source: Source, lines: Line[]): Source {
  const numbered = source.text.split('\n').map((): string[] => []);
  for (const { text, at } of lines) numbered[at.line - 1]?.push(text);
  return { ...source, lines, text: numbered.map((each) => each.join('; ')).join('\n') };
}

/** Removes a comment that starts with a # outside of double quotes. */
export function uncommented(line: string): string {
  return line.replace(/"[^"]*"|#.*/g, (found) => (found.startsWith('#') ? '' : found));
}

/**
 * Returns all lines, trimmed and without their comments.
 * @param clean removes the comment at the end of a line
 */
export function codeLinesOf(lines: readonly Line[], clean = uncommented): Token[] {
  let start = 0;
  return lines.map(({ text: whole, at }) => {
    const code = clean(whole).trimEnd();
    const text = code.trimStart();
    const to = start + code.length;
    start += whole.length + 1;
    return { text, at, from: to - text.length, to };
  });
}

/** The lines of one statement, without the backslashes that join them. */
export type ContinuedLines = [Token, ...Token[]];

/** Returns the lines of each statement that is not empty. */
export function continuedLinesOf(lines: readonly Line[], clean = uncommented): ContinuedLines[] {
  const statements: ContinuedLines[] = [];
  let continues = false;
  for (const line of codeLinesOf(lines, clean)) {
    const text = line.text.replace(/\\$/, '');
    const part = { ...line, text, to: line.from + text.length };
    if (continues) statements.at(-1)?.push(part);
    else statements.push([part]);
    continues = text !== line.text;
  }
  return statements.filter((parts) => parts.some(({ text }) => text !== ''));
}

export function joinedLine(parts: ContinuedLines): Line {
  const text = parts.map((each) => each.text).join(' ');
  return { text: text.trim(), at: parts[0].at };
}

/**
 * Returns the lines that are not empty: trimmed, without comments, and joined where one ends with a
 * backslash.
 */
export function statementsOf(source: Pick<Source, 'file' | 'text'>, clean = uncommented): Line[] {
  return continuedLinesOf(linesOf(source), clean).map(joinedLine);
}

/** Returns the last option with one of these names, because a later option overrides an earlier one. */
export function optionOf(options: readonly Option[] | undefined, ...names: string[]): Option | undefined {
  return options?.findLast(({ name }) => names.includes(name));
}

export function valueOf(options: readonly Option[] | undefined, ...names: string[]): string | undefined {
  return optionOf(options, ...names)?.value;
}

export function isOn(value: string | undefined): boolean {
  return /^(?:on|y|yes|true|1)$/i.test(value ?? '');
}

export function isOff(value: string | undefined): boolean {
  return /^(?:off|no?|false|0)$/i.test(value ?? '');
}

/**
 * Parses a time of heartbeat or Pacemaker, such as 500ms, 10, 2min or PT1M30S; NaN if the value is not a
 * time.
 */
export function secondsOf(value: string): number {
  const isIso = /^P(?=.*\d)(?:\d+D)?(?:T(?:\d+H)?(?:\d+M)?(?:\d+S)?)?$/.test(value);
  const isPlain = /^[\d.]+\s*(?:ms|s|m|h)?(?:ec|in|r)?$/i.test(value);
  return isIso || isPlain ? durationMs(value) / 1000 : NaN;
}

/** Returns a pattern that matches this name as a whole word. */
export function wordPattern(name: string): string {
  return `(?<![\\w.-])${RegExp.escape(name)}(?![\\w.-])`;
}

export function placeText({ file, line }: Place): string {
  return `${file}:${line}`;
}

/** A file contains something that the cluster software would refuse, or that `lab` cannot read. */
export class UnreadableError extends UsageError {
  readonly at: Place;
  readonly reason: string;

  constructor(at: Place, reason: string, hint: string) {
    super(`${placeText(at)}: ${reason}`, hint);
    this.at = at;
    this.reason = reason;
  }
}

export function unreadable(at: Place, cause: string, hint: string): UnreadableError {
  return new UnreadableError(at, cause, hint);
}
