import { counted } from '../../lab/util/text/counted.ts';
import { figure, head, list, note, paragraph, section } from '../document/blocks.ts';
import type { Content, Text } from '../document/model.ts';
import { pageText } from '../document/page.ts';
import { numeric, tableOf, type ColumnOf } from '../document/table.ts';
import { code, fileLink, soft, strong, toned, verdictBadge } from '../document/text.ts';
import { attainedInWords, objectiveInWords } from '../run/objectives.ts';
import { listed, wallTime } from '../shared/figures.ts';
import { unescaped } from '../shared/html.ts';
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
  if (latest === undefined) throw new RangeError('a series has no measurements');
  const title = `Measurements of ${listed(latest.targets)}`;
  const hasData = drills.some(({ point }) => (point.figure ?? point.objectiveSeconds) !== undefined);
  const gaps = `This page may lack measurements, because lab cannot read ${listed(unreadable)}.`;
  const content = [
    head({
      subject: strong(title),
      headline: tallySentence(drills),
      content: [
        paragraph(latestSentence(latest), { look: 'also' }),
        unreadable.length > 0 && list([gaps], { look: 'cautions' }),
      ],
    }),
    chartSection(drills, 'time'),
    hasData && chartSection(drills, 'point'),
    section('All measurements', drillTable(drills, hasData), { id: 'drills', look: 'series' }),
  ];
  const footer = `${seriesFooter}, up to ${latest.id}. Each one is judged by the objectives that it was given.`;
  return pageText(content, { title, footer, style: seriesStyle });
}

const dateOf = ({ startedAt }: Drill): string => startedAt.slice(0, 10);
const verdictsInWords = { pass: 'passed', fail: 'failed', unknown: 'could not be judged' };

function tallySentence(drills: readonly Drill[]): string {
  const tally = Object.entries(verdictsInWords).flatMap(([verdict, words]) => {
    const { length } = drills.filter((drill) => drill.verdict === verdict);
    return length === 0 ? [] : `${length} ${words}`;
  });
  return `${counted(drills.length, 'measurement')}: ${listed(tally)}.`;
}

function latestSentence(drill: Drill): string {
  const { verdict, time, point } = drill;
  const figures = [
    ...(time.figure === undefined ? [] : [`a recovery time of ${attainedInWords(time)}`]),
    ...(point.figure === undefined ? [] : [`a recovery point of ${attainedInWords(point)}`]),
  ];
  const details = figures.length === 0 ? '' : `, with ${listed(figures)}`;
  return `The latest measurement, on ${dateOf(drill)}, ${verdictsInWords[verdict]}${details}.`;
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

/** Reads the title and the latest run back from the page of a series; undefined for any other page. */
export function seriesOnPage(page: string): { title: string; latestRun: string } | undefined {
  const title = /<title>(.*?)<\/title>/s.exec(page)?.[1];
  const latestRun = new RegExp(`${RegExp.escape(seriesFooter)}, up to (\\S+)\\. `).exec(page)?.[1];
  if (title === undefined || latestRun === undefined) return undefined;
  return { title: unescaped(title), latestRun };
}

function chartSection(drills: readonly Drill[], which: keyof typeof charts): Content {
  const { title, objective, meaning } = charts[which];
  const columns = drills.map((drill, n) => ({
    ...drill[which],
    number: n + 1,
    date: dateOf(drill),
    isBad: isBad(drill, which),
  }));
  const chart = figure(barChart(columns, title.toLowerCase(), objective));
  return section(title, [note(meaning), chart], { id: which, look: 'figure' });
}

function drillTable(drills: readonly Drill[], hasData: boolean): Content {
  const dateCell = (drill: Drill): Text => [
    `${drills.indexOf(drill) + 1}. `,
    fileLink(drill.page, dateOf(drill)),
    soft(wallTime(drill.startedAt).slice(11)),
  ];
  const columns: ColumnOf<Drill>[] = [
    ['Date', dateCell],
    ['Measurement', drillCell],
    ['Verdict', verdictCell],
    [numeric('Recovery time'), (drill) => figureCell(drill, 'time')],
  ];
  if (hasData) columns.push([numeric('Recovery point'), (drill) => figureCell(drill, 'point')]);
  return tableOf('Measurements', drills, columns);
}

function drillCell({ name, note: remark, command }: Drill): Text {
  return [name, soft(remark), soft(command === undefined ? 'fault caused by hand' : code(command))];
}

function verdictCell({ verdict, problems, isTakeoverUnconfirmed }: Drill): Text {
  const remarks = [...problems, isTakeoverUnconfirmed && 'no takeover confirmed'];
  return [verdictBadge(verdict), remarks.map((remark) => soft(remark))];
}

function figureCell(drill: Drill, which: keyof typeof charts): Text {
  const attained = attainedInWords(drill[which]);
  return [
    isBad(drill, which) ? toned('fail', attained) : attained,
    soft(`${charts[which].objective} ${objectiveInWords(drill[which])}`),
    which === 'point' && drill.lostWrites > 0 && soft(`${counted(drill.lostWrites, 'write')} lost`),
  ];
}
