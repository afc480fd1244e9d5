import type { Period } from '../../results/events/timeline.ts';

/**
 * The journal lines of all servers. A busy server logs without end, so only those around an outage are kept.
 */
export interface ServerLog {
  /** @param hostMs returns the line's time on the host's clock, which later readings may refine */
  add(node: string, line: string, hostMs: () => number | undefined): void;
  /**
   * Forgets the lines that are neither recent nor near one of these periods. Times are on the host's clock.
   */
  keepAround(periods: readonly Period[], nowMs: number): void;
  lines(): { node: string; line: string; hostMs: number }[];
  /** How many lines did not fit. */
  readonly dropped: number;
}

/** The cause of an outage may be logged this long before it, and its consequences this long after it. */
const nearMs = 60_000;
const maxLines = 50_000;

export function newServerLog(): ServerLog {
  let kept: { node: string; line: string; hostMs: () => number | undefined }[] = [];
  let dropped = 0;
  return {
    add: (node, line, hostMs) => {
      if (kept.length < maxLines) kept.push({ node, line, hostMs });
      else dropped += 1;
    },
    keepAround: (periods, nowMs) => {
      const wanted = [...periods, { startMs: nowMs, endMs: nowMs }];
      kept = kept.filter(({ hostMs }) => {
        const atMs = hostMs() ?? nowMs;
        return wanted.some(({ startMs, endMs }) => atMs > startMs - nearMs && atMs < endMs + nearMs);
      });
    },
    lines: () =>
      kept.flatMap(({ node, line, hostMs }) => {
        const atMs = hostMs();
        return atMs === undefined ? [] : { node, line, hostMs: atMs };
      }),
    get dropped() {
      return dropped;
    },
  };
}
