import { stepInWords } from '../../lab/results/hunt-steps.ts';
import { findingName, type Finding, type Hunt, type Try } from '../../lab/results/hunt.ts';
import { table } from '../run/html/facts.ts';
import { pageHead } from '../shared/html-head.ts';
import { h, htmlText, type Html } from '../shared/html.ts';
import { detailsOf, gapsOf, headlineOf, summaryOf } from './words.ts';

/** Renders a hunt as a self-contained page. */
export function huntHtml(hunt: Hunt): string {
  const rows = hunt.tries.map((each, n) => [n + 1, each.steps.map(stepInWords).join('; '), resultOf(each)]);
  const head = pageHead(`Hunt on ${hunt.name}`, { ownStyle: ' td { white-space: normal }' });
  return htmlText(h`${head}
<body>
<header class="top"><p class="what"><b>hunt</b> on <b>${hunt.name}</b></p>
<h1>${summaryOf(hunt)}</h1>
<p class="meta">${[...hunt.set, `seed ${hunt.seed}`].join(' · ')} · the first server is the one that is active at the start</p>
</header>
<main>
${hunt.findings.map(findingSection)}
<section><h2>What it leaves open</h2>${gapsOf(hunt).map((each) => h`<p>${each}</p>`)}</section>
<section><h2>All tries</h2>${table('Tries', ['Try', 'Steps', 'Result'], rows)}</section>
</main>
</body>
</html>
`);
}

function resultOf({ outcome: { harm, doubt, excused, isMissed } }: Try): string {
  if (harm !== undefined) return headlineOf(harm);
  if (excused !== undefined) return `no finding, but ${excused}`;
  return doubt === undefined ? (isMissed ? 'a step missed its moment' : 'no harm') : `unknown: ${doubt}`;
}

function findingSection(finding: Finding, n: number): Html {
  const file = `${findingName(n + 1)}.yaml`;
  const rows = finding.timeline.map(({ seconds, text }) => [`${seconds.toFixed(1)} s`, text]);
  return h`<section><h2>${n + 1}. ${headlineOf(finding.harm)}</h2>
<ol>${finding.steps.map((step) => h`<li>${stepInWords(step)}</li>`)}</ol>
<p>${detailsOf(finding).join(' ')}</p>
<p><a href="${file}">${file}</a>${finding.replay && h` · <a href="../${finding.replay.run}/report.html">the report of its run</a>`}</p>
${table('Timeline', ['Time', 'Faults and states'], rows)}</section>
`;
}
