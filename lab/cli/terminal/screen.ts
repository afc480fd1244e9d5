import { stripVTControlCharacters } from 'node:util';
import { sliceTo } from '../../../reports/document/terminal/layout.ts';
import { printable } from '../../util/text/printable.ts';
import { painter } from '../output.ts';
import type { OutputStream } from '../program.ts';

export interface Row {
  /** The caller may change this at any time; the next redraw shows it. */
  text: string;
  startedMs: number;
  expectedMs: number | undefined;
}

export interface ScreenOptions {
  stream: OutputStream;
  style: 'live' | 'plain';
  nowMs?: () => number;
  /** How often a `plain` screen checks whether it has been silent for too long. */
  checkEveryMs?: number;
}

const frames = ['⠋', '⠙', '⠹', '⠸', '⠼', '⠴', '⠦', '⠧', '⠇', '⠏'];
const redrawEveryMs = 100;
/** A `plain` screen says what is still running if it has printed nothing for this long. */
const longestSilenceMs = 45_000;

/**
 * A `live` screen redraws one row per running step at the bottom of the terminal; the lines above them are
 * permanent. A `plain` screen shows no rows, and begins each line with the time since the start.
 * @param head returns header lines, which are redrawn above the rows; they are omitted if the terminal has
 *   too few lines
 */
export function openScreen(
  { stream, style, nowMs = () => performance.now(), checkEveryMs = 5000 }: ScreenOptions,
  head: () => readonly string[] = () => [],
) {
  const openedMs = nowMs();
  const rows = new Set<Row>();
  let drawnLines = 0;
  let frame = 0;
  let hideCount = 0;
  let lastLineMs = openedMs;
  let timer: NodeJS.Timeout | undefined;

  /**
   * Truncates a line to the terminal's width. A wrapped line would take two rows, and the next redraw would
   * erase only one.
   */
  const truncate = (line: string): string =>
    sliceTo(printable(stripVTControlCharacters(line)), Math.max(10, (stream.columns ?? 80) - 1));
  const lineOf = ({ text, startedMs, expectedMs }: Row): string => {
    const indent = /^ */.exec(text)?.[0] ?? '';
    const elapsed = `${((nowMs() - startedMs) / 1000).toFixed(0)} s`;
    const expected = expectedMs === undefined ? '' : ` of about ${(expectedMs / 1000).toFixed(0)} s`;
    const spinner = frames[frame % frames.length] ?? '';
    return truncate(`${indent}${spinner} ${text.slice(indent.length)} ${elapsed}${expected}`);
  };
  /**
   * Erases the rows, prints `above`, and draws the rows again. ESC[nA moves up n lines, ESC[0J clears below
   * (ECMA-48).
   */
  const redraw = (above = ''): void => {
    if (style === 'plain' || (drawnLines === 0 && rows.size === 0 && above === '')) return;
    const erase = drawnLines === 0 ? '' : `\u001b[${drawnLines}A\r\u001b[0J`;
    const shown = hideCount > 0 ? [] : [...rows].map(lineOf);
    const top = shown.length === 0 ? [] : head().map(truncate);
    // Omit the header if it does not fit, because lines that have scrolled off the screen cannot be erased.
    const lines = top.length + shown.length < (stream.rows ?? 24) ? [...top, ...shown] : shown;
    drawnLines = lines.length;
    stream.write(erase + above + lines.map((line) => `${line}\n`).join(''));
  };
  const animate = (): void => {
    frame += 1;
    redraw();
  };
  const printPlain = (text: string): void => {
    lastLineMs = nowMs();
    stream.write(`[+${((lastLineMs - openedMs) / 1000).toFixed(1)} s] ${text}\n`);
  };
  const endSilence = (): void => {
    const newest = [...rows].at(-1);
    if (newest === undefined || hideCount > 0 || nowMs() - lastLineMs < longestSilenceMs) return;
    printPlain(`${newest.text}: still running after ${((nowMs() - newest.startedMs) / 1000).toFixed(0)} s`);
  };

  return {
    nowMs,
    paint: painter(style === 'live'),
    /** Prints a permanent line above the rows. */
    line: (text: string) => {
      if (style === 'live') redraw(`${text}\n`);
      else printPlain(text);
    },
    /** Shows a row until it is removed. */
    add: (row: Row) => {
      timer ??=
        style === 'live' ? setInterval(animate, redrawEveryMs) : setInterval(endSilence, checkEveryMs);
      timer.unref();
      rows.add(row);
      redraw();
    },
    remove: (row: Row) => rows.delete(row),
    /** Hides the rows while `work` runs, so that it can print to the same terminal, on stdout or stderr. */
    aside: <T>(work: () => Promise<T>) => {
      hideCount += 1;
      redraw();
      return work().finally(() => (hideCount -= 1));
    },
    end: () => {
      clearInterval(timer);
      rows.clear();
      redraw();
    },
  };
}
