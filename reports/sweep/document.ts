import { shortSeconds, sum } from '../../lab/results/figures.ts';
import { count, counted, namedValues } from '../../lab/util/text/counted.ts';
import { circumstances, figure, head, paragraph, paragraphs, section } from '../document/blocks.ts';
import { except, only } from '../document/formats.ts';
import type { Content, Text } from '../document/model.ts';
import { pageText } from '../document/page.ts';
import { numeric, tableOf, valueTable, type ColumnOf } from '../document/table.ts';
import { terminalText } from '../document/terminal.ts';
import type { Layout } from '../document/terminal/text.ts';
import { dash, fileLink, joined, strong, tag, titleCase, unwrapped } from '../document/text.ts';
import { seriesTitle } from '../repeats/document.ts';
import { chartLegend, sweepCharts, sweepStyle } from './chart.ts';
import { axisColumns, differingPhases } from './differing-phases.ts';
import { sweepTitle, type Sweep, type SweptCell, type SweptWindow } from './sweep.ts';

export function renderSweep(sweep: Sweep, layout: Layout): string {
  return terminalText(sweepDocument(sweep), layout);
}

export function renderSweepHtml(sweep: Sweep): string {
  const title = `${sweep.scenario} on ${sweep.stack}: ${sweepTitle(sweep)}`;
  return pageText(sweepDocument(sweep), { title, style: sweepStyle });
}

function sweepDocument(sweep: Sweep): Content {
  const failures = sweep.cells.flatMap(({ at, broken }) =>
    [...new Set(broken)].map((why) => `${namedValues(at, ' ')}: infrastructure failure: ${why}`),
  );
  const settings = valueTable('Settings', 'Setting', sweep.constant);
  return [
    sweepHead(sweep),
    sweep.windows.map((name, i) => windowSection(sweep, name, `window-${i + 1}`)),
    section(except('terminal', 'Infrastructure failures'), paragraphs(failures), { id: 'broken' }),
    except('terminal', section('Settings of all runs', settings, { id: 'constant' })),
  ];
}

function sweepHead(sweep: Sweep): Content {
  const { cells, edition, accelerators } = sweep;
  const unknown = sum(cells.map(({ verdicts }) => verdicts.unknown));
  return head({
    subject: unwrapped(strong(seriesTitle(sweep, sum(cells.map(({ runs }) => runs.length))))),
    headline: unwrapped(sweepTitle(sweep)),
    content: [
      circumstances([
        `${edition} edition`,
        accelerators.join(', ') || 'no machine ran',
        counted(cells.length, 'combination'),
      ]),
      unknown > 0 && except('terminal', paragraph(`The figures exclude ${counted(unknown, 'unknown run')}.`)),
    ],
  });
}

/** A combination of settings, with its stalls in one window. */
type Combination = SweptCell & Partial<SweptWindow> & { isOpen: boolean };

function windowSection(sweep: Sweep, name: string, id: string): Content {
  const combinations = sweep.cells.map((cell): Combination => {
    const window = cell.windows.find((each) => each.name === name);
    return { ...cell, ...window, isOpen: window?.measured.some(({ open }) => open) ?? false };
  });
  const content = [
    [...sweepCharts(sweep, name), chartLegend].map(figure),
    tableOf(`Stall in ${name}`, combinations, [...axisColumns(sweep.axes), ...columns]),
    differingPhases(sweep, name),
  ];
  return section([except('terminal', 'Stall in '), name], content, { id });
}

const secondsOrDash = (seconds: number | null = null): Text =>
  seconds === null ? dash : shortSeconds(seconds);

/** A terminal counts the verdicts. A page links to each run instead. */
const columns: readonly ColumnOf<Combination>[] = [
  ...(['pass', 'fail', 'unknown'] as const).map((verdict): ColumnOf<Combination> => [
    { ...numeric(verdict), only: 'terminal' },
    ({ verdicts }) => String(verdicts[verdict]),
  ]),
  [
    numeric(titleCase('median')),
    ({ isOpen, distribution }) => [isOpen && '≥ ', secondsOrDash(distribution?.median)],
  ],
  [
    numeric(titleCase('worst')),
    ({ isOpen, distribution }) => [isOpen && '> ', secondsOrDash(distribution?.worst)],
  ],
  [
    numeric([titleCase('spread'), only('page', ' (IQR)')]),
    ({ isOpen, distribution }) =>
      isOpen || distribution?.count === 1 ? dash : secondsOrDash(distribution?.spread),
  ],
  [numeric(titleCase('timers alone')), ({ predicted }) => secondsOrDash(predicted?.floorSeconds)],
  [{ align: 'right', only: 'terminal' }, surprises],
  [{ head: 'Runs', only: 'page' }, runLinks],
];

function surprises({ measured = [] }: Combination): Text {
  const { length } = measured.filter(({ standing }) => standing === 'below the floor');
  return length > 0 && `${length} of ${measured.length} shorter than the timers`;
}

function runLinks({ runs, measured = [] }: Combination): Text {
  const links = runs.map(({ id, verdict }, i) => {
    const standing = measured.find((each) => each.id === id)?.standing;
    return [
      fileLink(`${id}/report.html`, `${count(i + 1)} ${verdict}`, `run ${verdict}`),
      standing === 'below the floor' && [' ', tag(standing)],
    ];
  });
  return joined(links, ' ');
}
