import { withoutSecrets } from '../util/text/secrets.ts';
import type { LogLine } from './syslog.ts';
import { exitReasonOf, isAboutOperation, isOutputOf, withoutPacemakerMarks } from './pacemaker/log.ts';
import { reportsTrouble, reportsProgress, isFromManager } from './trouble.ts';

/** A log line as reports quote it, to explain a failure or a wait. */
export interface Quote {
  node: string;
  /** Empty for the kernel. */
  program: string;
  text: string;
  /** True if the line reports a problem, false if it reports progress. */
  isTrouble: boolean;
  /** True if the text is the exit reason that a resource agent gave Pacemaker. */
  isExitReason?: boolean;
  /** How often this line occurs in the period that was searched. There may be more occurrences after it. */
  times: number;
  /** -Infinity for a line from before the run. */
  atMs?: number;
}

/**
 * Replaces every number with 0, so that lines that differ only in numbers compare equal. Digits in names such
 * as db1 are kept.
 */
export const withoutNumbers = (text: string): string =>
  text.replace(/(?<![a-z\d])(?:\d[\dxa-f]*|[\da-f]{16,})/g, '0');

/**
 * Returns what a line has in common with others of its kind: it leaves out numbers, ids, times and the
 * program's name, which events do not always include.
 */
export function templateOf(text: string): string {
  return reasonOf({ atMs: 0, text })
    .text.replace(/\b(?:Mon|Tue|Wed|Thu|Fri|Sat|Sun|Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec)\b/g, '0')
    .replace(/\b[\da-f]*\d[\da-fx]*\b|\d+/gi, '0')
    .replace(/0(?:[\s.,:/-]+0)+/g, '0');
}

/** The search for secrets is slow, and many rules ask for the same line. */
const quotes = new WeakMap<LogLine, Quote>();

/** Returns a line as reports quote it, without its severity and without secrets. */
export const reasonOf = (line: LogLine): Readonly<Quote> => quotes.getOrInsertComputed(line, quoteOf);

function quoteOf(line: LogLine): Quote {
  const named =
    line.source === 'kernel'
      ? null
      : /^(?!notice|warning|error|info:)([^\s:]+): (?:\1: )?(.*)$/s.exec(line.text);
  const [, program = '', message = line.text] = named ?? [];
  const plain = message
    .replace(/^(?:notice|info|warn(?:ing)?|error|crit): +/i, '')
    // nginx adds its own time and process, and the whole request.
    .replace(/^[\d/: ]*\[\w+\] \d+#\d+: (?:\*\d+ )?|, client: \S+, server: .*/g, '')
    // This is how rsyslog writes a line break.
    .replaceAll('#012', '; ');
  const text = withoutSecrets(withoutPacemakerMarks(plain).replace(/ {2,}/g, ' '));
  const shortened = text.length > 200 ? `${text.slice(0, 200)}…` : text;
  return { node: line.node ?? '', program, text: shortened, isTrouble: reportsTrouble(line), times: 1 };
}

/**
 * Returns 0 for an exit reason, 0.5 for an application's error, 1 for any other error, 2 for a warning or a problem without a level, and 3 for
 * anything else.
 */
function severityOf(line: LogLine, { isTrouble, isExitReason, program }: Quote): number {
  if (isExitReason === true) return 0;
  // An application knows better than its agent why it gives up.
  if (
    isTrouble &&
    isLogFile(program) &&
    /\b(?:fatal|panic|emerg|error)\b/i.test(line.text.slice(program.length))
  )
    return 0.5;
  const level = /^(?:[^\s:]+: )*?(info|debug|warn(?:ing)?|error|crit|emerg): /i
    .exec(line.text)?.[1]
    ?.toLowerCase();
  if (!isTrouble || level === 'info' || level === 'debug') return 3;
  return level?.startsWith('warn') === true || isFromManager(line) ? 2 : 1;
}

/**
 * Among lines of one severity, those of the resource's agent come first, then those of other programs, the
 * kernel and the manager.
 */
function originRankOf(line: LogLine, isOwn: boolean): number {
  if (isOwn) return 0;
  if (isFromManager(line)) return 3;
  return line.source === 'kernel' ? 2 : 1;
}

/** Returns true for the program of a line from an application's own log file, which is the path of that file. */
export const isLogFile = (program: string): boolean => /^\/[^()]+$/.test(program);

/** The lines of a resource agent begin with its type and the id of its resource. */
export const isAgentLine = (text: string): boolean =>
  /^[\w/.-]+\((?!default\))/.test(text) || isAboutOperation(text);

/**
 * Returns the distinct lines that best explain a failure: an agent's exit reason, then errors, then warnings.
 * A line that only informs is returned only if neither an agent nor a service has reported a problem.
 * @param resource if set, the lines of other agents are left out, and lines that report progress are
 *   considered too
 */
export function reasonsIn(lines: readonly LogLine[], maxCount: number, resource?: string): Quote[] {
  const found = new Map<string, { quote: Quote; severity: number; origin: number }>();
  const progress = resource === undefined ? [] : lines.filter(reportsProgress).reverse();
  const withExitReason = lines.filter(
    (line) => line.text.includes(` for ${resource} on `) && exitReasonOf(line),
  );
  for (const line of new Set([...withExitReason, ...lines.filter(reportsTrouble), ...progress])) {
    const quote = withExitReason.includes(line)
      ? exitReasonQuote(line)
      : { ...reasonOf(line), atMs: line.atMs };
    const { node, program, text, isExitReason = false } = quote;
    const isOwn =
      resource !== undefined &&
      (isExitReason || isLogFile(program) || isAboutResource(resource, program, text));
    if (resource !== undefined && !isOwn && isAgentLine(`${program} ${text}`.trim())) continue;
    const known = found.get(withoutNumbers(text))?.quote;
    if (known === undefined)
      found.set(withoutNumbers(text), {
        quote,
        severity: severityOf(line, quote),
        origin: originRankOf(line, isOwn),
      });
    else if (known.isExitReason === true && known.program === '' && isAgentLine(program))
      known.program = program;
    else if (known.node === node && known.program === program && known.text === text) known.times += 1;
  }
  const all = [...found.values()];
  const hasProblem = all.some(({ severity, origin }) => severity < 3 && origin <= 1);
  return all
    .filter(({ severity }) => severity < 3 || !hasProblem)
    .sort((a, b) => rankOf(a) - rankOf(b))
    .slice(0, maxCount)
    .map(({ quote }) => quote);
}

/**
 * The manager only passes on what an agent has reported, so even the agent's information comes before the
 * manager's warning.
 */
function rankOf({ severity, origin }: { severity: number; origin: number }): number {
  return severity === 3 && origin === 0 ? 22.5 : 10 * severity + origin;
}

function exitReasonQuote(line: LogLine): Quote {
  const { node = '', atMs } = line;
  return {
    node,
    program: '',
    text: exitReasonOf(line) ?? '',
    isTrouble: true,
    isExitReason: true,
    times: 1,
    atMs,
  };
}

/**
 * Returns true if a line is from the agent of a resource, directly or through Pacemaker, or about its unit.
 */
export function isAboutResource(resource: string, program: string, text: string): boolean {
  return (
    isOutputOf(resource, text) ||
    text.startsWith(`${resource}.service: `) ||
    program.split(/[()]/).includes(resource)
  );
}
