import { failedUnitIn } from './linux/log.ts';
import type { LogLine } from './syslog.ts';
import { reportsTrouble } from './trouble.ts';

/**
 * Returns what the program of a failed unit logged within a second of the failure: its errors, or else its last two
 * lines.
 */
export function lastLinesOfUnit<Line extends LogLine>(failure: Line, all: readonly Line[]): Line[] {
  const unit = failedUnitIn(failure.text);
  const near = all.filter(
    ({ node, atMs, text }) =>
      node === failure.node &&
      Math.abs(failure.atMs - atMs) < 1000 &&
      text.toLowerCase().startsWith(`${unit}: `) &&
      !/\bwarning:/.test(text),
  );
  return near.some(reportsTrouble) ? near.filter(reportsTrouble) : near.slice(-2);
}
