import type { RunRecord } from '../../../lab/results/record.ts';
import { delaySentences } from '../explain/throughout.ts';
import { h } from '../../shared/html.ts';
import type { Html } from '../../shared/html.ts';
import { unbroken } from './head.ts';
import { axisLane, holderLanes, runLanes, writesEndMs } from './lanes.ts';

/** Which server held the address, the service and the replica, and when. */
export function holderSection(record: RunRecord): Html {
  const endMs = Math.max(record.durationMs, writesEndMs(record));
  const sentences = delaySentences(record);
  if (endMs <= 0 || record.tenures.length + sentences.length === 0) return h``;
  return h`<section aria-labelledby="holders"><h2 id="holders">Who was active</h2>
${
  record.tenures.length > 0 &&
  h`<div class="chart">
${runLanes(record, endMs)}
${holderLanes(record.tenures, endMs)}
${axisLane(endMs)}
</div>`
}
${sentences.map((sentence) => h`<p>${unbroken(sentence)}</p>`)}</section>`;
}
