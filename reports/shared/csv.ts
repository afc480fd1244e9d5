import type { RunSummary } from '../../lab/results/run-summary.ts';
import { namedValues } from '../../lab/util/text/counted.ts';

type Value = string | number | null;
export type CsvColumn<Item> = readonly [name: string, value: (item: Item) => Value];

export const summaryColumns: readonly CsvColumn<RunSummary>[] = [
  ['stall_seconds', ({ stallSeconds }) => stallSeconds],
  ['phases_seconds', ({ phases }) => phases.map(({ name, seconds }) => `${name}=${seconds ?? ''}`).join(';')],
  [
    'other_stalls_seconds',
    ({ windows }) => windows.map(({ name, stallSeconds }) => `${name}=${stallSeconds ?? ''}`).join(';'),
  ],
  ['errors', ({ errors }) => namedValues(errors, ';')],
  ['lost', ({ lost }) => lost],
  ['damaged', ({ damaged }) => damaged],
  ['lock', ({ lock }) => lock],
  ['predicted_from_seconds', ({ predicted }) => predicted?.fromSeconds ?? null],
  ['predicted_to_seconds', ({ predicted }) => predicted?.toSeconds ?? null],
  ['failed_checks', ({ failed }) => failed.map(({ name }) => name).join(';')],
];

/** Renders the names of the columns, and a row for each item (RFC 4180). */
export function csvOf<Item>(columns: readonly CsvColumn<Item>[], items: readonly Item[]): string {
  const rows = [columns.map(([name]) => name), ...items.map((item) => columns.map(([, of]) => of(item)))];
  return rows.map((row) => `${row.map(field).join(',')}\r\n`).join('');
}

/**
 * Escapes a field. Text that a spreadsheet could read as a formula gets a leading apostrophe (OWASP, CSV
 * Injection). Control characters other than line breaks and tabs become `�`.
 */
export function field(value: Value): string {
  if (value === null) return '';
  if (typeof value === 'number') return String(value);
  const text = value.replace(/(?![\t\r\n])\p{Cc}|\p{Cs}|\p{Bidi_Control}/gu, '\ufffd');
  const harmless = /^[\s"';,\ufffd]*[=+\-@\uff1d\uff0b\uff0d\uff20|%]|^[\t\r\n]/u.test(text)
    ? `'${text}`
    : text;
  return /[",\r\n]/.test(harmless) ? `"${harmless.replaceAll('"', '""')}"` : harmless;
}
