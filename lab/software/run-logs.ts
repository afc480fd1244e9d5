import { withoutSecrets } from '../util/text/secrets.ts';
import { withDetails } from './event-details.ts';
import { templateOf, withoutNumbers } from './log-lines.ts';
import type { HealthyLine, RunRecord } from '../results/record.ts';
import type { TimelineEvent } from '../results/events/timeline.ts';
import { highest } from '../results/figures.ts';
import { parseLog, type LogLine } from './syslog.ts';
import { reportsProgress, reportsTrouble } from './trouble.ts';

/** A record keeps at most this many lines that differ only in numbers. */
const maxSimilarLines = 200;
/** A record keeps at most this many lines in total. */
const maxLines = 5000;

/** Returns true if a file of a run is a log in the format of syslog. */
export const isLog = (file: string): boolean =>
  /^nodes\/\w[\w.-]*\/(?!console|pacemaker)[\w.-]*log$/.test(file);

/** A record keeps at most this many lines of the healthy cluster. */
const maxHealthyLines = 300;

/**
 * Returns the lines of a run that a report may need, apart from lines that are already events, and the
 * problems that were logged before the run.
 * @param logs texts by their paths, `nodes/<node>/…`; the logs of one node may overlap
 * @param timeBeforeRun returns the (negative) time on the run's clock of a line that was logged before the
 *   run began
 */
export function logsOfRun(
  run: Pick<RunRecord, 'events' | 'durationMs'>,
  logs: readonly (readonly [file: string, log: string])[],
  timeBeforeRun: (line: LogLine) => number | undefined = () => undefined,
): { logs: TimelineEvent[]; healthyLogs: HealthyLine[] } {
  const lines = logs.flatMap(([file, log]) => parseLog(file.split('/')[1] ?? '', log));
  const distinct = [...new Map(lines.map((line) => [`${line.atMs} ${keyOf(line)}`, line])).values()];
  const offsetOf = clockOffsets(distinct, run.events, timeBeforeRun);
  const earlier = distinct.filter((line) => line.atMs + offsetOf(line) < 0);
  return { logs: notableLines(run, distinct, offsetOf), healthyLogs: healthyLinesOf(earlier) };
}

export const runLogsOf = (...parts: Parameters<typeof logsOfRun>): TimelineEvent[] =>
  logsOfRun(...parts).logs;

/** Returns the last line for each kind of problem on each node. */
export function healthyLinesOf(lines: readonly LogLine[]): HealthyLine[] {
  const byKind = new Map(
    lines.filter(reportsTrouble).map((line) => [`${line.node} ${templateOf(line.text)}`, line]),
  );
  return [...byKind.values()]
    .slice(-maxHealthyLines)
    .map(({ node = '', text }) => ({ node, text: withinLimits(text) }));
}

const withinLimits = (text: string): string => withoutSecrets(text.slice(0, 4000)).slice(0, 400);

/**
 * Returns the lines that show something, or report trouble or progress, within the limits of a record.
 * @param offsetOf returns what must be added to the time of a line, to put it on the clock of the run
 */
export function notableLines(
  { events, durationMs }: Pick<RunRecord, 'events' | 'durationMs'>,
  lines: readonly LogLine[],
  offsetOf: (line: LogLine) => number,
): TimelineEvent[] {
  const known = new Set(events.map(keyOf));
  const counts = new Map<string, number>();
  return lines
    .filter((line) => !known.has(keyOf(line)))
    .map((line) =>
      withDetails({
        ...line,
        source: line.source === 'kernel' ? 'kernel' : 'cluster',
        kind: 'log',
        uncertaintyMs: 0,
      } as const),
    )
    .filter((line) => line.shows !== undefined || reportsTrouble(line) || reportsProgress(line))
    .map((line) => ({ ...line, atMs: Math.round(line.atMs + offsetOf(line)) }))
    .filter(({ atMs }) => atMs >= 0 && atMs <= durationMs)
    .sort((a, b) => a.atMs - b.atMs)
    .filter(({ text }) => {
      counts.set(withoutNumbers(text), (counts.get(withoutNumbers(text)) ?? 0) + 1);
      return (counts.get(withoutNumbers(text)) ?? 0) <= maxSimilarLines;
    })
    .slice(0, maxLines)
    .map((line) => ({ ...line, text: withinLimits(line.text) }));
}

/**
 * Identifies a line by node and text. The program's name is stripped, because events do not always include
 * it.
 */
const keyOf = ({ node = '', text }: Omit<LogLine, 'atMs'>): string =>
  `${node} ${text.replace(/^(?:[^\s:]+: +)+/, '')}`;

/**
 * Returns a function that gives the offset from a line's timestamp to run time; NaN if unknown. The offset is
 * known for the last line before the run, and for lines that were also recorded as events. A boot or a pause
 * changes the offset, so the nearest such line of the same node is used.
 */
function clockOffsets(
  lines: readonly LogLine[],
  events: readonly TimelineEvent[],
  timeBeforeRun: (line: LogLine) => number | undefined,
): (line: LogLine) => number {
  const linesByKey = Map.groupBy(lines, keyOf);
  const pairs = events.map((event) =>
    (linesByKey.get(keyOf(event)) ?? [])
      .slice(-10)
      .map(({ atMs }) => ({ node: event.node, atMs, offsetMs: event.atMs - atMs })),
  );
  // An event may match several log lines with the same text, so pick the offset that most matches agree on,
  // to 100 ms.
  const bucketOf = ({ offsetMs }: { offsetMs: number }): string => String(Math.round(offsetMs / 100));
  const votes = Map.groupBy(pairs.flat(), bucketOf);
  const votesFor = (pair: { offsetMs: number }): number => votes.get(bucketOf(pair))?.length ?? 0;
  const earlier = lines
    .map((line) => ({ node: line.node, atMs: line.atMs, offsetMs: (timeBeforeRun(line) ?? NaN) - line.atMs }))
    .filter(({ offsetMs }) => !Number.isNaN(offsetMs))
    .sort((a, b) => a.atMs - b.atMs);
  const atStart = [...new Map(earlier.map((each) => [each.node, each])).values()];
  // On a tie, prefer the latest line, because the run is at the end of the log. Use an offset only if a
  // second line agrees with it. If no line from before the run gives an offset, keep the best one anyway.
  const matched = pairs
    .flatMap((each) => each.sort((a, b) => votesFor(b) - votesFor(a) || b.atMs - a.atMs).slice(0, 1))
    .sort((a, b) => votesFor(b) - votesFor(a))
    .filter((pair, n) => votesFor(pair) > 1 || (n === 0 && atStart.length === 0));
  const anchors = [...matched, ...atStart];
  const anchorsOfNode = Map.groupBy(anchors, ({ node }) => node);
  return ({ node, atMs }) => {
    const nearest = highest(anchorsOfNode.get(node) ?? [], (each) => -Math.abs(each.atMs - atMs));
    return (nearest ?? anchors[0])?.offsetMs ?? NaN;
  };
}
