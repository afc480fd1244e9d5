import type { TimelineEvent } from './timeline.ts';

/** No server boots and fences its peer within this time. */
const sameMomentMs = 2000;

/** Returns each fencing that a device carried out after its victim had already fenced the sender. */
export function fencingsInReturn(events: readonly TimelineEvent[]): TimelineEvent[] {
  const fencings = events.filter(({ kind }) => kind === 'fenced');
  return fencings.filter(({ node, subject, atMs }, n) => {
    const request = events.findLast(
      (each) =>
        each.kind === 'fence-asked' && each.node === node && each.subject === subject && each.atMs <= atMs,
    );
    const sinceMs = Math.min(request?.atMs ?? atMs, atMs - sameMomentMs);
    return fencings
      .slice(0, n)
      .some((each) => each.node === subject && each.subject === node && each.atMs >= sinceMs);
  });
}
