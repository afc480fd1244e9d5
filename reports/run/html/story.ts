import type { RunRecord } from '../../../lab/results/record.ts';
import { h, type Html } from '../../shared/html.ts';
import { storiesOf } from '../story.ts';
import { table } from './facts.ts';

/** The story of each outage that was no clean takeover. */
export function storySection(record: RunRecord): Html {
  const stories = storiesOf(record).map(({ title, rows }) => {
    const cells = rows.map(({ at, event, note, quotes = [] }) => [
      `${at.toFixed(1)}\u00a0s`,
      [event, ...quotes.map((quote) => h`<br><code class="note">${quote}</code>`)],
      note.split(' ').map((word) => h`<code class="keep">${word}</code> `),
    ]);
    return h`<h3>${title}</h3>${table(title, ['Time', 'Event', 'Setting'], cells, { numeric: [0] })}`;
  });
  return h`${stories.length > 0 && h`<section aria-labelledby="story"><h2 id="story">What happened</h2>${stories}</section>`}`;
}
