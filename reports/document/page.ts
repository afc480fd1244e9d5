import { style } from '../shared/html-style.ts';
import { h, htmlText, raw, type Html } from '../shared/html.ts';
import { blocksOf } from './formats.ts';
import type { Block, Card, Content, Facts, Head, Paragraph, Section } from './model.ts';
import { tableHtml } from './page/table.ts';
import { anchor, element, isBlank, listHtml, listingHtml, textHtml } from './page/text.ts';
import { timelineAsTable } from './table.ts';

interface PageOptions {
  title: string;
  footer?: string;
  /** Rules in addition to those of all pages. */
  style?: string;
  script?: string;
  /** Adds links to the sections, which stay in view. */
  hasContents?: boolean;
}

/**
 * Renders blocks as a self-contained page. Its security policy blocks external resources and, unless it has a
 * script, all scripts. With one, every inline script is allowed, so only escaping keeps text from a guest from
 * running.
 */
export function pageText(content: Content, options: PageOptions): string {
  const { title, footer, style: ownStyle = '', script, hasContents = false } = options;
  const scripts = script === undefined ? '' : "script-src 'unsafe-inline'; img-src data:; ";
  const policy = `default-src 'none'; style-src 'unsafe-inline'; ${scripts}base-uri 'none'; form-action 'none'`;
  const { head, main = [] } = Object.groupBy(blocksOf(content, 'page'), ({ kind }) =>
    kind === 'head' ? 'head' : 'main',
  );
  const shown = rendered(main, 2);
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
${blocksHtml(head, 2)}${hasContents && contentsHtml(shown.map(({ block }) => block))}<main>
${shown.map(({ markup }) => markup)}</main>
${footer && h`<footer class="note"><p>${footer}</p></footer>`}
${script && h`<script>${raw(script)}</script>`}
</body>
</html>
`);
}

/**
 * Returns the blocks that are not blank, with their markup.
 * @param level the level of a heading here
 */
function rendered(content: Content, level: number): { block: Block; markup: Html }[] {
  return blocksOf(content, 'page').flatMap((block) => {
    const markup = blockHtml(block, level);
    return isBlank(markup) ? [] : { block, markup: h`${markup}\n` };
  });
}

function blocksHtml(content: Content, level: number): Html {
  return h`${rendered(content, level).map(({ markup }) => markup)}`;
}

function contentsHtml(blocks: readonly Block[]): Html {
  const links = blocks
    .filter((block) => block.kind === 'section')
    .map(({ id, title }) => id !== undefined && h`<li><a href="#${id}">${textHtml(title)}</a></li>`);
  return h`<nav class="contents" aria-label="Contents"><ul><li><a href="#top">Top</a></li>${links}</ul></nav>\n`;
}

function blockHtml(block: Block, level: number): Html {
  switch (block.kind) {
    case 'head':
      return headHtml(block);
    case 'section':
      return sectionHtml(block, level);
    case 'group': {
      const content = blocksHtml(block.content, level);
      return block.look === undefined ? content : element('div', { class: block.look }, content);
    }
    case 'cards':
      return h`${block.cards.map((card) => cardHtml(card, level))}`;
    case 'paragraph':
      return paragraphHtml(block);
    case 'list':
      return listHtml(block);
    case 'facts':
      return factsHtml(block);
    case 'listing':
      return listingHtml(block);
    case 'table':
      return tableHtml(block);
    case 'timeline':
      return tableHtml(timelineAsTable(block));
    case 'figure':
      return block.markup;
  }
}

function headHtml({ verdict, subject, headline, content }: Head): Html {
  return h`<header class="top" id="top">
<p class="what">${textHtml([verdict, ' ', subject])}</p>
<h1>${textHtml(headline)}</h1>
${blocksHtml(content, 2)}</header>`;
}

/** Only the sections at the top are landmarks, because a screen reader lists all of these. */
function sectionHtml({ title, content, id, fold, look }: Section, level: number): Html {
  const titleHtml = textHtml(title);
  if (isBlank(titleHtml)) return blocksHtml(content, level);
  const body = blocksHtml(content, level + 1);
  if (isBlank(body)) return body;
  const heading = element(`h${level}`, anchor(id), titleHtml);
  if (fold !== undefined)
    return h`<details${fold === 'open' && ' open'}><summary>${heading}</summary>${body}</details>`;
  return level > 2
    ? h`${heading}\n${body}`
    : element('section', { 'aria-labelledby': id, class: look }, [heading, body]);
}

function cardHtml({ id, title, summary, content, look }: Card, level: number): Html {
  const titleId = `${id}-title`;
  return element('article', { class: look, ...anchor(id), 'aria-labelledby': titleId }, [
    element(`h${level}`, { id: titleId }, textHtml(title)),
    paragraphHtml({ text: summary, look: 'summary' }),
    blocksHtml(content, level + 1),
  ]);
}

function paragraphHtml({ lead, text, look }: Omit<Paragraph, 'kind'>): Html {
  const content = textHtml(text);
  return isBlank(content) ? content : element('p', { class: look }, [textHtml(lead), content]);
}

function factsHtml({ facts, look = 'facts' }: Facts): Html {
  if (facts.length === 0) return h``;
  const items = facts.map(([name, ...values]) => {
    const shown = values.map((value) => textHtml(value)).filter((value) => !isBlank(value));
    return h`<div><dt>${textHtml(name)}</dt>${shown.map((value) => h`<dd>${value}</dd>`)}</div>`;
  });
  return element('dl', { class: look }, items);
}
