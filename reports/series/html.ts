import type { Attainment } from '../../lab/results/clients/objectives.ts';
import { counted } from '../../lab/util/text/counted.ts';
import { attainedInWords, objectiveInWords } from '../run/objectives.ts';
import { listed } from '../shared/figures.ts';
import { h, type Content, type Html } from '../shared/html.ts';
import { nonBreaking, relativeUrl, renderPage, table, verdictBadge, wallTime } from '../shared/page.ts';
import { barChart, chartStyle } from './chart.ts';
import type { Drill } from './drill.ts';

/** The footer begins with this, by which lab knows a page that it may replace. */
export const seriesFooter = 'Measurements of the same targets';

const seriesStyle = `${chartStyle}
.top b{overflow-wrap:anywhere}
.series td .note,.series th .note{display:block;white-space:normal}
.series tbody th{white-space:nowrap}
.series td:nth-child(2){overflow-wrap:anywhere;min-width:9rem}
.series .num .note{white-space:nowrap}
.series td:nth-child(3) .note{overflow-wrap:normal}
.figure{break-inside:avoid}
footer{margin-top:1.5rem}
`;

/**
 * Renders the drills of a series as a self-contained page, by date.
 * @param unreadable the runs whose records cannot be read, and which may belong to the series
 */
export function renderSeriesHtml(all: readonly Drill[], unreadable: readonly string[] = []): string {
  const drills = all.toSorted((a, b) => a.startedAt.localeCompare(b.startedAt));
  const latest = drills.at(-1);
  if (latest === undefined) throw new RangeError('a series has no drills');
  const title = `Drills of ${listed(latest.targets)}`;
  const hasData = drills.some(({ point }) => (point.figure ?? point.objectiveSeconds) !== undefined);
  const gaps = `This page may lack drills, because lab cannot read ${listed(unreadable)}.`;
  const body = h`<header class="top"><p class="what"><b>${title}</b></p>
<h1>${tallySentence(drills)}</h1>
<p class="also">${nonBreaking(latestSentence(latest))}</p>
${unreadable.length > 0 && h`<ul class="cautions"><li>${gaps}</li></ul>`}</header>
<main>
${chartSection(drills, 'time')}
${hasData && chartSection(drills, 'point')}
<section aria-labelledby="drills" class="series"><h2 id="drills">All drills</h2>${drillTable(drills, hasData)}</section>
</main>
<footer class="note"><p>${seriesFooter}, up to ${latest.id}. Each drill is judged by the objectives that it was given.</p></footer>`;
  return renderPage(title, body, { ownStyle: seriesStyle });
}

const dateOf = ({ startedAt }: Drill): string => startedAt.slice(0, 10);
const verdictsInWords = { pass: 'passed', fail: 'failed', unknown: 'could not be judged' };

function tallySentence(drills: readonly Drill[]): string {
  const tally = Object.entries(verdictsInWords).flatMap(([verdict, words]) => {
    const { length } = drills.filter((drill) => drill.verdict === verdict);
    return length === 0 ? [] : `${length} ${words}`;
  });
  return `${counted(drills.length, 'drill')}: ${listed(tally)}.`;
}

function latestSentence(drill: Drill): string {
  const { verdict, time, point } = drill;
  const figures = [
    ...(time.figure === undefined ? [] : [`a recovery time of ${attainedInWords(time)}`]),
    ...(point.figure === undefined ? [] : [`a recovery point of ${attainedInWords(point)}`]),
  ];
  const details = figures.length === 0 ? '' : `, with ${listed(figures)}`;
  return `The latest drill, on ${dateOf(drill)}, ${verdictsInWords[verdict]}${details}.`;
}

const charts = {
  time: {
    title: 'Recovery time',
    objective: 'RTO',
    meaning: 'The longest time for which a client could not work.',
  },
  point: {
    title: 'Recovery point',
    objective: 'RPO',
    meaning: 'The seconds of acknowledged writes that were lost. Without an RPO, any loss fails.',
  },
};

function isBad(drill: Drill, which: keyof typeof charts): boolean {
  const { isMet, objectiveSeconds } = drill[which];
  return isMet === false || (which === 'point' && objectiveSeconds === undefined && drill.lostWrites > 0);
}

function chartSection(drills: readonly Drill[], which: keyof typeof charts): Html {
  const { title, objective, meaning } = charts[which];
  const columns = drills.map((drill, n) => ({
    ...drill[which],
    number: n + 1,
    date: dateOf(drill),
    isBad: isBad(drill, which),
  }));
  return h`<section aria-labelledby="${which}" class="figure"><h2 id="${which}">${title}</h2><p class="note">${meaning}</p>
${barChart(columns, title.toLowerCase(), objective)}</section>`;
}

const note = (content: Content): Html => h`<span class="note">${content}</span>`;

function drillTable(drills: readonly Drill[], hasData: boolean): Html {
  const cellOf = (attainment: Attainment, objective: string, isTooHigh: boolean): Content => [
    isTooHigh ? h`<strong class="bad">${attainedInWords(attainment)}</strong>` : attainedInWords(attainment),
    note(`${objective} ${objectiveInWords(attainment)}`),
  ];
  const rows = drills.map((drill, n) => {
    const { page, startedAt, name, command, verdict, problems, time, point, lostWrites } = drill;
    const loss = lostWrites > 0 && note(`${counted(lostWrites, 'write')} lost`);
    return [
      [h`${n + 1}. <a href="${relativeUrl(page)}">${dateOf(drill)}</a>`, note(wallTime(startedAt).slice(11))],
      [
        name,
        drill.note !== null && note(drill.note),
        note(command === undefined ? 'fault caused by hand' : h`<code>${command}</code>`),
      ],
      [
        verdictBadge(verdict),
        problems.map(note),
        drill.isTakeoverUnconfirmed && note('no takeover confirmed'),
      ],
      cellOf(time, 'RTO', isBad(drill, 'time')),
      ...(hasData ? [[cellOf(point, 'RPO', isBad(drill, 'point')), loss]] : []),
    ];
  });
  const head = ['Date', 'Drill', 'Verdict', 'Recovery time', ...(hasData ? ['Recovery point'] : [])];
  return table('Drills', head, rows, { numeric: [3, 4] });
}
