import { withImplied } from '../../lab/results/implied-settings.ts';
import { phaseLabel } from '../../lab/results/phases.ts';
import type { RepeatSummary, WindowSummary } from './repeats.ts';
import { printable } from '../../lab/util/text/printable.ts';
import { counted } from '../../lab/util/text/counted.ts';
import type { Distribution } from '../../lab/util/statistics.ts';
import { aligned, paragraphs, screenOf, wrap, type Layout, type Paint } from '../shared/terminal-text.ts';
import { shortSeconds } from '../../lab/results/figures.ts';

/** Renders repeated runs for a terminal: verdicts, then the distribution of each stall and its phases. */
export function renderRepeats(summaries: readonly RepeatSummary[], options: Layout): string {
  const { width, paint } = screenOf(options);
  return paragraphs(summaries.map((summary) => lines(summary, summaries, width, paint)));
}

function lines(summary: RepeatSummary, all: readonly RepeatSummary[], width: number, paint: Paint): string[] {
  const { runs, verdicts, broken, windows } = summary;
  const excluded = `The figures exclude ${counted(verdicts.unknown, 'unknown run')} (${counted(broken, 'infrastructure failure')}).`;
  return [
    paint('bold', seriesTitle(summary, runs.length)),
    ...wrap(distinguishingText(summary, all), width).filter((line) => line !== ''),
    `${verdicts.pass} pass, ${verdicts.fail} fail, ${verdicts.unknown} unknown`,
    ...(verdicts.unknown === 0 ? [] : wrap(excluded, width)),
    ...windows.flatMap((window) => windowLines(window, width, paint)),
  ];
}

/** `hard-halt on heartbeat-sarge, 5 runs, seed 1`. */
export function seriesTitle(
  series: Pick<RepeatSummary, 'scenario' | 'stack' | 'seeds'>,
  runs: number,
): string {
  const seeds = series.seeds.length === 0 ? '' : `, seed ${series.seeds.join(', ')}`;
  return printable(`${series.scenario} on ${series.stack}, ${counted(runs, 'run')}${seeds}`);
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

function windowLines(window: WindowSummary, width: number, paint: Paint): string[] {
  const { name, stallSeconds, open, surprising, phases } = window;
  if (stallSeconds === null) return ['', `${printable(name)}: no stall measured`];
  const [head = '', stall = '', ...rest] = aligned([
    [name, 'runs', 'median', 'worst', 'spread', 'best'],
    ['stall', ...cells(stallSeconds)],
    ...phases.map((phase) => [
      `  ${phaseLabel(phase.name)}`,
      ...(phase.seconds === null ? ['0', 'not observed'] : cells(phase.seconds)),
    ]),
  ]);
  const notes = [
    ...(open === 0
      ? []
      : [
          `${counted(open, 'stall')} had not ended when the run did or when lab stepped in, and would have been longer`,
        ]),
    ...(surprising === 0 ? [] : [`${counted(surprising, 'run')} outside the prediction`]),
    ...(stallSeconds.count === 1 ? ['Only one run: use --repeat to see the spread.'] : []),
  ].flatMap((note) => wrap(note, width));
  return ['', paint('dim', head), paint('bold', stall), ...rest, ...notes];
}

function cells({ count, median, worst, spread, least }: Distribution): string[] {
  const spreadText = count === 1 ? '-' : shortSeconds(spread);
  return [String(count), shortSeconds(median), shortSeconds(worst), spreadText, shortSeconds(least)];
}
