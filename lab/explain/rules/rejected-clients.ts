import { highest } from '../../results/figures.ts';
import { hasAddress, runningServers, type ClusterState } from '../../results/state/cluster-state.ts';
import type { Claim } from '../claim.ts';
import { failedWritesIn, isServerError, othersWrite, retriesIn } from '../evidence/attempts.ts';
import { before, between, longWaitMs, managerActivity, nextMs } from '../evidence/events.ts';
import type { Stall } from '../evidence/stall.ts';
import { hasService, idleSpans, lengthOf, spansWhere, type Span } from '../evidence/states.ts';

/**
 * Returns the times in which a single server has the service address, and the cluster manager does nothing.
 */
export function quietSpansOf(stall: Stall): (Span & { server: string })[] {
  const holdersIn = (state: ClusterState): string[] =>
    runningServers(state, (server) => hasAddress(server) || hasService(server));
  const servers = Object.keys(stall.history[0]?.state.servers ?? {});
  return servers.flatMap((server) =>
    spansWhere(stall, (state) => holdersIn(state).join() === server)
      .flatMap((span) => idleSpans(stall, span))
      .map((span) => ({ ...span, server })),
  );
}

/**
 * The server that has the address refuses the client's connections. An NFS client hides that from its
 * programs, so frames count too.
 */
export function refusedConnections(stall: Stall): Claim[] {
  const writes = failedWritesIn(stall).filter(({ error }) => error === 'ECONNREFUSED');
  return quietSpansOf(stall).flatMap(({ server, ...span }) => {
    const frames = between(stall, span.fromMs, span.toMs, {
      kind: 'connection-refused',
      node: server,
      subject: stall.client,
    });
    const times = [...frames.map(({ atMs }) => atMs), ...writes.map(({ toMs }) => toMs)];
    // On the wire, a reset of an open connection looks like a refusal.
    const errors = failedWritesIn(stall)
      .filter(({ toMs }) => toMs >= span.fromMs && toMs <= span.toMs)
      .map(({ error }) => error);
    const verb = errors.includes('ECONNRESET') && !errors.includes('ECONNREFUSED') ? 'resets' : 'refuses';
    return symptom(
      `${server} has the service address but ${verb} connections`,
      times,
      { ...span, server },
      stall,
    );
  });
}

/** The server that has the address answers the client's writes with an error. */
export function failedWrites(stall: Stall): Claim[] {
  const writes = failedWritesIn(stall).filter(
    ({ error }) => isServerError(error) && error !== 'ECONNREFUSED',
  );
  return quietSpansOf(stall).flatMap((span) => {
    const own = writes.filter(({ toMs }) => toMs >= span.fromMs && toMs <= span.toMs);
    const [error] = highest([...Map.groupBy(own, (each) => each.error)], ([, same]) => same.length) ?? [];
    const times = own.map(({ toMs }) => toMs);
    return symptom(`${span.server} answers the writes of ${stall.client} with ${error}`, times, span, stall);
  });
}

/**
 * The client repeats the FIN of its old connection. It opens a new one only when that is answered, or TCP
 * gives up.
 */
export function unclosedConnection(stall: Stall): Claim[] {
  const repeated = retriesIn(stall).filter(({ kind }) => kind === 'connection-closed');
  const [first] = repeated;
  const last = repeated.at(-1);
  if (first === undefined || last === undefined || last.atMs - first.atMs < longWaitMs) return [];
  const toMs = nextMs(stall, last.atMs, { kind: 'connection-attempt', node: stall.client });
  const because = `${stall.client} keeps trying to close its old connection, and gets no answer`;
  return quietSpansOf(stall).map((span) => ({
    fromMs: Math.max(span.fromMs, first.atMs),
    toMs: Math.min(span.toMs, toMs),
    strength: 'symptom',
    because,
  }));
}

/**
 * Claims the time from the first to the last of some failures. A client that is turned away tries again
 * within `longWaitMs`.
 */
function symptom(
  because: string,
  timesMs: readonly number[],
  span: Span & { server: string },
  stall: Stall,
): Claim[] {
  const { server } = span;
  const inside = timesMs.filter((ms) => ms >= span.fromMs && ms <= span.toMs).sort((a, b) => a - b);
  const firstMs = inside[0] ?? 0;
  const lastMs = inside.at(-1) ?? 0;
  if (lastMs - firstMs < longWaitMs) return [];
  const fromMs = firstMs - span.fromMs < longWaitMs ? span.fromMs : firstMs;
  const toMs = span.toMs - lastMs < longWaitMs ? span.toMs : lastMs;
  return lengthOf({ fromMs, toMs }) > 0
    ? [
        {
          fromMs,
          toMs,
          strength: 'symptom',
          because,
          server,
          setting: whyNoReaction(server, { fromMs, toMs }, stall),
        },
      ]
    : [];
}

/** Says what the logs show about the cluster manager's silence. */
function whyNoReaction(server: string, { fromMs, toMs: untilMs }: Span, stall: Stall): string | undefined {
  const { title, healthCheck } = stall.manager;
  // No monitor would notice a problem of a single client.
  if (othersWrite(stall, (fromMs + untilMs) / 2)) return undefined;
  if (healthCheck === null) return `${title} does not monitor resources`;
  const [check] = between(stall, stall.startMs, untilMs, { shows: 'check-failed', node: server });
  if (check !== undefined) return `the vrrp_script ${check.resource} fails, but ${server} stays master`;
  const last = before(stall, untilMs - 1000, managerActivity, { shows: 'unmanaged' });
  if (last?.shows === 'unmanaged') return `Pacemaker leaves ${last.resource} unmanaged`;
  if (
    between(stall, stall.startMs - longWaitMs, untilMs, { shows: ['monitor-result', 'monitor-failed'] })
      .length > 0
  )
    return undefined;
  return healthCheck && `no ${healthCheck} fails`;
}
