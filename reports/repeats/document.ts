import { shortSeconds } from '../../lab/results/figures.ts';
import { withImplied } from '../../lab/results/implied-settings.ts';
import { phaseLabel } from '../../lab/results/phases.ts';
import type { Distribution } from '../../lab/util/distribution.ts';
import { counted } from '../../lab/util/text/counted.ts';
import { line, paragraphs, section } from '../document/blocks.ts';
import { only } from '../document/formats.ts';
import type { Content, Text } from '../document/model.ts';
import { numeric, table } from '../document/table.ts';
import { terminalText } from '../document/terminal.ts';
import type { Layout } from '../document/terminal/text.ts';
import { dash, strong, titleCase } from '../document/text.ts';
import type { RepeatSummary, WindowSummary } from './repeats.ts';

export function renderRepeats(summaries: readonly RepeatSummary[], layout: Layout): string {
  const sections = summaries.map((summary) => repeatSection(summary, summaries));
  return terminalText(sections, layout);
}

/** The verdicts of repeated runs, then the distribution of each stall and its phases. */
export function repeatSection(summary: RepeatSummary, all: readonly RepeatSummary[]): Content {
  const { runs, verdicts, broken, windows } = summary;
  const sentences = [
    distinguishingText(summary, all),
    `${verdicts.pass} pass, ${verdicts.fail} fail, ${verdicts.unknown} unknown`,
    verdicts.unknown > 0 &&
      `The figures exclude ${counted(verdicts.unknown, 'unknown run')} (${counted(broken, 'infrastructure failure')}).`,
  ];
  const content = [paragraphs(sentences), windows.map((window) => section('', windowContent(window)))];
  return section(seriesTitle(summary, runs.length), content, { id: `repeats-${all.indexOf(summary)}` });
}

/** `hard-halt on heartbeat-sarge, 5 runs, seed 1`. */
export function seriesTitle(
  series: Pick<RepeatSummary, 'scenario' | 'stack' | 'seeds'>,
  runs: number,
): string {
  const seeds = series.seeds.length === 0 ? '' : `, seed ${series.seeds.join(', ')}`;
  return `${series.scenario} on ${series.stack}, ${counted(runs, 'run')}${seeds}`;
}

/**
 * The settings and the kind of host that distinguish this summary from others of the same scenario and stack.
 */
function distinguishingText(summary: RepeatSummary, all: readonly RepeatSummary[]): string {
  const { stack, scenario, settings, hostClass } = summary;
  const similar = all.filter((each) => each.stack === stack && each.scenario === scenario);
  const own = withImplied(settings);
  return [...new Set(similar.flatMap((each) => Object.keys(each.settings)))]
    .filter((name) => similar.some((each) => withImplied(each.settings)[name] !== own[name]))
    .map((name) => `${name}=${String(own[name] ?? 'not set')}`)
    .concat(similar.some((each) => each.hostClass !== hostClass) ? `on ${hostClass}` : [])
    .join(' ');
}

const spread = [titleCase('spread'), only('page', ' (IQR)')];
const heads = [titleCase('runs'), titleCase('median'), titleCase('worst'), spread, titleCase('best')];

function windowContent({ name, stallSeconds, open, surprising, phases }: WindowSummary): Content {
  if (stallSeconds === null) return line(`${name}: no stall measured`);
  const stallRow = ['stall', ...cells(stallSeconds)].map((cell) => strong(cell));
  const phaseRows = phases.map(({ name: phase, seconds }) => ({
    isIndented: true,
    cells: [phaseLabel(phase), ...(seconds === null ? ['0', 'not observed'] : cells(seconds))],
  }));
  return [
    table(`Stalls in ${name}`, [{ head: titleCase(name) }, ...heads.map(numeric)], [stallRow, ...phaseRows]),
    paragraphs([
      open > 0 &&
        `${counted(open, 'stall')} had not ended when the run did or when lab stepped in, and would have been longer`,
      surprising > 0 && `${counted(surprising, 'run')} shorter than the timers allow`,
      stallSeconds.count === 1 && 'Only one run: use --repeat to see the spread.',
    ]),
  ];
}

function cells(found: Distribution): Text[] {
  const { count, median, worst, least } = found;
  const spreadText = count === 1 ? dash : shortSeconds(found.spread);
  return [String(count), shortSeconds(median), shortSeconds(worst), spreadText, shortSeconds(least)];
}
