import { join } from 'node:path';
import { stepInWords } from '../../lab/results/hunts/hunt-steps.ts';
import {
  findingName,
  huntVerdict,
  type HuntFinding,
  type Hunt,
  type Try,
} from '../../lab/results/hunts/hunt.ts';
import { shellQuote } from '../../lab/util/programs/shell-quote.ts';
import { hanging } from '../shared/terminal-text.ts';
import { detailsOf, inconclusiveTries, gapsOf, headlineOf, summaryOf } from './words.ts';
import { h, type Html } from '../shared/html.ts';
import { renderJunit, withoutAttachments, type Problem, type TestCase } from '../shared/junit.ts';
import { renderPage, table } from '../shared/page.ts';

/** Renders a hunt for a terminal. @param paths relative to the working folder */
export function huntText(hunt: Hunt, paths: { folder: string; results: string }, width: number): string {
  const inconclusive = inconclusiveTries(hunt);
  return [
    '',
    summaryOf(hunt),
    '',
    ...hunt.findings.flatMap((finding, n) => {
      const file = shellQuote(join(paths.folder, `${findingName(n + 1)}.yaml`));
      return [
        ...hanging(`${n + 1}. `, headlineOf(finding.harm), width),
        ...finding.steps.flatMap((step, number) => hanging(`     ${number + 1}. `, stepInWords(step), width)),
        ...hanging('   ', detailsOf(finding).join(' '), width),
        finding.replay === undefined
          ? `   Steps: ${file}`
          : `   Replay: lab replay ${shellQuote(join(paths.results, finding.replay.run))} ${file}`,
        '',
      ];
    }),
    ...(inconclusive.length === 0
      ? []
      : ['Could not be judged:', ...inconclusive.flatMap((each) => hanging('  - ', each, width)), '']),
    ...hanging('', gapsOf(hunt).join(' '), width),
    `Report: ${join(paths.folder, 'report.html')}`,
    ...(hunt.isComplete ? [] : [`Continue: lab hunt --resume ${shellQuote(paths.folder)}`]),
  ].join('\n');
}

export function huntHtml(hunt: Hunt): string {
  const rows = hunt.tries.map((each, n) => [n + 1, each.steps.map(stepInWords).join('; '), resultOf(each)]);
  const body = h`<header class="top"><p class="what"><b>hunt</b> on <b>${hunt.name}</b></p>
<h1>${summaryOf(hunt)}</h1>
<p class="meta">${[...hunt.set, `seed ${hunt.seed}`].join(' · ')} · the first server is the one that is active at the start</p>
</header>
<main>
${hunt.findings.map(findingSection)}
<section><h2>What the hunt did not cover</h2>${gapsOf(hunt).map((each) => h`<p>${each}</p>`)}</section>
<section><h2>All tries</h2>${table('Tries', ['Try', 'Steps', 'Result'], rows)}</section>
</main>`;
  return renderPage(`Hunt on ${hunt.name}`, body, { ownStyle: ' td { white-space: normal }' });
}

function resultOf({ outcome }: Try): string {
  const { harm, doubt: whyInconclusive, excused: unavoidableHarm, isMissed } = outcome;
  if (harm !== undefined) return headlineOf(harm);
  if (unavoidableHarm !== undefined) return `no finding, but ${unavoidableHarm}`;
  if (whyInconclusive !== undefined) return `unknown: ${whyInconclusive}`;
  return isMissed ? 'a step could not be executed' : 'no harm';
}

function findingSection(finding: HuntFinding, n: number): Html {
  const file = `${findingName(n + 1)}.yaml`;
  const rows = finding.timeline.map(({ seconds, text }) => [`${seconds.toFixed(1)} s`, text]);
  return h`<section><h2>${n + 1}. ${headlineOf(finding.harm)}</h2>
<ol>${finding.steps.map((step) => h`<li>${stepInWords(step)}</li>`)}</ol>
<p>${detailsOf(finding).join(' ')}</p>
<p><a href="${file}">${file}</a>${finding.replay && h` · <a href="../${finding.replay.run}/report.html">the report of its run</a>`}</p>
${table('Timeline', ['Time', 'Faults and states'], rows)}</section>
`;
}

/** Renders JUnit XML with one test case for the search itself, and one failed test case for each finding. */
export function huntJunit(hunt: Hunt): string {
  const search: TestCase = {
    name: 'search',
    classname: hunt.name,
    time: hunt.seconds,
    problem: errorOf(hunt),
    output: [summaryOf(hunt), ...gapsOf(hunt)],
  };
  const findings = hunt.findings.map((each): TestCase => {
    const text = withoutAttachments([...each.steps.map(stepInWords), ...detailsOf(each)].join('\n'));
    const problem: Problem = { kind: 'failure', type: each.harm.kind, message: each.harm.message, text };
    return { name: headlineOf(each.harm), classname: hunt.name, time: 0, problem };
  });
  const totals = { name: 'lab hunt', time: hunt.seconds };
  return renderJunit(totals, [{ ...totals, cases: [search, ...findings] }]);
}

function errorOf(hunt: Hunt): Problem | undefined {
  const inconclusive = inconclusiveTries(hunt);
  if (inconclusive.length === 0 && huntVerdict(hunt) !== 'unknown') return undefined;
  const text = withoutAttachments(inconclusive.join('\n'));
  return { kind: 'error', type: 'infrastructure', message: inconclusive[0] ?? summaryOf(hunt), text };
}
