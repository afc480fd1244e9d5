import { templateOf } from '../../software/log-lines.ts';
import { isAbout } from '../../software/programs.ts';
import { reportsTrouble } from '../../software/trouble.ts';
import { gapsOf } from '../../results/clients/stalls-outside-windows.ts';
import type { TimelineEvent } from '../../results/events/timeline.ts';
import { after, begunMsOf, faultOrCommand, longWaitMs } from './events.ts';
import type { Run } from './run.ts';

/**
 * Returns until when the cluster was healthy: until the first fault or command. In a measurement, the fault may
 * not be known, and is then assumed shortly before the first stall.
 */
function healthyUntilMs(run: Run): number {
  const trigger = after(run, -Infinity, faultOrCommand);
  const stallsMs = run.clients.flatMap((client) => gapsOf(client, 0).map(({ startMs }) => startMs));
  const triggerMs = trigger === undefined ? Infinity : begunMsOf(run, trigger);
  const stallMs = Math.min(...stallsMs);
  return triggerMs < stallMs + longWaitMs ? triggerMs : stallMs - 2 * longWaitMs;
}

const cache = new WeakMap<object, Set<string>>();

/** Returns true if a server of the healthy cluster has logged the like of this problem. */
export function wasLoggedWhenHealthy({ text }: Pick<TimelineEvent, 'text'>, run: Run): boolean {
  const templates = cache.getOrInsertComputed(run.events, () => healthyTemplatesOf(run));
  return templates.has(templateOf(text));
}

function healthyTemplatesOf(run: Run): Set<string> {
  const untilMs = healthyUntilMs(run);
  const early = run.events.filter(
    (each) => each.atMs < untilMs && each.source !== 'lab' && reportsTrouble(each),
  );
  return new Set([...(run.healthyLogs ?? []), ...early].map(({ text }) => templateOf(text)));
}

/** Returns true for a line that every loss of a peer brings, or every election. A story tells these itself. */
export function isAboutLostPeer(line: TimelineEvent): boolean {
  const isSilence = line.kind === 'replication-silent' || line.kind === 'link-dead';
  return isSilence || isAbout(line, ['corosync-links', 'heartbeat-links', 'election']);
}
