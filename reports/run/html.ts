import { withStallsUntilRepair } from '../../lab/results/clients/final-repair.ts';
import type { RunRecord } from '../../lab/results/record.ts';
import { readPackagedFile } from '../../lab/util/programs/guest-program.ts';
import { h, raw, type Html } from '../shared/html.ts';
import * as facts from './html/facts.ts';
import { changeSection } from './html/changes.ts';
import { latencySection } from './html/latency.ts';
import { stallSections, storySection } from './html/stalls.ts';
import {
  brokenDetail,
  lockWaitSentence,
  checksNotPassed,
  shownVerdict,
  verdictSentences,
} from './verdict.ts';
import { holderSection } from './html/lanes.ts';
import { renderPage, nonBreaking, verdictBadge, wallTime } from '../shared/page.ts';
import { headingOf, isFromSteps } from './heading.ts';
import { provisoSentences } from './provisos.ts';
import { cautionsOf } from './explain.ts';
import { measurementSection } from './html/measurement.ts';
import { shortSeconds } from '../../lab/results/figures.ts';

/** Renders a run as a self-contained page. Everything but the filters works without JavaScript. */
export function renderHtml(record: RunRecord): string {
  const script = readPackagedFile(new URL('html/page-script.js', import.meta.url));
  const body = h`${header(record)}
<main>
${measurementSection(record)}${storySection(record)}${latencySection(record)}
${changeSection(record)}
${stallSections(record)}
${facts.standInSection(record)}${facts.clientSection(withStallsUntilRepair(record))}
${holderSection(record)}
${facts.eventSection(record)}
${facts.checkSection(record)}
${facts.faultSection(record)}
${facts.finalSection(record)}
${facts.environmentSection(record)}
</main>
<footer class="note"><p>Run ${record.id}, record schema ${record.schema}.</p></footer>
<script>${raw(script)}</script>`;
  return renderPage(`${shownVerdict(record)}: ${headingOf(record)}`, body, {
    hasScript: true,
  });
}

function header(record: RunRecord): Html {
  const verdict = shownVerdict(record);
  const detail = brokenDetail(record);
  const [first = '', ...rest] = verdictSentences(record);
  const more = [...rest, record.broken === null ? lockWaitSentence(record) : ''].join(' ').trim();
  const cautions = record.clients.length === 0 && !record.measurement ? [] : cautionsOf(record);
  const notPassed = checksNotPassed(record);
  const name =
    isFromSteps(record) || record.measurement !== undefined
      ? h`<b>${headingOf(record)}</b>`
      : h`<b>${record.scenario}</b> on <b>${record.stack}</b>`;
  const accelerator = record.accelerator === 'virtual' ? 'in virtual time' : `with ${record.accelerator}`;
  const setup =
    record.measurement === undefined
      ? `${record.title} · ${record.edition} edition · ${record.provider} ${accelerator}`
      : 'a real cluster';
  return h`<header class="top ${verdict}">
<p class="what">${verdictBadge(verdict)} ${name}</p>
<h1>${nonBreaking(first, record.faults[0]?.name)}</h1>
${more !== '' && h`<p class="also">${nonBreaking(more)}</p>`}
${provisoSentences(record).map((text) => h`<p class="also">${nonBreaking(text)}</p>`)}${detail.length > 0 && h`<pre class="more" tabindex="0">${detail.join('\n')}</pre>`}
${
  notPassed.length > 0 &&
  h`<ul class="against">${notPassed.map(
    (check) =>
      h`<li>${verdictBadge(check.verdict)} <span><b>${check.name}</b> ${!check.isInSummary && check.message}</span></li>`,
  )}</ul>`
}
<p class="meta">${setup} · <time
datetime="${record.startedAt}">${wallTime(record.startedAt)}</time> · ran ${shortSeconds(record.durationMs / 1000)}</p>
${cautions.length > 0 && h`<ul class="cautions">${cautions.map((caution) => h`<li>${nonBreaking(caution)}</li>`)}</ul>`}
</header>`;
}
