import type { Period } from '../../results/events/timeline.ts';
import { templateOf } from '../../software/log-lines.ts';
import { parseLog } from '../../software/syslog.ts';
import { reportsTrouble } from '../../software/trouble.ts';

/**
 * The journal lines of all servers. A busy server logs without end, so only those around an outage are kept,
 * and the first line about each kind of problem, which shows since when a server has had it.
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
const maxProblems = 1000;

export function newServerLog(): ServerLog {
  let kept: { node: string; line: string; hostMs: () => number | undefined; isFirst: boolean }[] = [];
  let dropped = 0;
  const problems = new Set<string>();
  const isNewProblem = (node: string, line: string): boolean => {
    const [problem] = parseLog(node, line).filter(reportsTrouble);
    const kind = problem && `${node} ${templateOf(problem.text)}`;
    if (kind === undefined || problems.has(kind) || problems.size >= maxProblems) return false;
    problems.add(kind);
    return true;
  };
  return {
    add: (node, line, hostMs) => {
      if (kept.length < maxLines) kept.push({ node, line, hostMs, isFirst: isNewProblem(node, line) });
      else dropped += 1;
    },
    keepAround: (periods, nowMs) => {
      const wanted = [...periods, { startMs: nowMs, endMs: nowMs }];
      kept = kept.filter(({ hostMs, isFirst }) => {
        const atMs = hostMs() ?? nowMs;
        return (
          isFirst || wanted.some(({ startMs, endMs }) => atMs > startMs - nearMs && atMs < endMs + nearMs)
        );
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
