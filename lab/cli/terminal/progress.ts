import { join } from 'node:path';
import { cacheFolder } from '../../machines/host/folders.ts';
import { silent, type Progress } from '../../util/progress.ts';
import type { CliContext, GlobalOptions } from '../program.ts';
import { durationsIn, type Durations } from '../../util/time/step-durations.ts';
import { openScreen, type ScreenOptions } from './screen.ts';
import { allowsAnimation } from '../output.ts';
import { printable, printableLines } from '../../util/text/printable.ts';
import { inSeconds } from '../../results/figures.ts';

/** A progress display on the terminal. `end` clears it and saves the durations of the steps. */
export interface DrawnProgress extends Progress {
  /** Hides the running steps while `work` prints a result. */
  aside<T>(work: () => Promise<T>): Promise<T>;
  end(): void;
}

/** The progress display of a command that runs one thing at a time. */
export interface CommandProgress extends DrawnProgress {
  /** Prints a line that the user must not overlook. */
  announce(text: string): void;
  /** Sets the lines that a terminal shows above the running steps. */
  showAbove(lines: readonly string[]): void;
}

interface ProgressOptions extends GlobalOptions {
  /** True if the steps of an earlier command say nothing about how long these will take. */
  isUnpredictable?: boolean;
}

const noDurations: Durations = {
  expectedMs: () => undefined,
  remember: () => undefined,
  save: () => undefined,
};

export function progressOf(context: CliContext, options: ProgressOptions): CommandProgress {
  const nothing = (): void => undefined;
  if (options.quiet === true)
    return { ...silent, aside: (work) => work(), announce: nothing, showAbove: nothing, end: nothing };
  return drawProgress({
    stream: context.stderr,
    style: styleOf(context, options),
    durations:
      options.isUnpredictable === true
        ? noDurations
        : durationsIn(join(cacheFolder(context.env), 'durations.json')),
  });
}

/** Draws progress while the work runs, and ends it before a result or an error is printed. */
export async function withProgress<T>(
  context: CliContext,
  options: ProgressOptions,
  work: (progress: CommandProgress) => Promise<T>,
): Promise<T> {
  const progress = progressOf(context, options);
  try {
    return await work(progress);
  } finally {
    progress.end();
  }
}

export function styleOf({ stderr, env }: CliContext, options: GlobalOptions): ScreenOptions['style'] {
  return allowsAnimation(stderr, env, options) ? 'live' : 'plain';
}

/**
 * Displays steps. The `live` style shows a timer for each running step. A step leaves a permanent line if it
 * fails or is a section: a top-level step, or one with substeps. The `plain` style prints a timestamped line
 * when any step begins or ends.
 */
export function drawProgress(options: ScreenOptions & { durations: Durations }): CommandProgress {
  const { style, durations } = options;
  const isPlain = style === 'plain';
  let above: readonly string[] = [];
  const screen = openScreen(options, () => above);
  const { line, paint, nowMs } = screen;

  const timesBegun = new Map<string, number>();
  /**
   * Returns the key of a step's duration. Steps with the same title, such as two waits for the clients, are
   * numbered.
   */
  const keyOf = (path: readonly string[]): string => {
    const key = path.join(' > ');
    const times = (timesBegun.get(key) ?? 0) + 1;
    timesBegun.set(key, times);
    return times === 1 ? key : `${key} (${times})`;
  };

  /** @param onStep called when a substep begins, which turns the parent step into a section */
  const progressAt = (path: readonly string[], onStep: () => void): Progress => ({
    note: (text) => {
      line(`${'  '.repeat(path.length)}${paint('dim', printableLines(text))}`);
    },
    step: async (rawTitle, work) => {
      onStep();
      let isSection = path.length === 0;
      const title = printable(rawTitle);
      const key = keyOf([...path, title]);
      const expectedMs = durations.expectedMs(key);
      const indent = '  '.repeat(path.length);
      const startedMs = nowMs();
      const row = { text: `${indent}${title}`, startedMs, expectedMs };
      screen.add(row);
      if (isPlain) line(`${row.text}${expectedMs === undefined ? '' : ` (about ${inSeconds(expectedMs)})`}`);
      try {
        const value = await work(
          progressAt([...path, title], () => {
            isSection = true;
          }),
        );
        const tookMs = nowMs() - startedMs;
        durations.remember(key, tookMs);
        screen.remove(row);
        if (isPlain) line(`${row.text}: done in ${inSeconds(tookMs)}`);
        else if (isSection)
          line(`${indent}${paint('green', '✔')} ${title} ${paint('dim', inSeconds(tookMs))}`);
        return value;
      } catch (error) {
        const failed = `failed after ${inSeconds(nowMs() - startedMs)}`;
        screen.remove(row);
        if (isPlain) line(`${row.text}: ${failed}`);
        else line(`${indent}${paint('red', '✘')} ${title} ${paint('dim', failed)}`);
        throw error;
      }
    },
  });

  return {
    ...progressAt([], () => undefined),
    aside: screen.aside,
    announce: (text) => {
      line(paint('bold', printable(text)));
    },
    showAbove: (lines) => (above = lines),
    end: () => {
      screen.end();
      durations.save();
    },
  };
}

/** Returns a `Progress` for a one-line display. When a step begins, it reports 'parent › step'. */
export function flatSteps(onBegin: (step: string) => void, note: (text: string) => void): Progress {
  const progressAt = (path: readonly string[]): Progress => ({
    note: (text) => {
      note(printableLines(text));
    },
    step: async (rawTitle, work) => {
      const title = printable(rawTitle);
      onBegin([...path, title].join(' › '));
      try {
        return await work(progressAt([...path, title]));
      } catch (error) {
        note(`${title}: failed`);
        throw error;
      }
    },
  });
  return progressAt([]);
}
