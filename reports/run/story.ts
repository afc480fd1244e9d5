import { secondsUntilRepair } from '../../lab/results/clients/final-repair.ts';
import { withoutNumbers, type Quote } from '../../lab/software/log-lines.ts';
import { hasLoss, type RunRecord } from '../../lab/results/record.ts';
import { longWaitMs } from '../../lab/explain/evidence/events.ts';
import { runOf } from '../../lab/explain/evidence/run.ts';
import { outagesOf, type Outage } from '../../lab/explain/outages.ts';
import { happeningsOf } from '../../lab/explain/story/happenings.ts';
import { withNeededSteps } from '../../lab/explain/story/outage-story.ts';
import { isTrouble, topicOf, type StoryLine } from '../../lab/explain/story/story-line.ts';
import { groupBy } from '../../lab/util/group-by.ts';
import { printable } from '../../lab/util/text/printable.ts';
import { moment } from '../shared/figures.ts';
import { hanging, type Screen } from '../shared/terminal-text.ts';
import { lengthOf } from './stall-sentences.ts';
import { seesOnlyClients } from './measurement.ts';
import { failedStallCheck, mainOutage } from '../../lab/explain/main-outage.ts';

/** The story of an outage: its timeline of events, as reports show it. */
export interface Story {
  title: string;
  /** The length of the outage; 0 for problems in a run without an outage. */
  seconds: number;
  /** The names of the windows that measured the outage. */
  windows: string[];
  /** True for the one story that the terminal report shows. */
  isMain: boolean;
  rows: StoryRow[];
}

export interface StoryRow {
  /**
   * Seconds since the outage began (negative for earlier events), or since the run began if it had no outage.
   */
  at: number;
  event: string;
  /** The timer or setting behind the event; may be empty. */
  note: string;
  /** What the software logged, or the operator's command. */
  quotes?: string[];
  /** Decides whether the row is kept when space is short. `trigger` is a fault or an operator's command. */
  category?: StoryLine['category'];
  /** A later row makes no sense without this one, so it is kept too. */
  isNeeded?: boolean;
}

/** Returns the stories of the outages that phases alone do not explain, in order of time. */
export function storiesOf(record: RunRecord): Story[] {
  if (seesOnlyClients(record)) return [];
  const outages = outagesOf(record);
  const storyLines = happeningsOf(runOf(record));
  const hasLostWrites = storyLines.length > 0 && hasLoss(record.clients);
  if (outages.length === 0 && (hasLostWrites || storyLines.some(isTrouble))) {
    const title = 'What happened (times count from the start of the run)';
    return [{ title, seconds: 0, windows: [], isMain: true, rows: rowsOf(withNeededSteps(storyLines), 0) }];
  }
  const worstOutage = mainOutage(record);
  const shown = outages.filter(
    (each) =>
      !each.isClean ||
      (each === worstOutage &&
        failedStallCheck(record) &&
        (each.causes.length > 0 || each.windows[0]?.phases.length === 1)),
  );
  const main =
    shown.find(({ story }) => story.some(({ risksData }) => risksData)) ??
    shown.find((each) => each === worstOutage) ??
    shown.find(({ story }) => story.some(isTrouble));
  return shown.map((outage) => {
    const { service, seconds, startMs, windows } = outage;
    const length = lengthOf(outage, record);
    return {
      title: `Outage${service === undefined ? '' : ` of ${service}`}: ${length}, starting ${moment(startMs)} into the run`,
      seconds,
      windows: windows.map(({ name }) => name),
      isMain: outage === main,
      rows: withRepairRow(outage, record),
    };
  });
}

/** Returns the rows of an outage, and marks the moment from which the cluster had lab's help. */
function withRepairRow(outage: Outage, record: RunRecord): StoryRow[] {
  const rows = rowsOf(outage.story, outage.startMs);
  const at = secondsUntilRepair(record, outage);
  if (at === undefined) return rows;
  const row: StoryRow = {
    at,
    event: 'lab steps in to repair the cluster',
    note: '',
    quotes: [],
    category: 'trigger',
  };
  return [...rows.filter((each) => each.at < at), row, ...rows.filter((each) => each.at >= at)];
}

/**
 * Builds the rows of a story. An event that occurs three times or more gets one row with a count. Each log
 * line is quoted only once, but a command is always shown.
 */
export function rowsOf(story: readonly StoryLine[], zeroMs: number): StoryRow[] {
  const seen = new Set<string>();
  const isFirstTime = (text: string): boolean => {
    if (seen.has(text)) return false;
    seen.add(text);
    return true;
  };
  const at = (ms: number): number => Math.round(ms - zeroMs) / 1000;
  const quoted = ({ node, program, text, times, atMs }: Quote, row: StoryLine): string => {
    const source = row.category === 'trigger' ? '' : [node, program].filter(Boolean).join(' ');
    const needsOwnTime = atMs !== undefined && Math.abs(atMs - row.atMs) >= longWaitMs;
    const when = atMs === -Infinity ? 'before the run' : `at ${at(atMs ?? 0).toFixed(1)} s`;
    const note = times > 1 ? ` (${times}+ times)` : needsOwnTime ? ` (${when})` : '';
    return (source && `${source}: `) + text + note;
  };
  const byTopic = groupBy(story, topicOf);
  return story.flatMap((storyLine) => {
    const { atMs, text, setting = '', quotes = [], category, isNeeded } = storyLine;
    const same = storyLine.event === undefined ? [] : (byTopic.get(topicOf(storyLine)) ?? []);
    if (same.length > 2 && same[0] !== storyLine) return [];
    const count =
      same.length > 2 ? ` (${same.length} times, until ${at(same.at(-1)?.atMs ?? 0).toFixed(1)} s)` : '';
    const lines = quotes
      .filter((each) => category === 'trigger' || isFirstTime(withoutNumbers(each.text)))
      .map((each) => quoted(each, storyLine));
    const note = isFirstTime(setting) ? setting : '';
    return {
      at: at(atMs),
      event: text + count,
      note,
      quotes: lines,
      category,
      ...(isNeeded && { isNeeded }),
    };
  });
}

/** If less room than this is left beside an event, its note moves to the next line. */
const minNoteWidth = 40;

/** Renders rows with their times, notes and quotes. @param wraps if false, each quote is cut to one line */
export function timelineLines(rows: readonly StoryRow[], { width, paint }: Screen, wraps = true): string[] {
  const noted = rows.filter(({ note }) => note !== '');
  const eventWidth = Math.max(
    0,
    ...noted.map(({ event }) => printable(event).length).filter((each) => each < width / 2),
  );
  const dim = (lines: readonly string[]): string[] => lines.map((line) => paint('dim', line));
  const indent = ' '.repeat(13);
  return rows.flatMap(({ at, event, note, quotes = [], category }) => {
    const time = `${`${(Math.abs(at) < 0.05 ? 0 : at).toFixed(1)} s`.padStart(9)}  `;
    const lead = `${time}${printable(event).padEnd(eventWidth)}   `;
    const [command] = category === 'trigger' ? quotes.map(printable) : [];
    if (command !== undefined && lead.length + command.length <= width) return lead + paint('dim', command);
    const quoteLines = quotes.flatMap((quote) => {
      const line = indent + printable(quote);
      if (wraps) return hanging(indent, quote, width);
      // Shorten a long log line in the middle, because its end often gives the reason. Shorten a command at
      // its end.
      const tail = command === undefined ? line.slice(-width / 4) : '';
      return line.length > width ? `${line.slice(0, width - tail.length - 1)}…${tail}` : line;
    });
    if (note === '' || lead.length + Math.min(note.length, minNoteWidth) > width)
      return [
        ...hanging(time, event, width),
        ...(note === '' ? [] : dim(hanging(indent, note, width))),
        ...dim(quoteLines),
      ];
    const [first = '', ...rest] = hanging(lead, note, width);
    return [lead + paint('dim', first.slice(lead.length)), ...dim(rest), ...dim(quoteLines)];
  });
}

/**
 * One way to shorten a story. The last row, rows with quotes and needed rows are kept whatever their
 * category.
 */
interface DetailLevel {
  omits: StoryRow['category'][];
  keepsRowsWithNotes?: boolean;
  maxQuotes?: number;
  wraps?: boolean;
}

const essentials: DetailLevel = { omits: ['detail', 'step'], keepsRowsWithNotes: true, wraps: true };
/** From the most detailed to the least. The first level whose lines fit is used. */
const detailLevels: DetailLevel[] = [
  { omits: [], wraps: true },
  { omits: ['detail'], wraps: true },
  essentials,
  { omits: ['detail'] },
  { omits: ['detail', 'step'], keepsRowsWithNotes: true },
  { omits: ['detail', 'step'], keepsRowsWithNotes: true, maxQuotes: 1 },
  { omits: ['detail', 'step', 'repair'], maxQuotes: 1 },
];

function linesAt(rows: StoryRow[], level: DetailLevel, screen: Screen): string[] {
  const { omits, keepsRowsWithNotes = false, maxQuotes = 2, wraps = false } = level;
  const kept = rows
    .map((row) => ({ ...row, quotes: row.quotes?.slice(0, maxQuotes) ?? [] }))
    .filter(
      ({ quotes, category, note, isNeeded }, n) =>
        n === rows.length - 1 ||
        isNeeded === true ||
        quotes.length > 0 ||
        !omits.includes(category) ||
        (note !== '' && keepsRowsWithNotes),
    );
  return timelineLines(kept, screen, wraps);
}

/**
 * Returns how many lines a story needs if routine events of a takeover (`step`) and minor events (`detail`)
 * are omitted.
 */
export const essentialHeight = ({ rows }: Story, screen: Screen): number =>
  1 + linesAt(rows, essentials, screen).length;

/**
 * The rest of a report may not push a story below this length, because its last rows often explain the harm.
 */
const minStoryLines = 12;

/**
 * Fits a story into about `maxLines` lines by dropping minor rows. If it is still too long, refers to
 * `lab explain`.
 */
export function renderStory({ title, rows }: Story, maxLines: number, screen: Screen): string[] {
  const versions = detailLevels.map((level) => linesAt(rows, level, screen));
  const shortest = versions.at(-1) ?? [];
  const room = Math.max(maxLines - 1, Math.min(minStoryLines, shortest.length));
  const lines = versions.find(({ length }) => length <= room) ?? truncated(shortest, rows, room, screen);
  return [screen.paint('bold', printable(title)), ...lines];
}

/** The indentation of the lines that continue a wrapped event. */
const eventIndent = ' '.repeat(11);

/**
 * Cuts the lines of a story to `room` lines. If that drops the last command, appends it, because it may be
 * what ended the outage.
 */
function truncated(lines: string[], rows: readonly StoryRow[], room: number, screen: Screen): string[] {
  const command = rows.findLast(({ category, quotes = [] }) => category === 'trigger' && quotes.length > 0);
  const commandLines = timelineLines(command ? [command] : [], screen, false);
  const isCommandKept = lines.lastIndexOf(commandLines.at(-1) ?? '') < room - 1;
  const appended = isCommandKept ? [] : commandLines;
  const continuesEvent = (line: string): boolean => line.search(/\S/) === eventIndent.length;
  const cutAt = lines.findLastIndex((line, n) => n < room - appended.length && !continuesEvent(line));
  return [...lines.slice(0, cutAt), `${eventIndent}lab explain has the rest`, ...appended];
}
