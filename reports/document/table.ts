import type { Column, Format, Row, Table, Text, Timeline } from './model.ts';
import { at, code, joined } from './text.ts';

type TableOptions = Omit<Table, 'kind' | 'label' | 'columns' | 'rows'>;

/** A table without rows is left out. A string stands for a column with that head. */
export function table(
  label: string,
  columns: readonly (string | Column)[],
  rows: readonly (readonly Text[] | Row)[],
  options: TableOptions = {},
): Table {
  return {
    kind: 'table',
    label,
    columns: columns.map((each) => (typeof each === 'string' ? { head: each } : each)),
    rows: rows.map((each) => ('cells' in each ? each : { cells: each })),
    ...options,
  };
}

/** A column of figures. */
export const numeric = (head: Text): Column => ({ head, align: 'right', look: 'num' });

/** A column, and how to get its cell from an item. */
export type ColumnOf<Item> = readonly [column: string | Column, cell: (item: Item) => Text];

/** Returns a table with a row for each item. */
export function tableOf<Item>(
  about: string | (TableOptions & { label: string }),
  items: readonly Item[],
  columns: readonly ColumnOf<Item>[],
): Table {
  const { label, ...options } = typeof about === 'string' ? { label: about } : about;
  const heads = columns.map(([column]) => column);
  const rows = items.map((item) => columns.map(([, cell]) => cell(item)));
  return table(label, heads, rows, options);
}

export function valueTable(label: string, head: string, values: Record<string, string | number | boolean>) {
  const rows = Object.entries(values).map(([name, value]) => [name, code(String(value))]);
  return table(label, [head, 'Value'], rows);
}

/** Returns a table with only the columns that a format has, and with a cell for each of them in every row. */
export function tableIn(format: Format, whole: Table): Table {
  const shown = whole.columns.flatMap((column, i) => ((column.only ?? format) === format ? [i] : []));
  return {
    ...whole,
    columns: whole.columns.filter((_, i) => shown.includes(i)),
    rows: whole.rows.map((row) => ({ ...row, cells: shown.map((i) => row.cells[i]) })),
  };
}

/** `12.5 s`; never `-0.0 s`. */
export const timelineSeconds = (seconds: number): string =>
  `${(Math.abs(seconds) < 0.05 ? 0 : seconds).toFixed(1)} s`;

/** Only a terminal has a layout of its own for a timeline. */
export function timelineAsTable({ label, rows, startMs }: Timeline): Table {
  const timeOf = (seconds: number): Text =>
    startMs === undefined ? timelineSeconds(seconds) : at(startMs + seconds * 1000, timelineSeconds(seconds));
  const settingsIn = (note: string): Text[] => note.split(' ').map((word) => code(word, 'keep'));
  return tableOf(label, rows, [
    [numeric('Time'), ({ seconds }) => timeOf(seconds)],
    [
      'Event',
      ({ event, quotes = [] }) => joined([event, ...quotes.map((each) => code(each, 'note below'))], ' '),
    ],
    ['Setting', ({ note }) => joined(settingsIn(note), ' ')],
  ]);
}
