import { phaseColour } from '../../lab/results/phases.ts';
import { worstOf } from '../../lab/results/record.ts';
import type { ClientResult, RunRecord, Window } from '../../lab/results/record.ts';
import { count } from '../../lab/util/counted.ts';
import { printable } from '../../lab/util/printable.ts';
import { aboutSeconds, shortSeconds } from '../shared/figures.ts';
import { aligned, hanging, painter, verdictStyle, wrap } from '../shared/terminal-text.ts';
import type { Paint, Style } from '../shared/terminal-text.ts';
import { changesOf } from './changes.ts';
import { isSurprising, predictionLine } from './explain/prediction.ts';
import { listed } from './explain/words.ts';
import { errorWindows } from './failing.ts';
import { faultsInStall, type FaultInStall } from './faults-in-stall.ts';
import { phaseParts } from './phase-parts.ts';
import type { PhasePart } from './phase-parts.ts';
import {
  blamelessSentence,
  brokenDetail,
  lockWaitSentence,
  preventionSentence,
  shownVerdict,
  sum,
  verdictSentence,
} from './verdict.ts';

/**
 * The result of a run for a terminal: what happened, the clients, and where the longest stall comes from.
 * @param options.colour whether escape sequences may be used
 * @param options.width columns of the terminal
 */
export function renderTerminal(record: RunRecord, options: { colour: boolean; width: number }): string {
  const paint = painter(options.colour);
  const width = Math.max(40, options.width);
  const sections = [
    headLines(record, width, paint),
    clientLines(record, width, paint),
    stallLines(record, width, paint),
    wrap(blamelessSentence(worstOf(record.windows), record), width).filter((line) => line !== ''),
    predictionLines(record, width, paint),
    adviceLines(record, width),
  ];
  return `${sections
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.join('\n'))
    .join('\n\n')}\n`;
}

/** The verdict, what happened, and every check that did not pass. */
function headLines(record: RunRecord, width: number, paint: Paint): string[] {
  const verdict = shownVerdict(record);
  const name = printable(`${record.scenario} on ${record.stack}`);
  return [
    `${paint(verdictStyle[verdict], verdict.toUpperCase())}  ${paint('bold', name)}`,
    ...wrap(verdictSentence(record), width),
    ...brokenDetail(record).flatMap((line) => hanging('  ', line, width)),
    ...record.checks
      .filter((check) => check.verdict !== 'pass')
      .flatMap((check) => {
        const lead = `${check.verdict}: `;
        const [first = '', ...rest] = hanging(lead, `${check.name}: ${check.message}`, width);
        return [paint(verdictStyle[check.verdict], lead) + first.slice(lead.length), ...rest];
      }),
  ];
}

interface Column {
  title: string;
  cell: (client: ClientResult) => string;
}

/** The table of clients: a new column is a new entry. */
function columnsOf({ clients, windows }: RunRecord): Column[] {
  const missing = (writes: number | null): string => (writes === null ? 'unread' : count(writes));
  return [
    { title: 'client', cell: ({ name }) => name },
    ...windows.map((window) => ({
      title: window.name,
      cell: ({ name }: ClientResult) => stallIn(window, name),
    })),
    { title: 'writes', cell: ({ operations }) => count(operations) },
    { title: 'errors', cell: ({ errors }) => count(sum(Object.values(errors))) },
    { title: 'lost', cell: ({ lost }) => missing(lost) },
    ...(clients.some(({ damaged }) => (damaged ?? 0) > 0)
      ? [{ title: 'damaged', cell: ({ damaged }: ClientResult) => missing(damaged) }]
      : []),
  ];
}

function clientLines(record: RunRecord, width: number, paint: Paint): string[] {
  const { clients } = record;
  if (clients.length === 0) return [];
  const columns = columnsOf(record);
  const rows = clients.map((client) => columns.map(({ cell }) => cell(client)));
  const [head = '', ...lines] = aligned([columns.map(({ title }) => title), ...rows]);
  const failed = clients.flatMap((client) => {
    const errors = errorWindows(client);
    return errors === '' ? [] : hanging(`${printable(client.name)} failed with `, errors, width);
  });
  return [paint('dim', head), ...lines, ...failed];
}

function stallIn(window: Window, client: string): string {
  const stall = window.stalls.find((each) => each.client === client);
  return stall === undefined ? 'no writes' : `${stall.open ? '> ' : ''}${shortSeconds(stall.seconds)}`;
}

const longestBar = 20;

function stallLines(record: RunRecord, width: number, paint: Paint): string[] {
  const window = worstOf(record.windows);
  if (window === undefined) return [];
  const title = `Where the ${shortSeconds(window.stallSeconds ?? 0)} went`;
  return phaseLines(title, phaseParts(window), faultsInStall(window, record), width, paint);
}

/** The setting that shortens the longest stall most, and how long file locks were away. */
function adviceLines(record: RunRecord, width: number): string[] {
  const worst = worstOf(record.windows)?.name;
  const change = changesOf(record).find(({ window, option }) => option !== null && window === worst);
  const saves = aboutSeconds(change?.savesSeconds ?? 0);
  return [
    ...wrap(preventionSentence(record), width),
    ...(change === undefined
      ? []
      : hanging('To shorten it: ', `${change.option ?? ''} saves about ${saves}`, width)),
    ...(change?.lines ?? []).flatMap((line) => hanging('  ', line, width)),
    ...wrap(lockWaitSentence(record), width),
  ].filter((line) => line !== '');
}

/** Phases with bars in proportion, and the faults between them. Ends are rounded rather than lengths, so that the figures add up. */
function phaseLines(
  title: string,
  parts: readonly PhasePart[],
  faults: readonly FaultInStall[],
  width: number,
  paint: Paint,
): string[] {
  if (parts.length < 2 && parts[0]?.name !== 'unexplained') return [];
  const tenths = (ms: number): number => Math.round(ms / 100);
  const rows = parts.flatMap((part) => {
    const { ms, endsAfterMs } = part;
    if (ms === null || endsAfterMs === null) return [];
    const length = tenths(endsAfterMs) - tenths(endsAfterMs - ms);
    return length === 0
      ? []
      : [{ part, length, label: printable(part.label), middleMs: endsAfterMs - ms / 2 }];
  });
  if (rows.length === 0) return [];
  const longest = Math.max(...rows.map(({ length }) => length));
  const labelWidth = Math.max(...rows.map(({ label }) => label.length));
  const faultLines = (fromMs: number, toMs: number): string[] =>
    faults
      .filter(({ afterMs }) => afterMs >= fromMs && afterMs < toMs)
      .flatMap(({ text }) => hanging(' '.repeat(labelWidth + 13), text, width));
  return [
    paint('bold', title),
    ...rows.flatMap(({ part, length, label, middleMs }, n) => {
      const bar = '█'.repeat(Math.max(1, Math.round((length / longest) * longestBar)));
      const seconds = `${(length / 10).toFixed(1)} s`.padStart(7);
      const lead = `  ${label.padEnd(labelWidth)}  ${seconds}  `;
      const [first = '', ...rest] = hanging(`${lead}${bar.padEnd(longestBar)}   `, noteOf(part), width);
      const line = lead + paint(styleOf(part), bar) + first.slice(lead.length + bar.length).trimEnd();
      return [...faultLines(rows[n - 1]?.middleMs ?? 0, middleMs), line, ...rest];
    }),
    ...faultLines(rows.at(-1)?.middleMs ?? 0, Infinity),
  ];
}

/** The setting that governs a phase, and the phases before it whose ends were not observed. */
function noteOf({ governedBy, includes }: PhasePart): string {
  const included = includes.length === 0 ? [] : [`includes ${listed(includes)}`];
  return [...(governedBy === undefined ? [] : [governedBy]), ...included].join('; ');
}

/** The nearest to the colours 1 to 8 of the page (reports/shared/html-style.ts). */
const colours: readonly Style[] = [
  'blue',
  'yellow',
  'red',
  'green',
  'magentaBright',
  'white',
  'cyan',
  'magenta',
];

function styleOf(part: PhasePart): Style {
  return part.observed ? (colours[phaseColour(part.name) - 1] ?? 'white') : 'dim';
}

/** Predictions that did not come true. */
function predictionLines({ windows }: RunRecord, width: number, paint: Paint): string[] {
  return windows
    .filter(isSurprising)
    .flatMap((window) =>
      wrap(
        `Unexpected: ${window.name} took ${shortSeconds(window.stallSeconds ?? 0)}; ${predictionLine(window)}`,
        width,
      ),
    )
    .map((line) => paint(verdictStyle.unknown, line));
}
