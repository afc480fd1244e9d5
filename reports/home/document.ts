import { readPackagedFile } from '../../lab/util/programs/guest-program.ts';
import { counted } from '../../lab/util/text/counted.ts';
import { figure, head } from '../document/blocks.ts';
import type { Content, Text } from '../document/model.ts';
import { pageText } from '../document/page.ts';
import { numeric, tableOf } from '../document/table.ts';
import { code, fileLink, joined, soft } from '../document/text.ts';
import { wallTime } from '../shared/figures.ts';
import { h } from '../shared/html.ts';
import { homeKinds, type HomeEntry } from './entry.ts';

export const homeFooter = 'lab writes this page again after each command that has results.';

const style = `
.filter{display:flex;flex-wrap:wrap;gap:.5rem 1rem;align-items:center;margin:1.5rem 0 1rem}
.filter[hidden],.results tr[hidden]{display:none}
.filter input,.filter select{font:inherit;padding:.35rem .5rem}
.filter input{flex:1 1 14rem;min-width:0}
.results td:nth-child(4){white-space:nowrap}
@media (max-width:46rem){
.results thead{display:none}
.results,.results tbody{display:block}
.results tr{display:flex;flex-wrap:wrap;gap:.1rem .75rem;padding:.5rem 0;border-top:1px solid var(--line)}
.results th,.results td{border:0;padding:0}
.results th,.results td:last-child{flex-basis:100%}
}
`;

/** Renders the front page of a results folder. Without JavaScript, it has no filter. */
export function renderHomeHtml(entries: readonly HomeEntry[]): string {
  const kinds = homeKinds.filter((kind) => entries.some((each) => each.kind === kind));
  const counts = kinds.map((kind) => {
    const { length } = entries.filter((each) => each.kind === kind);
    return kind === 'series' ? `${length} series` : counted(length, kind);
  });
  const content = [
    head({ subject: 'Results', headline: counts.join(', ') || 'There are no results yet.' }),
    entries.length > 0 && [filterForm(kinds), entryTable(entries)],
  ];
  const script =
    entries.length === 0 ? {} : { script: readPackagedFile(new URL('filter.js', import.meta.url)) };
  return pageText(content, { title: 'Results of lab', footer: homeFooter, style, ...script });
}

function filterForm(kinds: readonly string[]): Content {
  return figure(h`<search class="filter" hidden>
<input type="search" aria-label="Filter" placeholder="name, setting or date">
<select aria-label="Kind"><option value="">all kinds</option>${kinds.map((kind) => h`<option>${kind}</option>`)}</select>
<label><input type="checkbox"> only what did not pass</label>
<output></output>
</search>`);
}

const maxDetails = 6;

function detailsText({ details }: HomeEntry): Text {
  const more = details.length - maxDetails;
  return [
    joined(
      details.slice(0, maxDetails).map((each) => code(each)),
      ' ',
    ),
    more > 0 && soft(` and ${more} more`),
  ];
}

function entryTable(entries: readonly HomeEntry[]): Content {
  const table = tableOf({ label: 'Results', look: 'results' }, entries, [
    ['Result', ({ page, title }) => (page === undefined ? title : fileLink(page, title))],
    ['Verdict', ({ verdict }) => verdict],
    ['Kind', ({ kind }) => kind],
    ['Date', ({ date }) => wallTime(date)],
    [numeric('Longest stall'), ({ stall }) => stall],
    ['Settings and details', detailsText],
  ]);
  const looks = entries.map(({ kind, verdict }) => `is-${kind} is-${verdict?.tone ?? 'open'}`);
  return { ...table, rows: table.rows.map((row, n) => ({ ...row, look: looks[n] ?? '' })) };
}
