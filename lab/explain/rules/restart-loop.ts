import { inSeconds } from '../../results/figures.ts';
import { isLabAction, loopIn } from '../loops/loops.ts';
import type { Claim } from '../claim.ts';
import { between, lastMs, nextMs } from '../evidence/events.ts';
import type { Stall } from '../evidence/stall.ts';

/** The cluster manager starts a resource again and again, and takes the service down each time. */
export function restartLoop(stall: Stall): Claim[] {
  return between(stall, 0, Infinity, { kind: 'repeats' }).flatMap(({ atMs }) => {
    const events = between(stall, lastMs(stall, atMs, isLabAction) + 1, atMs, () => true);
    const loop = loopIn(events);
    if (loop?.round.kind !== 'resource-starting' || !loop.interruptsService) return [];
    const { node: server, subject: resource } = loop.round;
    const [fromMs = 0] = loop.timesMs;
    const roundMs = ((loop.timesMs.at(-1) ?? 0) - fromMs) / (loop.timesMs.length - 1);
    const round = { kind: 'resource-starting', node: server, subject: resource } as const;
    const last = between(stall, fromMs, Infinity, round).find(
      (each) => nextMs(stall, each.atMs, round) - each.atMs > maxGapRounds * roundMs,
    );
    return {
      fromMs: Math.min(
        fromMs,
        between(stall, fromMs - maxGapRounds * roundMs, fromMs, round)[0]?.atMs ?? fromMs,
      ),
      toMs: (last?.atMs ?? fromMs) + roundMs,
      strength: 'stated',
      phase: 'restart',
      because: `${server} restarts ${resource} every ${inSeconds(roundMs)}`,
      reason: loop.reason?.text,
      server,
      resource,
      quotes: loop.reason === undefined ? [] : [loop.reason],
    };
  });
}

/**
 * A loop has ended if it misses this many rounds. Other actions, such as those for a returning server, delay
 * a round.
 */
const maxGapRounds = 10;
