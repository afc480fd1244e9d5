import { confirmedFindings } from '../../lab/advice/confirmed-findings.ts';
import { failedStallCheck } from '../../lab/explain/main-outage.ts';
import { withStallsUntilRepair } from '../../lab/results/clients/final-repair.ts';
import type { Script } from '../../lab/results/cluster/twin-facts.ts';
import type { RunRecord } from '../../lab/results/record.ts';
import { group, section } from '../document/blocks.ts';
import type { Content } from '../document/model.ts';
import { heightOf, terminalText } from '../document/terminal.ts';
import type { Layout } from '../document/terminal/text.ts';
import { excerptsOf } from './excerpts.ts';
import { sectionsOf } from './sections.ts';
import { clientTable } from './sections/clients.ts';
import { summaryHead } from './sections/head.ts';
import { longestStallSection } from './sections/stalls.ts';
import { essentialHeight, shortenedStory } from './sections/story.ts';
import { mainStory, type Story } from './story.ts';

/**
 * The target height of the report. With the four lines after it, that fills a screen of 30 lines. A long
 * story may exceed it.
 */
const screenLines = 26;

/** Renders a run for a terminal: what happened, the clients, and the phases of the longest stall. */
export function renderTerminal(record: RunRecord, layout: Layout, scripts: Script[] = []): string {
  const { width } = layout;
  const content = record.measurement ? wholeMeasurement(record, width) : oneScreen(record, scripts, width);
  return terminalText(content, layout);
}

/** A measurement cannot simply be repeated, so nothing is left out, however long the report gets. */
function wholeMeasurement(record: RunRecord, width: number): Content {
  const story = mainStory(record);
  const details =
    story === undefined ? longestStallSection(record) : shortenedStory(story, screenLines, width);
  return [summaryHead(record, true), clientTable(record), details, sectionsOf('summary', record)];
}

/** The middle of the report gets the room that the head and the other sections leave. */
function oneScreen(record: RunRecord, scripts: Script[], width: number): Content {
  const story = mainStory(record);
  const sections = sectionsOf('summary', record);
  const roomBeside = (head: Content): number => screenLines - heightOf([head, sections], width) - 1;
  const fullHead = summaryHead(record, true);
  if (story === undefined) return [fullHead, tableAndBars(record, roomBeside(fullHead), width), sections];
  // The story says more than the messages of checks that failed in consequence, so they give way to it.
  const head = roomBeside(fullHead) >= essentialHeight(story, width) ? fullHead : summaryHead(record, false);
  return [head, storyAndExcerpts(record, story, scripts, roomBeside(head), width), sections];
}

/**
 * Returns the table of clients and the bars of the phases. If the run did not pass and they do not fit, the
 * bars go first, then the table. If a stall was too long, the table goes first, because the bars explain it.
 */
function tableAndBars(record: RunRecord, room: number, width: number): Content {
  const table = clientTable(withStallsUntilRepair(record));
  const bars = longestStallSection(record);
  if (record.verdict === 'pass' || heightOf(table, width) + 1 + heightOf(bars, width) <= room)
    return [table, bars];
  const moreUseful = failedStallCheck(record) ? bars : table;
  return heightOf(moreUseful, width) <= room && moreUseful;
}

/** If the run has failed, minor lines of the story are dropped to make room for excerpts of the user's files. */
function storyAndExcerpts(
  record: RunRecord,
  story: Story,
  scripts: Script[],
  room: number,
  width: number,
): Content {
  const spare = room - essentialHeight(story, width) - 1;
  const needsExcerpts = record.verdict === 'fail' && confirmedFindings(record).length === 0;
  const excerpts = needsExcerpts && section('From your files', excerptsOf(record, scripts, spare, width));
  return group([shortenedStory(story, room - heightOf(excerpts, width), width), excerpts]);
}
