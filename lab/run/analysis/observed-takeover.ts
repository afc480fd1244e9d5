import type { WindowRequest } from '../../scenario.ts';
import type { Takeover } from '../../stack.ts';
import type { Stall } from '../../results/stall.ts';
import { eventsDuring, type TimelineEvent } from '../../results/timeline.ts';
import type { EventKind } from '../../results/event-kinds.ts';

/** Events that show that a takeover continued after a failure. */
const progressKinds: ReadonlySet<EventKind> = new Set(['promoted', 'mounted', 'serving']);
/** Events that mark the start of a takeover, in any cluster manager. */
const takeoverKinds: ReadonlySet<EventKind> = new Set([...progressKinds, 'address-holder', 'service-holder']);

/**
 * Returns the takeover that a stall was part of. It is not always the one that the scenario expected: the service may have moved
 * although it should stay, restarted in place, or stayed although it should move.
 * @param events the events of the window
 * @param expected the takeover that the window expects; if it expects none, a move from the active server to its peer
 * @param servers all servers that may take over
 * @returns undefined if the service stayed. If writes never resumed (`open`), an expected takeover counts even if it never began.
 */
export function takeoverSeen(
  events: readonly TimelineEvent[],
  stall: Pick<Stall, 'startMs' | 'endMs' | 'open'>,
  cause: WindowRequest['cause'],
  expected: Takeover,
  servers: readonly string[] = [],
): Takeover | undefined {
  const seen = moveSeen(events, stall, cause, expected, [expected.from, expected.to, ...servers]);
  if (seen === undefined) return undefined;
  const during = eventsDuring(events, stall).filter(({ node }) => node === seen.to);
  // No takeover happened if the active server only waited for its replica and then carried on, as it may in a partition.
  const hasOnlyWaited =
    seen.to === expected.from &&
    during.some(({ kind }) => kind === 'replication-silent') &&
    !during.some(({ kind }) => progressKinds.has(kind));
  if (hasOnlyWaited && !stall.open) return undefined;
  const restarts = seen.cause === 'planned' && during.some(({ kind }) => kind === 'manager-restarting');
  const failure = during.findLast(({ kind }) => kind === 'takeover-failed');
  const failed =
    failure !== undefined && !during.some(({ kind, atMs }) => progressKinds.has(kind) && atMs > failure.atMs);
  return { ...seen, ...(restarts ? { restarts } : {}), ...(failed ? { failed } : {}) };
}

function moveSeen(
  events: readonly TimelineEvent[],
  { startMs, endMs, open }: Pick<Stall, 'startMs' | 'endMs' | 'open'>,
  cause: WindowRequest['cause'],
  guessed: Takeover,
  servers: readonly string[],
): Takeover | undefined {
  const lastHolder = events
    .filter(({ kind, node = '' }) => takeoverKinds.has(kind) && servers.includes(node))
    .filter(({ atMs, uncertaintyMs }) => atMs + uncertaintyMs >= startMs && atMs <= endMs)
    .sort((a, b) => a.atMs - b.atMs)
    .at(-1)?.node;
  const expected =
    lastHolder === undefined || lastHolder === guessed.from ? guessed : { ...guessed, to: lastHolder };
  const { from, to } = expected;
  const sawPeerDie = events.some(({ kind, node }) => kind === 'peer-dead' && node === to);
  if (lastHolder === to)
    return cause === 'none' && sawPeerDie ? { ...expected, cause: 'node-lost' } : expected;
  if (cause === 'node-lost' && open) return expected;
  if (lastHolder === undefined) return cause === 'planned' && open ? expected : undefined;
  // Detect a second failover: the service moved to `to` before this stall, and now `from` declares its peer dead.
  const isLostAgain =
    events.findLast(({ kind, atMs }) => kind === 'promoted' && atMs < startMs)?.node === to &&
    eventsDuring(events, { startMs, endMs }).some(({ kind, node }) => kind === 'peer-dead' && node === from);
  if (cause === 'node-lost' && !isLostAgain) return expected;
  return { ...expected, cause: isLostAgain ? 'node-lost' : 'planned', from: to, to: from };
}
