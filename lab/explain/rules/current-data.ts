import {
  couldServe,
  hasPrimary,
  isPrimary,
  isResyncing,
  reachesData,
  runningServers,
  type ClusterState,
  type ServerState,
  hasUsableDisks,
} from '../../results/state/cluster-state.ts';
import type { Claim } from '../claim.ts';
import { before, between, longWaitMs, nextMs } from '../evidence/events.ts';
import { wasAwaited } from '../evidence/progress.ts';
import { around, quotesOf } from '../evidence/quotes.ts';
import { settingsOf } from '../evidence/settings.ts';
import type { Stall } from '../evidence/stall.ts';
import { lengthOf, nextDownMs, serverAt, spansWhere, stateAt, type StateSpan } from '../evidence/states.ts';
import { isReplicatedDevice, replicaShows } from '../../software/replications.ts';

/** The primary can reach no usable disk, or no running server has all acknowledged writes. */
export function noCurrentData(stall: Stall): Claim[] {
  const lacksData = (state: ClusterState): boolean => {
    const running = Object.values(state.servers).filter(({ power }) => power === 'up');
    const primaries = running.filter(isPrimary);
    if (primaries.length > 0) return !primaries.some(reachesData);
    // Until the lost server is declared dead and fenced, the cluster is waiting for that.
    const isNoticed = Object.values(state.servers).every(
      ({ power, declaredDead }) => power === 'up' || declaredDead,
    );
    return (
      isNoticed &&
      running.some(({ joining }) => joining === null) &&
      !running.some((server) => couldServe(server, stall.startMs))
    );
  };
  // If a server is promoted in spite of its old data, or a write succeeds, the cluster was not waiting for
  // current data.
  const isAwaited = ({ until, state }: StateSpan): boolean =>
    until === undefined ? stall.open : until.kind !== 'promoted' || hasPrimary(state);
  const afterFencing = (span: StateSpan): StateSpan => {
    const fenced = between(stall, span.fromMs, span.toMs, { kind: 'fenced' }).find(
      ({ atMs }) => !hasPrimary(stateAt(stall, atMs)),
    );
    return { ...span, fromMs: fenced?.atMs ?? span.fromMs };
  };
  return spansWhere(stall, lacksData)
    .map(afterFencing)
    .filter((span) => lengthOf(span) >= 1000 && isAwaited(span))
    .map((span) => ({
      fromMs: span.fromMs,
      toMs: span.toMs,
      strength: 'seen',
      phase: 'no-data',
      ...whyNoData(span, stall),
    }));
}

function whyNoData({ fromMs, state }: StateSpan, stall: Stall): Pick<Claim, 'because' | 'server' | 'event'> {
  const diskless = runningServers(state, (server) => !hasUsableDisks(server));
  const event = before(
    stall,
    fromMs + 1000,
    (each) => diskless.includes(each.node ?? '') && replicaShows(each, 'failed-disk'),
  );
  if (event === undefined) return { because: 'no running server has current data' };
  return {
    because: `${stall.replication.title} on ${event.node} has lost its disk, and no other server can provide current data`,
    server: event.node,
    event,
  };
}

/** Returns the times in which no server is primary, and the other servers pass a test. */
export function whileStandbys(
  stall: Stall,
  test: (server: ServerState) => boolean,
): (StateSpan & { server: string })[] {
  const standbysIn = (state: ClusterState): string[] =>
    runningServers(state).filter((name) => name !== stall.holder);
  const areBlocked = (state: ClusterState): boolean =>
    !hasPrimary(state) &&
    standbysIn(state).length > 0 &&
    standbysIn(state).every((name) => runningServers(state, test).includes(name));
  return spansWhere(stall, areBlocked)
    .filter((span) => lengthOf(span) >= longWaitMs)
    .map((span) => ({ ...span, server: standbysIn(span.state)[0] ?? '' }));
}

/** A server is promoted as soon as its resync has ended. */
export function waitsForResync(stall: Stall): Claim[] {
  return whileStandbys(stall, isResyncing)
    .filter(
      ({ toMs, server }) => nextMs(stall, toMs, { kind: 'promoted', node: server }) < toMs + 2 * longWaitMs,
    )
    .map(({ fromMs, toMs, server }) => ({
      fromMs,
      toMs,
      strength: 'seen',
      because: `${server} only takes over when its resync has ended`,
      server,
      setting: settingsOf(stall, ['drbd.resync-rate', 'drbd.c-max-rate', 'drbd.c-min-rate']),
    }));
}

/** The kernel logs that the file system takes no more writes. That lasts until it is mounted again. */
export function stoppedFileSystem(stall: Stall): Claim[] {
  return between(stall, stall.startMs - longWaitMs, stall.endMs, { shows: 'fs-stopped' }).flatMap((event) => {
    const { node: server = '', resource = '', atMs: fromMs } = event;
    const toMs = Math.min(
      nextMs(stall, fromMs, { kind: ['unmounted', 'mounted'] }),
      nextDownMs(stall, server, fromMs),
    );
    // If the replica has no disk left, the error is only a consequence of that.
    const state = serverAt(stall, server, fromMs);
    const hasDisk = state === undefined || reachesData(state);
    const holdsData = isReplicatedDevice(resource) || (toMs <= stall.endMs && wasAwaited(stall, toMs));
    if (!holdsData || !hasDisk) return [];
    const isUnnoticed = nextMs(stall, fromMs, { shows: 'monitor-failed' }) > toMs;
    const remedy = isUnnoticed ? stall.manager.remedies.unnoticedReadOnly : undefined;
    const because = `the file system on ${resource} of ${server} refuses writes after an error`;
    const quotes = quotesOf(stall, around(fromMs, 1000, 1000), { server, about: ['file-systems'] });
    return { fromMs, toMs, strength: 'stated', because, server, resource, event, quotes, remedy };
  });
}
