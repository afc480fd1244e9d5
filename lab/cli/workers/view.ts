import { formatDuration } from '../../util/time/duration.ts';
import { printable, printableLines } from '../../util/text/printable.ts';
import { median } from '../../util/statistics.ts';
import type { CliContext, GlobalOptions } from '../program.ts';
import { openScreen, type Row, type ScreenOptions } from '../terminal/screen.ts';
import { flatSteps, styleOf, type DrawnProgress } from '../terminal/progress.ts';

interface Size {
  /** The total number of runs; Infinity if it is unknown. */
  runs: number;
  jobs: number;
  /** Replaces the count of runs and the time left, if the runs differ in length. */
  tally?: () => string;
}

/**
 * Returns the progress display for several runs. With --quiet, or with one run at a time, `fallback` is used.
 */
export function progressOfRuns(
  context: CliContext,
  options: GlobalOptions,
  size: Size,
  fallback: DrawnProgress,
): DrawnProgress {
  if (size.jobs === 1 || options.quiet === true) return { ...fallback, end: () => undefined };
  fallback.note(
    size.runs === Infinity ? `${size.jobs} runs at a time` : `${size.runs} runs, ${size.jobs} at a time`,
  );
  return workersView({ stream: context.stderr, style: styleOf(context, options), ...size });
}

/**
 * Shows parallel runs; each top-level step is a run. The `live` style shows the number of finished runs and
 * the time left, then one line per worker. The `plain` style prints a line for each step, with the name of
 * its run.
 */
export function workersView(options: ScreenOptions & Size): DrawnProgress {
  const { style, runs, jobs } = options;
  const screen = openScreen(options, () => [tally()]);
  const { line, paint, nowMs } = screen;
  const tookMs: number[] = [];
  const rows = new Set<Row>();
  const tally = (): string => {
    if (options.tally !== undefined) return options.tally();
    if (runs === Infinity) return `${tookMs.length} done`;
    const done = `${tookMs.length} of ${runs} runs done`;
    if (tookMs.length === 0 || tookMs.length === runs) return done;
    const medianMs = median(tookMs);
    // Estimate the time left by assigning each remaining run to the worker that becomes free first.
    const untilFreeMs = [...rows].map(({ startedMs }) => Math.max(0, startedMs + medianMs - nowMs()));
    while (untilFreeMs.length < jobs) untilFreeMs.push(0);
    for (let left = runs - tookMs.length - rows.size; left > 0; left--)
      untilFreeMs.push(medianMs + (untilFreeMs.sort((a, b) => b - a).pop() ?? 0));
    return `${done}, about ${formatDuration(Math.max(1000, ...untilFreeMs) / 1000)} left`;
  };
  return {
    note: (text) => {
      line(paint('dim', printableLines(text)));
    },
    step: async (rawTitle, work) => {
      const title = printable(rawTitle);
      const row: Row = {
        text: title,
        startedMs: nowMs(),
        expectedMs: tookMs.length === 0 ? undefined : median(tookMs),
      };
      screen.add(row);
      rows.add(row);
      let failed = true;
      const onBegin = (step: string): void => {
        row.text = `${title}: ${step}`;
        if (style === 'plain') line(row.text);
      };
      try {
        const value = await work(
          flatSteps(onBegin, (text) => {
            line(paint('dim', `${title}: ${text}`));
          }),
        );
        failed = false;
        return value;
      } finally {
        screen.remove(row);
        rows.delete(row);
        const ms = nowMs() - row.startedMs;
        if (!failed) tookMs.push(ms);
        const end = `${failed ? 'failed after' : 'done in'} ${formatDuration(ms / 1000)}`;
        if (style === 'plain') line(`${title}: ${end}; ${tally()}`);
        else line(`${failed ? paint('red', '✘') : paint('green', '✔')} ${title} ${paint('dim', end)}`);
      }
    },
    aside: screen.aside,
    end: screen.end,
  };
}
