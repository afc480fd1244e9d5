import { printable } from '../../../lab/util/text/printable.ts';
import type { Timeline, TimelineRow } from '../model.ts';
import { timelineSeconds } from '../table.ts';
import { soft } from '../text.ts';
import { padded, sliceTo, widthOf } from './layout.ts';
import { oneLine, textLines, type Layout } from './text.ts';

const timeWidth = 9;
const eventIndent = ' '.repeat(timeWidth + 2);
const quoteIndent = `${eventIndent}  `;

/** If less room than this is left beside an event, its note moves to the next line. */
const minNoteWidth = 40;

/**
 * Renders a timeline. If its limit drops the last command, that is appended, because it may be what ended the
 * outage.
 */
export function timelineLines({ rows, cutsQuotes = false, limit }: Timeline, layout: Layout): string[] {
  const lines = rowLines(rows, cutsQuotes, layout);
  if (limit === undefined || lines.length <= limit.lines) return lines;
  const command = rows.findLast(({ isCommand }) => isCommand);
  const commandLines = rowLines(command ? [command] : [], true, layout);
  const isCommandKept = lines.lastIndexOf(commandLines.at(-1) ?? '') < limit.lines - 1;
  const appended = isCommandKept ? [] : commandLines;
  const continuesEvent = (line: string): boolean => line.search(/\S/) === eventIndent.length;
  const cutAt = lines.findLastIndex((line, n) => n < limit.lines - appended.length && !continuesEvent(line));
  return [...lines.slice(0, cutAt), eventIndent + printable(limit.notice), ...appended];
}

function rowLines(rows: readonly TimelineRow[], cutsQuotes: boolean, layout: Layout): string[] {
  const { width } = layout;
  const notedWidths = rows.filter(({ note }) => note !== '').map(({ event }) => widthOf(printable(event)));
  const eventWidth = Math.max(0, ...notedWidths.filter((each) => each < width / 2));
  return rows.flatMap(({ seconds, event, note, quotes = [], isCommand = false }) => {
    const time = `${padded(timelineSeconds(seconds), timeWidth, 'right')}  `;
    const lead = `${time}${padded(printable(event), eventWidth)}   `;
    const room = width - widthOf(lead);
    const command = printable(quotes[0] ?? '');
    if (isCommand && widthOf(command) <= room) return lead + oneLine(soft(command), layout);
    const quoteLines = quotes.flatMap((quote) =>
      cutsQuotes
        ? quoteIndent + oneLine(soft(shortened(printable(quote), isCommand, width)), layout)
        : textLines(quoteIndent, soft(quote), layout),
    );
    if (note === '') return [...textLines(time, event, layout), ...quoteLines];
    if (Math.min(widthOf(printable(note)), minNoteWidth) <= room)
      return [...textLines(lead, soft(note), layout), ...quoteLines];
    return [...textLines(time, event, layout), ...textLines(quoteIndent, soft(note), layout), ...quoteLines];
  });
}

/** Shortens a line of a log in the middle, because its end often gives the reason, and a command at its end. */
function shortened(quote: string, isCommand: boolean, width: number): string {
  const room = width - quoteIndent.length;
  if (widthOf(quote) <= room) return quote;
  const tail = isCommand ? '' : sliceTo(quote, width / 4, 'end');
  return `${sliceTo(quote, room - widthOf(tail) - 1)}…${tail}`;
}
