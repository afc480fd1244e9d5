import type { RunRecord } from '../../lab/results/record.ts';
import { circumstances, standInSection } from './html/circumstances.ts';
import { h, htmlText, raw } from '../shared/html.ts';
import { eventSection } from './html/events.ts';
import { checkSection, clientSection, faultSection, finalSection } from './html/facts.ts';
import { header } from './html/head.ts';
import { changeSection } from './html/changes.ts';
import { latencySection } from './html/latency.ts';
import { script } from './html/script.ts';
import { stallSections, storySection } from './html/stalls.ts';
import { pageHead } from '../shared/html-head.ts';
import { shownVerdict } from './verdict.ts';
import { holderSection } from './html/lanes.ts';

/** One page that needs nothing beside it: no network, and everything but the filters works without JavaScript. */
export function renderHtml(record: RunRecord): string {
  const head = pageHead(`${shownVerdict(record)}: ${record.scenario} on ${record.stack}`, {
    hasScript: true,
  });
  return htmlText(h`${head}
<body>
${header(record)}
<main>
${storySection(record)}${latencySection(record)}
${changeSection(record)}
${stallSections(record)}
${standInSection(record)}${clientSection(record)}
${holderSection(record)}
${eventSection(record)}
${checkSection(record)}
${faultSection(record)}
${finalSection(record)}
${circumstances(record)}
</main>
<footer class="note"><p>Run ${record.id}, record schema ${record.schema}.</p></footer>
<script>${raw(script)}</script>
</body>
</html>
`);
}
