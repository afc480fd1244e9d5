/** @import { EventLine } from './run-data.ts' */
import { all, one } from './dom.js';

/**
 * @param {HTMLElement} row
 * @returns {EventLine}
 */
function eventOf(row) {
  const cell = one('.text', row);
  const label = [...cell.querySelectorAll('b, .subject')].map((each) => each.textContent).join(' ');
  return {
    atMs: Number(one('.moment', row).dataset['startMs']),
    source: one('.source', row).textContent,
    node: one('.node', row).textContent,
    label,
    text: cell.textContent.slice(label.length),
  };
}

/** Returns the rows of the table of events, which are in order of time. */
export function readEvents() {
  return all('#events tbody tr').map(eventOf);
}

export function addEventFilter() {
  const form = document.forms.namedItem('event-filter');
  if (form === null) return;
  const rows = all('#events tbody tr').map((row) => ({
    row,
    event: eventOf(row),
    words: row.textContent.toLowerCase().replaceAll('\u00a0', ' '),
  }));
  const filter = () => {
    const { source, node, text, logs } = Object.fromEntries(new FormData(form));
    const needle = typeof text === 'string' ? text.trim().toLowerCase() : '';
    for (const { row, event, words } of rows) {
      const fits =
        (source === '' || event.source === source) &&
        (node === '' || event.node === node) &&
        (logs !== undefined || !row.classList.contains('log')) &&
        words.includes(needle);
      row.hidden = !fits;
    }
    const shown = rows.filter(({ row }) => !row.hidden).length;
    one('output', form).textContent =
      shown === rows.length ? `${shown} events` : `${shown} of ${rows.length} events`;
  };
  form.hidden = false;
  form.addEventListener('input', filter);
  form.addEventListener('submit', (event) => event.preventDefault());
  filter();
}
