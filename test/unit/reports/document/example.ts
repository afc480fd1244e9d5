import {
  cards,
  facts,
  figure,
  folded,
  head,
  list,
  listing,
  paragraph,
  section,
  timeline,
} from '../../../../reports/document/blocks.ts';
import type { Content } from '../../../../reports/document/model.ts';
import { numeric, table } from '../../../../reports/document/table.ts';
import {
  code,
  copyable,
  link,
  strong,
  verdictBadge,
  withTooltip,
} from '../../../../reports/document/text.ts';
import { h } from '../../../../reports/shared/html.ts';

export const hostile =
  '</pre><img src=x onerror="a()"> | ``` `x` *y* [z](http://e.example) @admin\n# h\r\n- i\u001b[2J\u001b[31m\u202e 集群 👍';

/** A document with every kind of block, and with `text` in every place that takes a string. */
export function documentWith(text: string): Content {
  const inline = [strong(text), ' ', code(text), ' ', link(text, withTooltip(text, text))];
  return [
    head({ verdict: verdictBadge('fail', text), subject: text, headline: text }),
    section(
      text,
      [
        paragraph(inline, { lead: 'Risk: ' }),
        paragraph(copyable(text)),
        list([text], { marker: 'number' }),
        facts([[text, text]]),
        table(text, [text, numeric(text)], [[inline, list([text])]], {
          namesCells: true,
        }),
        listing('output', [text]),
        listing('diff', [`+${text}`]),
        listing('excerpt', [text]),
        timeline(text, [{ seconds: 1, event: text, note: text, quotes: [text] }], { cutsQuotes: true }),
        cards([{ id: 'card', title: text, summary: text, content: list([text]) }]),
        folded(text, paragraph(text)),
        figure(h`<p>a chart</p>`),
      ],
      { id: 'all' },
    ),
  ];
}
