import { h, htmlText, raw, type Content, type Html } from './html.ts';
import { style } from './html-style.ts';
import type { RunRecord, Verdict } from '../../lab/results/record.ts';
import { verdictSigns } from './figures.ts';

/**
 * Renders a self-contained page. Its security policy blocks external resources and, unless `hasScript` is
 * set, all scripts. With `hasScript`, every inline script is allowed, so only escaping keeps text from a
 * guest from running.
 */
export function renderPage(title: string, body: Html, { ownStyle = '', hasScript = false } = {}): string {
  const scripts = hasScript ? "script-src 'unsafe-inline'; img-src data:; " : '';
  const policy = `default-src 'none'; style-src 'unsafe-inline'; ${scripts}base-uri 'none'; form-action 'none'`;
  return htmlText(h`<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="${policy}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<title>${title}</title>
<style>${raw(style + ownStyle)}</style>
</head>
<body>
${body}
</body>
</html>
`);
}

/**
 * Renders a table that scrolls sideways if it does not fit. The first cell of each row is its heading.
 * @param look.numeric the indexes of the columns that hold numbers
 * @param look.stacked on a narrow screen, move the last column, a long text, below the other columns
 */
export function table(
  label: string,
  head: readonly Content[],
  rows: readonly (readonly Content[])[],
  look: { numeric?: readonly number[]; stacked?: boolean } = {},
): Html {
  const kind = (i: number): Content => look.numeric?.includes(i) === true && h` class="num"`;
  return h`<div class="scroll" role="region" tabindex="0" aria-label="${label}"><table${look.stacked === true && h` class="stacked"`}>
<thead><tr>${head.map((cell, i) => h`<th scope="col"${kind(i)}>${cell}</th>`)}</tr></thead>
<tbody>${rows.map(
    (cells) =>
      h`<tr>${cells.map((cell, i) => (i === 0 ? h`<th scope="row">${cell}</th>` : h`<td${kind(i)}>${cell}</td>`))}</tr>
`,
  )}</tbody></table></div>`;
}

export function valueTable(label: string, head: string, values: RunRecord['settings']): Html {
  const rows = Object.entries(values).map(([name, value]) => [name, h`<code>${String(value)}</code>`]);
  return table(label, [head, 'Value'], rows);
}

export function collapsible(title: string, body: Html): Html {
  return h`<details open><summary><h3>${title}</h3></summary>${body}</details>`;
}

/** Shows a verdict as a word and a symbol, so that it can be read without its colour. */
export function badge(className: string, { word, sign }: { word: string; sign: string }): Html {
  return h`<span class="badge ${className}"><span aria-hidden="true">${sign}</span> ${word}</span>`;
}

export function verdictBadge(verdict: Verdict): Html {
  return badge(verdict, { word: verdict, sign: verdictSigns[verdict] });
}

/**
 * Returns a URL that starts with `./`, so that a browser cannot mistake a file name for a scheme or a host.
 */
export function relativeUrl(path: string): string {
  return `./${path.split('/').map(encodeURIComponent).join('/')}`;
}

/** Prevents line breaks between a number and its unit, and within `name`, the name of a fault. */
export function nonBreaking(sentence: string, name?: string): Content {
  const text = sentence.replace(/(\d) (?=(?:s|ms)\b|%)/g, '$1\u00a0');
  if (name === undefined || name === '') return text;
  const [before = '', ...after] = text.split(name);
  return after.length === 0 ? text : [before, h`<span class="keep">${name}</span>`, after.join(name)];
}

/** `2026-03-02 21:14:07 UTC`; a time that is not ISO 8601 is left unchanged. */
export function wallTime(iso: string): string {
  return iso.replace(/^(\d{4}-\d\d-\d\d)T(\d\d:\d\d:\d\d)(?:\.\d+)?Z$/, '$1 $2 UTC');
}

/**
 * The size of the viewBox of a chart. The drawing is stretched to fit the page, while strokes and dots keep
 * their size.
 */
export const chartWidth = 1000;
export const chartHeight = 100;

/** An axis below a chart. `left` is in percent of its width. */
export function valueAxis(ticks: readonly { text: string; left: number }[]): Html {
  return h`<div class="row lane axis"><div class="label"></div><div class="track">${ticks.map(
    ({ text, left }) => h`<span class="tick middle" style="left:${left.toFixed(2)}%">${text}</span>`,
  )}</div></div>`;
}
