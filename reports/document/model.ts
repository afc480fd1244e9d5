/**
 * A report as plain data. text.ts, blocks.ts and table.ts build it, and terminal.ts, markdown.ts and page.ts
 * render it. Its strings are never markup: the renderers escape all of them.
 */
import type { Period } from '../../lab/results/events/timeline.ts';
import type { Html } from '../shared/html.ts';

export type Format = 'terminal' | 'markdown' | 'page';

/** Parts in order. Arrays are flattened; false, null and undefined are left out. */
export type Nested<Part> = Part | Only<Part> | false | null | undefined | readonly Nested<Part>[];

interface Only<Part> {
  kind: 'only';
  formats: readonly Format[];
  content: Nested<Part>;
}

/** Running text. A list or a listing in it, as in a cell of a table, has lines of its own only on a page. */
export type Text = Nested<Inline>;
export type Inline = string | Span | Badge | Bar | Figure | List | Listing;

export type Content = Nested<Block>;
export type Block =
  | Head
  | Section
  | Group
  | Cards
  | Paragraph
  | List
  | Facts
  | Listing
  | Table
  | Timeline
  | Figure;

interface Styled {
  /** The classes of the element on a page. The other formats ignore them. */
  look?: string | undefined;
}

/** `new` is for a result that has nothing to be compared with. */
export type Tone = 'pass' | 'fail' | 'unknown' | 'new';

/** A `term` is bold except in a terminal. A `sign` repeats the words beside it, so screen readers skip it. */
export type Emphasis = 'strong' | 'term' | 'soft' | 'code' | 'tag' | 'sign' | Tone;

export interface Span extends Styled {
  kind: 'span';
  text: Text;
  emphasis?: Emphasis;
  tooltip?: string;
  /** An anchor, or a URL relative to the page. The other formats show only the text. */
  url?: string;
  /** The time in a run that the text stands for. The page of a run lets its reader choose it. */
  period?: Period;
  /** A terminal does not wrap the paragraph or cell that has this span, or ends it after so many lines. */
  maxLines?: 'unwrapped' | number;
}

/** A verdict as a word and a sign, so that it can be read without its colour. */
export interface Badge {
  kind: 'badge';
  tone: Tone;
  word: string;
  sign: string;
}

export interface Bar {
  kind: 'bar';
  /** Its length, from 0 to 1. */
  share: number;
  /** The colour of its phase, from 1 to 8. */
  colour: number | undefined;
}

/** A chart, or a control. Only a page shows it. */
export interface Figure {
  kind: 'figure';
  markup: Html;
}

export interface Head {
  kind: 'head';
  verdict?: Badge;
  /** What the report is about. */
  subject: Text;
  /** The result in one sentence. */
  headline: Text;
  content?: Content;
}

/** A section without content is left out. One without a title only sets its content apart. */
export interface Section extends Styled {
  kind: 'section';
  title: Text;
  content: Content;
  /** The anchor on a page. Every section at the top needs one. */
  id?: string;
  /** The reader of a page can fold the content away. */
  fold?: 'open' | 'closed';
}

/** Blocks that a terminal shows without empty lines between them. */
export interface Group extends Styled {
  kind: 'group';
  content: Content;
  indent?: number;
  /** What a terminal shows instead if a line of the content does not fit. */
  ifTooWide?: Content;
}

/** A box for each card on a page, and an item of a list in the other formats. */
export interface Cards {
  kind: 'cards';
  cards: readonly Card[];
}

export interface Card extends Styled {
  id: string;
  title: Text;
  summary?: Text;
  tone?: Tone;
  content?: Content;
}

/** A paragraph without text is left out. */
export interface Paragraph extends Styled {
  kind: 'paragraph';
  text: Text;
  /** Comes before the text. A terminal indents further lines by its width. */
  lead?: Text;
}

export interface List extends Styled {
  kind: 'list';
  items: readonly Text[];
  marker?: 'dash' | 'number';
}

/** Names, each with one or more paragraphs. */
export interface Facts extends Styled {
  kind: 'facts';
  facts: readonly (readonly [name: Text, ...values: Text[]])[];
}

/**
 * Lines in a font of fixed width. A terminal wraps `output`, and puts as many lines of an `excerpt` side by
 * side as fit. It leaves the others as they are, so that they can be copied.
 */
export interface Listing {
  kind: 'listing';
  of: 'command' | 'diff' | 'output' | 'excerpt';
  lines: readonly string[];
}

export interface Table extends Styled {
  kind: 'table';
  /** Names the table for screen readers. */
  label: string;
  id?: string;
  /** If no column has a head, a terminal shows no line of heads. */
  columns: readonly Column[];
  rows: readonly Row[];
  /** The column whose cells are the heads of their rows; null for none. The default is the first. */
  rowHeads?: number | null;
  /** Gives each cell the name of its column, for a `look` that hides the heads on a narrow page. */
  namesCells?: boolean;
}

export interface Column extends Styled {
  head?: Text;
  /** The one format that has this column. */
  only?: Format | undefined;
  /** These three are for a terminal. Only the last column can wrap. */
  align?: 'right';
  minWidth?: number;
  wraps?: boolean;
}

export interface Row extends Styled {
  cells: readonly Text[];
  id?: string | undefined;
  /** It details the row above it. */
  isIndented?: boolean;
}

export interface Timeline {
  kind: 'timeline';
  label: string;
  rows: readonly TimelineRow[];
  /** The time in the run from which the seconds of the rows count. */
  startMs?: number;
  /** A terminal shortens each quote to one line. */
  cutsQuotes?: boolean;
  /** A terminal shows no more lines than this, one of which is the notice. */
  limit?: { lines: number; notice: string };
}

export interface TimelineRow {
  seconds: number;
  event: string;
  /** The timer or setting behind the event; may be empty. */
  note: string;
  quotes?: readonly string[];
  /** The first quote is a command, not a line of a log. */
  isCommand?: boolean;
}
