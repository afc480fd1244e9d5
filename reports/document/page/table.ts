import { h, type Html } from '../../shared/html.ts';
import { inlinesOf } from '../formats.ts';
import type { Row, Table, Text } from '../model.ts';
import { tableIn } from '../table.ts';
import { anchor, classes, element, textHtml } from './text.ts';

/** Renders a table that scrolls sideways if it does not fit. */
export function tableHtml(whole: Table): Html {
  const { label, look, columns, rows, rowHeads = 0, namesCells = false } = tableIn('page', whole);
  if (rows.length === 0) return h``;
  // Some browsers drop the implicit roles of a table that is laid out as blocks.
  const role = (name: string) => ({ role: namesCells && name });
  const names = columns.map(({ head }) => namesCells && plainWords(head));
  const heads = columns.map((column) =>
    element('th', { scope: 'col', ...role('columnheader'), class: column.look }, textHtml(column.head)),
  );
  const cellHtml = (cell: Text, i: number): Html =>
    i === rowHeads
      ? element('th', { scope: 'row', ...role('rowheader'), class: columns[i]?.look }, textHtml(cell))
      : element('td', { ...role('cell'), class: columns[i]?.look, 'data-name': names[i] }, textHtml(cell));
  const rowHtml = ({ cells, id, look: rowLook, isIndented }: Row): Html => {
    const attributes = { ...role('row'), class: classes(rowLook, isIndented && 'indented'), ...anchor(id) };
    return h`${element('tr', attributes, cells.map(cellHtml))}\n`;
  };
  const content = [
    element('thead', role('rowgroup'), element('tr', role('row'), heads)),
    element('tbody', role('rowgroup'), rows.map(rowHtml)),
  ];
  const table = element('table', { class: look, id: whole.id, ...role('table') }, content);
  return h`<div class="scroll" role="region" tabindex="0" aria-label="${label}">${table}</div>`;
}

function plainWords(text: Text): string {
  return inlinesOf(text, 'page')
    .filter((part) => typeof part === 'string')
    .join('');
}
