import { join } from 'node:path';
import { cacheFolder } from '../../machines/host/folders.ts';
import { silent, type Progress } from '../../util/progress.ts';
import type { CliContext, GlobalOptions } from '../program.ts';
import { durationsIn, type Durations } from '../../util/durations.ts';
import { openScreen, type ScreenOptions } from './screen.ts';
import { isLively, painter } from '../output.ts';
import { printable, printableLines } from '../../util/printable.ts';

/** Progress that is being drawn; `end` leaves the terminal tidy and keeps the durations. */
export interface DrawnProgress extends Progress {
  /** Runs work that prints a result while steps are shown. */
  aside<T>(work: () => Promise<T>): Promise<T>;
  end(): void;
}

/** Returns the progress display that suits the options and the terminal. */
export function progressOf(context: CliContext, options: GlobalOptions): DrawnProgress {
  if (options.quiet === true) return { ...silent, aside: (work) => work(), end: () => undefined };
  return drawProgress({
    stream: context.stderr,
    style: styleOf(context, options),
    durations: durationsIn(join(cacheFolder(context.env), 'durations.json')),
  });
}

/** Draws progress while the work runs, and ends it before a result or an error is printed. */
export async function withProgress<T>(
  context: CliContext,
  options: GlobalOptions,
  work: (progress: DrawnProgress) => Promise<T>,
): Promise<T> {
  const progress = progressOf(context, options);
  try {
    return await work(progress);
  } finally {
    progress.end();
  }
}

export function styleOf({ stderr, env }: CliContext, options: GlobalOptions): ScreenOptions['style'] {
  return isLively(stderr, env, options) ? 'live' : 'plain';
}

/** Steps that are nested more deeply leave no line in a terminal, unless they have steps of their own or fail. */
const sectionDepth = 1;

/**
 * Draws steps: `live` is one line per running step that counts the seconds, and a line that stays for each section that ended;
 * `plain` is a line with the time since the start at each begin and end.
 */
export function drawProgress({
  stream,
  style,
  durations,
  nowMs = () => performance.now(),
}: ScreenOptions & { durations: Durations }): DrawnProgress {
  const isPlain = style === 'plain';
  const paint = painter(!isPlain);
  const screen = openScreen({ stream, style, nowMs });
  const { line } = screen;

  /** @param onStep called when a step begins in this one, which makes it a section */
  const inside = (path: readonly string[], onStep: () => void): Progress => ({
    note: (text) => {
      line(`${'  '.repeat(path.length)}${paint('dim', printableLines(text))}`);
    },
    step: async (outside, work) => {
      onStep();
      let isSection = path.length < sectionDepth;
      const title = printable(outside);
      const key = [...path, title].join(' > ');
      const expectedMs = durations.expectedMs(key);
      const margin = '  '.repeat(path.length);
      const startedMs = nowMs();
      const row = { text: `${margin}${title}`, startedMs, expectedMs };
      screen.add(row);
      if (isPlain) line(`${row.text}${expectedMs === undefined ? '' : ` (about ${seconds(expectedMs)})`}`);
      try {
        const value = await work(
          inside([...path, title], () => {
            isSection = true;
          }),
        );
        const tookMs = nowMs() - startedMs;
        durations.remember(key, tookMs);
        screen.remove(row);
        if (isPlain) line(`${row.text}: done in ${seconds(tookMs)}`);
        else if (isSection) line(`${margin}${paint('green', '✔')} ${title} ${paint('dim', seconds(tookMs))}`);
        return value;
      } catch (error) {
        const failed = `failed after ${seconds(nowMs() - startedMs)}`;
        screen.remove(row);
        line(
          isPlain
            ? `${row.text}: ${failed}`
            : `${margin}${paint('red', '✘')} ${title} ${paint('dim', failed)}`,
        );
        throw error;
      }
    },
  });

  return {
    ...inside([], () => undefined),
    aside: screen.aside,
    end: () => {
      screen.end();
      durations.save();
    },
  };
}

/** Returns progress that fits in one line: it reports the path of each step when the step begins. */
export function flatSteps(begins: (step: string) => void, note: (text: string) => void): Progress {
  const inside = (path: readonly string[]): Progress => ({
    note: (text) => {
      note(printableLines(text));
    },
    step: async (outside, work) => {
      const title = printable(outside);
      begins([...path, title].join(' › '));
      try {
        return await work(inside([...path, title]));
      } catch (error) {
        note(`${title}: failed`);
        throw error;
      }
    },
  });
  return inside([]);
}

function seconds(ms: number): string {
  return `${(ms / 1000).toFixed(1)} s`;
}
