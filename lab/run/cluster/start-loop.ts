import { withDetails } from '../../software/event-details.ts';
import type { EventKind } from '../../results/events/event-kinds.ts';
import { hasEnded, loopIn, type Loop, type RetryLimits } from '../../explain/loops/loops.ts';
import type { TimelineEvent } from '../../results/events/timeline.ts';
import type { Monitor } from '../../stack.ts';
import { unlessThrows } from '../../util/errors.ts';
import { parseLog } from '../../software/syslog.ts';

/** What is needed to recognise a loop in the logs of a stack. */
export interface LogReading {
  monitors: readonly Monitor[];
  retryLimits: RetryLimits | undefined;
}

/**
 * Returns a function that takes the syslog of each server, as far as it has been read, and returns the loop
 * that the cluster is in. A loop counts once it has gone on from one call to the next, because the logs may
 * show one that is long over.
 */
export function loopFinder({
  monitors,
  retryLimits,
}: LogReading): (logs: ReadonlyMap<string, string>) => Loop | undefined {
  const seenLines = new Set<string>();
  const events: TimelineEvent[] = [];
  let previousRoundMs: number | undefined;
  return (logs) => {
    for (const [node, log] of logs) {
      // The last line may be incomplete, and a log is read from its start again after each boot.
      const newLines = log
        .split('\n')
        .slice(0, -1)
        .filter((line) => !seenLines.has(line));
      for (const line of newLines) {
        seenLines.add(line);
        events.push(...eventsOf(node, line, monitors));
      }
    }
    events.sort((a, b) => a.atMs - b.atMs);
    const loop = loopIn(events, retryLimits);
    const roundMs = loop?.timesMs.at(-1);
    const hasGoneOn = roundMs !== undefined && previousRoundMs !== undefined && roundMs > previousRoundMs;
    previousRoundMs = roundMs;
    return hasGoneOn && loop !== undefined && !hasEnded(loop, events.at(-1)?.atMs ?? 0) ? loop : undefined;
  };
}

/** Reads a line as the monitors of a run would. Its time is that of the server's clock. */
function eventsOf(node: string, line: string, monitors: readonly Monitor[]): TimelineEvent[] {
  const [logged] = parseLog(node, line);
  if (logged === undefined) return [];
  const [known] = monitors
    .filter((monitor) => monitor.node === node)
    .flatMap((monitor) => unlessThrows(() => monitor.parse(line)) ?? []);
  const { source = 'cluster', kind = 'log', subject, text = logged.text } = known ?? {};
  const event = { atMs: logged.atMs, uncertaintyMs: 0, node, source, kind: kind as EventKind, text };
  return [withDetails({ ...event, ...(subject !== undefined && { subject }) })];
}
