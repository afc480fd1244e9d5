import { mainOutage } from '../../../lab/explain/main-outage.ts';
import type { RunRecord } from '../../../lab/results/record.ts';
import { indented, line, section, timeline } from '../../document/blocks.ts';
import { except } from '../../document/formats.ts';
import type { Content, Text, Timeline, TimelineRow } from '../../document/model.ts';
import { tableOf } from '../../document/table.ts';
import { heightOf } from '../../document/terminal.ts';
import { code, cutAfter } from '../../document/text.ts';
import {
  inspectionViewsOf,
  isEdit,
  isNotKnown,
  type InspectionRow,
  type InspectionView,
} from '../differences.ts';
import { mainStory, storiesOf, type Story, type StoryRow } from '../story.ts';

/** The story of each outage that was not a clean takeover, and what differed from the healthy cluster. */
export function storySection(record: RunRecord): Content {
  const content = [
    storiesOf(record).map(({ title, rows, startMs }) =>
      section(title, timeline(title, rows.map(timelineRow), { startMs })),
    ),
    inspectionViewsOf(record).map((inspection) => differenceSection(inspection)),
  ];
  return section(except('terminal', 'What happened'), content, { id: 'story' });
}

function timelineRow({ at, event, note, quotes = [], category }: StoryRow): TimelineRow {
  return { seconds: at, event, note, quotes, isCommand: category === 'trigger' && quotes.length > 0 };
}

const maxDifferences = 4;

export function mainDifferenceSection(record: RunRecord): Content {
  const inspection = mainStory(record) && inspectionViewsOf(record).find(({ isMain }) => isMain);
  if (inspection === undefined) return [];
  // That nothing differs is only worth saying if the cause is not known.
  const isCauseKnown = mainOutage(record)?.causes.some(({ strength }) => strength !== 'symptom') === true;
  return inspection.rows.length === 0 && isCauseKnown ? [] : differenceSection(inspection, maxDifferences);
}

/**
 * With `maxRows`, each difference is cut to one line, or two for a file, and the rest is left to `lab explain`.
 * A reason is never cut.
 */
export function differenceSection({ title, rows }: InspectionView, maxRows = Infinity): Content {
  if (rows.length === 0)
    return section(title, indented(line('Nothing that lab inspects, apart from what a takeover changes.')));
  const shown = rows.length > maxRows ? rows.slice(0, maxRows - 1) : rows;
  const hidden = rows.slice(shown.length);
  const found = (row: InspectionRow): Text => {
    const maxLines = maxRows === Infinity || isNotKnown(row) ? Infinity : isEdit(row) ? 2 : 1;
    return cutAfter(maxLines, [except('page', `${row.what}: `), code(row.text)]);
  };
  const differences = tableOf(title, shown, [
    [{ head: except('terminal', 'Machine') }, ({ machine }) => machine],
    [{ head: 'Difference', only: 'page' }, ({ what }) => what],
    [{ head: except('terminal', 'Found'), wraps: true }, found],
  ]);
  const rest = [
    `lab explain has ${hidden.length} more`,
    hidden.some(isNotKnown) && ', including what is not known',
  ];
  return section(title, indented([differences, hidden.length > 0 && line(rest)]));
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
  /** Keeps only this many of the faults and commands that came before the outage. */
  maxEarlierTriggers?: number;
}

const essentials: DetailLevel = { omits: ['detail', 'step'], keepsRowsWithNotes: true, wraps: true };
const leastDetail: DetailLevel = { omits: ['detail', 'step', 'repair'], maxQuotes: 1, maxEarlierTriggers: 2 };
/** From the most detailed to the least. The first level whose lines fit is used, or else `leastDetail`. */
const detailLevels: DetailLevel[] = [
  { omits: [], wraps: true },
  { omits: ['detail'], wraps: true },
  essentials,
  { omits: ['detail'] },
  { omits: ['detail', 'step'], keepsRowsWithNotes: true },
  { omits: ['detail', 'step'], keepsRowsWithNotes: true, maxQuotes: 1 },
];

function timelineAt({ title, rows }: Story, level: DetailLevel): Timeline {
  const { omits, keepsRowsWithNotes = false, maxQuotes = 2, wraps = false } = level;
  const earlier = rows.filter(({ at, category }) => at < 0 && category === 'trigger');
  const leftOut = earlier.slice(0, -(level.maxEarlierTriggers ?? Infinity));
  const kept = rows
    .filter((row) => !leftOut.includes(row))
    .map((row) => ({ ...row, quotes: row.quotes?.slice(0, maxQuotes) ?? [] }))
    .filter(
      ({ quotes, category, note, isNeeded }, n) =>
        n === rows.length - 1 ||
        isNeeded === true ||
        quotes.length > 0 ||
        !omits.includes(category) ||
        (note !== '' && keepsRowsWithNotes),
    );
  return timeline(title, kept.map(timelineRow), { cutsQuotes: !wraps });
}

/**
 * Returns how many lines a story needs if routine events of a takeover (`step`) and minor events (`detail`)
 * are omitted.
 */
export function essentialHeight(story: Story, width: number): number {
  return 1 + heightOf(timelineAt(story, essentials), width);
}

/**
 * The rest of a report may not push a story below this length, because its last rows often explain the harm.
 */
const minStoryLines = 12;

/**
 * Fits a story into about `maxLines` lines by dropping minor rows. If it is still too long, refers to
 * `lab explain`.
 */
export function shortenedStory(story: Story, maxLines: number, width: number): Content {
  const shortest = timelineAt(story, leastDetail);
  const room = Math.max(maxLines - 1, Math.min(minStoryLines, heightOf(shortest, width)));
  const fitting = detailLevels
    .map((level) => timelineAt(story, level))
    .find((each) => heightOf(each, width) <= room);
  return section(
    story.title,
    fitting ?? { ...shortest, limit: { lines: room, notice: 'lab explain has the rest' } },
  );
}
