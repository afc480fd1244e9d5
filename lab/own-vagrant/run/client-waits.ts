import type { Running } from '../../real-cluster/conclude.ts';
import type { WorkingClient } from '../../real-cluster/clients/workloads.ts';
import type { ClientStatus } from '../../real-cluster/request.ts';
import { statusOf } from '../../real-cluster/watch-clients.ts';
import { ClientsBlockedError, InfrastructureError } from '../../util/errors.ts';
import { listed } from '../../util/text/counted.ts';
import { pause } from '../../util/time/wait.ts';

/** Times are on the clock of the run. */
export interface Steadiness {
  nowMs: number;
  beganMs: number;
  /** When a client was last blocked or out of reach, or the cluster last did something. */
  troubleMs: number;
  /** Since when a client has been blocked; undefined if none is. */
  blockedSinceMs: number | undefined;
}

export interface SteadyLimits {
  /** The wait lasts at least this long, because a cluster may take its time to notice a fault. */
  atLeastMs: number;
  /** How long a client may be blocked. */
  blockedMs: number;
}

/** The clients count as steady once nothing has happened for this long. */
const quietMs = 10_000;
const checkEveryMs = 100;

/** `unsteady`: the clients work for now, but they or the cluster keep changing. */
export function outcomeOf(
  { nowMs, beganMs, troubleMs, blockedSinceMs }: Steadiness,
  { atLeastMs, blockedMs }: SteadyLimits,
): 'steady' | 'blocked' | 'unsteady' | undefined {
  if (blockedSinceMs !== undefined)
    return nowMs - Math.max(blockedSinceMs, beganMs) >= blockedMs ? 'blocked' : undefined;
  if (nowMs >= Math.max(beganMs + atLeastMs, troubleMs + quietMs)) return 'steady';
  return nowMs >= beganMs + atLeastMs + blockedMs + quietMs ? 'unsteady' : undefined;
}

/**
 * Watches the clients until they work steadily.
 * @returns false if they work, but never for long
 * @throws ClientsBlockedError; InfrastructureError if lab has lost one
 */
export async function untilSteady(
  { journal, servers }: Pick<Running, 'journal' | 'servers'>,
  clients: readonly WorkingClient[],
  limits: SteadyLimits,
  signal: AbortSignal,
): Promise<boolean> {
  const beganMs = journal.nowMs();
  let interruptedMs = -Infinity;
  for (;;) {
    const nowMs = journal.nowMs();
    const statuses = clients.map((each) => statusOf(each, nowMs));
    const inState = (wanted: ClientStatus['state']) => statuses.filter(({ state }) => state === wanted);
    const namesIn = (wanted: ClientStatus['state']): string =>
      listed(inState(wanted).map(({ name }) => name));
    if (inState('lost').length > 0)
      throw new InfrastructureError(`lab has lost the client ${namesIn('lost')}`);
    if (inState('working').length < statuses.length) interruptedMs = nowMs;

    const longestMs = Math.max(...inState('blocked').map(({ blockedMs }) => blockedMs));
    const blockedSinceMs = longestMs > 0 ? nowMs - longestMs : undefined;
    const troubleMs = Math.max(interruptedMs, servers.changedMs);
    const outcome = outcomeOf({ nowMs, beganMs, troubleMs, blockedSinceMs }, limits);
    if (outcome === 'blocked')
      throw new ClientsBlockedError(
        `${namesIn('blocked')} had been blocked for ${Math.round(longestMs / 1000)} s`,
      );
    if (outcome !== undefined) return outcome === 'steady';
    await pause(checkEveryMs, signal);
  }
}
