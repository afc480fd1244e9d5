import { secondsUntilRepair } from '../../lab/results/clients/final-repair.ts';
import { withoutNumbers, type Quote } from '../../lab/software/log-lines.ts';
import { hasLoss, type RunRecord } from '../../lab/results/record.ts';
import { longWaitMs } from '../../lab/explain/evidence/events.ts';
import { runOf } from '../../lab/explain/evidence/run.ts';
import { outagesOf, type Outage } from '../../lab/explain/outages.ts';
import { happeningsOf } from '../../lab/explain/story/happenings.ts';
import { withNeededSteps } from '../../lab/explain/story/outage-story.ts';
import { isTrouble, topicOf, type StoryLine } from '../../lab/explain/story/story-line.ts';
import { moment } from '../shared/figures.ts';
import { lengthOf } from './stall-sentences.ts';
import { seesOnlyClients } from './measurement.ts';
import { failedStallCheck, mainOutage } from '../../lab/explain/main-outage.ts';

/** The story of an outage: its timeline of events, as reports show it. */
export interface Story {
  title: string;
  /** The time in the run from which its rows count. */
  startMs: number;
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
    const rows = rowsOf(withNeededSteps(storyLines), 0);
    return [{ title, startMs: 0, seconds: 0, windows: [], isMain: true, rows }];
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
      startMs,
      seconds,
      windows: windows.map(({ name }) => name),
      isMain: outage === main,
      rows: withRepairRow(outage, record),
    };
  });
}

export const mainStory = (record: RunRecord): Story | undefined =>
  storiesOf(record).find(({ isMain }) => isMain);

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
  const byTopic = Map.groupBy(story, topicOf);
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
