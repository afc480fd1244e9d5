import { withStallsUntilRepair } from '../../lab/results/clients/final-repair.ts';
import { phaseColour } from '../../lab/results/phases.ts';
import { onlyConnects, worstOf, writesData, type RunRecord } from '../../lab/results/record.ts';
import type { Script } from '../../lab/results/cluster/twin-facts.ts';
import { count } from '../../lab/util/text/counted.ts';
import { printable } from '../../lab/util/text/printable.ts';
import { sum, shortSeconds } from '../../lab/results/figures.ts';
import { listed } from '../shared/figures.ts';
import {
  aligned,
  hanging,
  paragraphs,
  screenOf,
  titled,
  verdictStyle,
  wrap,
  type Layout,
  type Screen,
  type Style,
} from '../shared/terminal-text.ts';
import { differenceLines, inspectionViewsOf } from './differences.ts';
import { headingOf } from './heading.ts';
import { loadLines } from './load.ts';
import { provisoSentences } from './provisos.ts';
import { remediesOf } from '../../lab/advice/remedies.ts';
import { excerptLines } from './excerpts.ts';
import { isSurprising, predictionLine } from './explain/prediction.ts';
import { confirmedFindings } from '../../lab/advice/confirmed-findings.ts';
import { stallIn } from './stall-sentences.ts';
import { essentialHeight, storiesOf, renderStory, type Story } from './story.ts';
import { phaseParts, type PhasePart } from './phase-parts.ts';
import {
  brokenDetail,
  lockWaitSentence,
  checksNotPassed,
  shownVerdict,
  verdictSentences,
} from './verdict.ts';
import { measurementCaveats, seesOnlyClients } from './measurement.ts';
import { remedyLines, findingLines, savingLines } from './advice-lines.ts';
import { failedStallCheck, mainOutage } from '../../lab/explain/main-outage.ts';
import { bestSaving } from '../../lab/advice/best-saving.ts';
import { splitBrainAdvice } from '../../lab/advice/split-brain.ts';

/**
 * The target height of the report. With the four lines after it, that fills a screen of 30 lines. A long
 * story may exceed it.
 */
const screenLines = 26;
const maxDifferences = 4;

/** Renders a run for a terminal: what happened, the clients, and the phases of the longest stall. */
export function renderTerminal(record: RunRecord, options: Layout, scripts: Script[] = []): string {
  const screen = screenOf(options);
  const sections = sectionsOf(record, screen);
  return record.measurement === undefined
    ? renderOnOneScreen(record, sections, scripts, screen)
    : renderMeasurement(record, sections, screen);
}

/** The parts of a report that are never shortened, and the story, which may be. */
interface Sections {
  story: Story | undefined;
  load: string[];
  differences: string[];
  advice: string[];
}

function sectionsOf(record: RunRecord, screen: Screen): Sections {
  const { width } = screen;
  const story = storiesOf(record).find(({ isMain }) => isMain);
  const findings =
    record.verdict === 'pass' && story === undefined ? [] : findingLines(confirmedFindings(record), width);
  const advice = [
    ...remedyLines(remediesOf(record), width),
    ...findings,
    ...adviceLines(record, width, story !== undefined),
  ];
  const inspection = story && inspectionViewsOf(record).find(({ isMain }) => isMain);
  // That nothing differs is only worth saying if the cause is not known.
  const isNeedless =
    inspection?.rows.length === 0 &&
    mainOutage(record)?.causes.some(({ strength }) => strength !== 'symptom') === true;
  const differences =
    inspection === undefined || isNeedless ? [] : differenceLines(inspection, screen, maxDifferences);
  return { story, load: loadLines(record, screen), differences, advice };
}

/** A measurement cannot simply be repeated, so nothing is left out, however long the report gets. */
function renderMeasurement(
  record: RunRecord,
  { story, load, differences, advice }: Sections,
  screen: Screen,
): string {
  const head = headLines(record, screen, true);
  const details = story === undefined ? stallLines(record, screen) : renderStory(story, screenLines, screen);
  const caveats = measurementCaveats(record).flatMap((sentence) => wrap(sentence, screen.width));
  return paragraphs([head, clientLines(record, screen), details, load, differences, advice, caveats]);
}

/** Renders a run in the lab. The middle of the report gets the room that the other sections leave. */
function renderOnOneScreen(
  record: RunRecord,
  { story, load, differences, advice }: Sections,
  scripts: Script[],
  screen: Screen,
): string {
  const surprises = story === undefined ? missedPredictionLines(record, screen) : [];
  const tail = [load, differences, surprises, advice];
  const heightWithBlankLine = ({ length }: string[]): number => (length === 0 ? 0 : length + 1);
  const roomBeside = (head: string[]): number => screenLines - sum([head, ...tail].map(heightWithBlankLine));
  const fullHead = headLines(record, screen, true);
  if (story === undefined)
    return paragraphs([fullHead, ...tableAndBars(record, roomBeside(fullHead), screen), ...tail]);
  // The story says more than the messages of checks that failed in consequence, so they give way to it.
  const head =
    roomBeside(fullHead) >= essentialHeight(story, screen) ? fullHead : headLines(record, screen, false);
  return paragraphs([head, storyAndExcerpts(record, story, scripts, roomBeside(head), screen), ...tail]);
}

/**
 * Returns the table of clients and the bars of the phases. If the run did not pass and they do not fit, the
 * bars go first, then the table. If a stall was too long, the table goes first, because the bars explain it.
 */
function tableAndBars(record: RunRecord, room: number, screen: Screen): string[][] {
  const table = clientLines(withStallsUntilRepair(record), screen);
  const bars = stallLines(record, screen);
  if (record.verdict === 'pass' || table.length + 1 + bars.length <= room) return [table, bars];
  const moreUseful = failedStallCheck(record) ? bars : table;
  return moreUseful.length <= room ? [moreUseful] : [];
}

/**
 * Renders a story. If the run has failed, minor lines are dropped to make room for excerpts of the user's
 * files.
 */
function storyAndExcerpts(
  record: RunRecord,
  story: Story,
  scripts: Script[],
  room: number,
  screen: Screen,
): string[] {
  const spare = room - essentialHeight(story, screen) - 1;
  const lines =
    record.verdict === 'fail' && confirmedFindings(record).length === 0
      ? excerptLines(record, scripts, spare, screen.width)
      : [];
  const excerpts = titled('From your files', lines, screen.paint);
  return [...renderStory(story, room - excerpts.length, screen), ...excerpts];
}

/** The verdict, what happened, and every check that did not pass. */
function headLines(record: RunRecord, { width, paint }: Screen, withMessages: boolean): string[] {
  const verdict = shownVerdict(record);
  // If the summary already explains a check, list only its name. After an infrastructure failure, leave out
  // the name too.
  const checks = checksNotPassed(record).map((check) =>
    withMessages || record.broken !== null ? check : { ...check, isInSummary: true },
  );
  const summarised = record.broken === null ? checks.filter(({ isInSummary }) => isInSummary) : [];
  const [first = '', ...rest] = verdictSentences(record);
  const label = verdict.toUpperCase();
  const [name = '', ...moreOfName] = wrap(headingOf(record), width - label.length - 2);
  return [
    `${paint(verdictStyle[verdict], label)}  ${paint('bold', name)}`,
    ...moreOfName.map((line) => ' '.repeat(label.length + 2) + paint('bold', line)),
    ...[first, rest.join(' ')].filter(Boolean).flatMap((text) => wrap(text, width)),
    ...provisoSentences(record).flatMap((text) => wrap(text, width)),
    ...brokenDetail(record).flatMap((line) => hanging('  ', line, width)),
    ...(['fail', 'unknown'] as const).flatMap((each) => {
      const names = summarised.filter((check) => check.verdict === each).map(({ name }) => name);
      const lead = `${each}: `;
      const [first = '', ...rest] = hanging(lead, names.join(', '), width);
      return names.length === 0 ? [] : [paint(verdictStyle[each], lead) + first.slice(lead.length), ...rest];
    }),
    ...checks
      .filter(({ isInSummary }) => !isInSummary)
      .flatMap((check) => {
        const lead = `${check.verdict}: `;
        const [first = '', second, third] = hanging(lead, `${check.name}: ${check.message}`, width - 2);
        const rest = second === undefined ? [] : [third === undefined ? second : `${second} …`];
        return [paint(verdictStyle[check.verdict], lead) + first.slice(lead.length), ...rest];
      }),
  ];
}

function clientLines(record: RunRecord, { paint }: Screen): string[] {
  const { clients, windows } = record;
  if (clients.length === 0) return [];
  const countOrUnknown = (writes: number | null): string => (writes === null ? 'unknown' : count(writes));
  const losses: ('lost' | 'damaged')[] = onlyConnects(record) ? [] : ['lost'];
  if (clients.some(({ damaged }) => (damaged ?? 0) > 0)) losses.push('damaged');
  const titles = ['client', ...windows.map(({ name }) => name), 'writes', 'errors', ...losses];
  const rows = clients.map((client) => [
    client.name,
    ...windows.map((window) => stallIn(window, client.name)),
    count(client.operations),
    count(sum(Object.values(client.errors))),
    ...losses.map((kind) => (writesData(client, record) ? countOrUnknown(client[kind]) : '-')),
  ]);
  const [head = '', ...lines] = aligned([titles, ...rows]);
  return [paint('dim', head), ...lines];
}

const maxBarWidth = 20;

/** The setting that shortens the longest stall most, and how long file locks were unavailable. */
function adviceLines(record: RunRecord, width: number, hasStory: boolean): string[] {
  const saving = bestSaving(record, hasStory);
  return [
    ...wrap(splitBrainAdvice(record)?.change ?? '', width),
    ...(saving === undefined ? [] : savingLines(saving, record, width)),
    ...(hasStory ? [] : wrap(lockWaitSentence(record), width)),
  ].filter((line) => line !== '');
}

/**
 * The phases of the longest stall, with bars. Rounds end times rather than durations, so that the figures add
 * up.
 */
function stallLines(record: RunRecord, { width, paint }: Screen): string[] {
  const window = worstOf(record.windows);
  if (window === undefined || (window.stallSeconds ?? 0) < 1 || seesOnlyClients(record)) return [];
  const parts = phaseParts(window);
  if (parts.length < 2 && parts[0]?.name !== 'unexplained') return [];
  const tenths = (ms: number): number => Math.round(ms / 100);
  const rows = parts.flatMap((part) => {
    const { ms, endsAfterMs } = part;
    if (ms === null || endsAfterMs === null) return [];
    const length = tenths(endsAfterMs) - tenths(endsAfterMs - ms);
    return length === 0 ? [] : [{ part, length, label: printable(part.label) }];
  });
  if (rows.length === 0) return [];
  const longest = Math.max(...rows.map(({ length }) => length));
  const labelWidth = Math.max(...rows.map(({ label }) => label.length));
  const ofWindow = window === record.windows[0] ? '' : ` of “${printable(window.name)}”`;
  return [
    paint('bold', `Where the ${shortSeconds(window.stallSeconds ?? 0)}${ofWindow} went`),
    ...rows.flatMap(({ part, length, label }) => {
      const bar = '█'.repeat(Math.max(1, Math.round((length / longest) * maxBarWidth)));
      const seconds = `${(length / 10).toFixed(1)} s`.padStart(7);
      const lead = `  ${label.padEnd(labelWidth)}  ${seconds}  `;
      const [first = '', ...rest] = hanging(`${lead}${bar.padEnd(maxBarWidth)}   `, noteOf(part), width);
      const line = lead + paint(styleOf(part), bar) + first.slice(lead.length + bar.length).trimEnd();
      return [line, ...rest];
    }),
  ];
}

/**
 * Names the setting that determines a phase's length, and the unobserved earlier phases whose time it
 * includes.
 */
function noteOf({ governedBy, includes }: PhasePart): string {
  const included = includes.length === 0 ? [] : [`includes ${listed(includes)}`];
  return [...(governedBy === undefined ? [] : [governedBy]), ...included].join('; ');
}

/** The terminal colours closest to the colours 1 to 8 of the page (reports/shared/html-style.ts). */
const colours: readonly Style[] = [
  'blue',
  'yellow',
  'red',
  'green',
  'magentaBright',
  'white',
  'cyan',
  'magenta',
];

function styleOf(part: PhasePart): Style {
  return part.observed ? (colours[phaseColour(part.name) - 1] ?? 'white') : 'dim';
}

function missedPredictionLines({ windows }: RunRecord, { width, paint }: Screen): string[] {
  return windows.filter(isSurprising).flatMap((window) => {
    const text = `Unexpected: ${window.name} took ${shortSeconds(window.stallSeconds ?? 0)}; ${predictionLine(window)}`;
    return wrap(text, width).map((line) => paint(verdictStyle.unknown, line));
  });
}
