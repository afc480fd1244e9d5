import type { RunningWriter } from '../probe.ts';
import type { Period } from '../results/events/timeline.ts';
import type { EndReason } from '../results/measurement.ts';
import type { Journal } from '../run/journal.ts';
import { pause } from '../util/time/wait.ts';
import type { Client } from './clients/prepare-client.ts';
import { intervalMsOf } from './clients/workloads.ts';
import type { RunningFaultCommand } from './fault-command.ts';
import type { ClientStatus, MeasureRequest, Operator } from './request.ts';
import type { ServerWatch } from './servers/watch-servers.ts';
import { reasonToEnd } from './when-to-end.ts';

/** A client with its running writer. */
export interface WorkingClient {
  client: Client;
  writer: RunningWriter;
}

export interface Watch {
  request: MeasureRequest;
  journal: Journal;
  clients: readonly WorkingClient[];
  servers: ServerWatch;
  command: RunningFaultCommand | undefined;
  operator: Pick<Operator, 'show'>;
  /** Settles when the operator ends the measurement. */
  end: Promise<EndReason>;
}

const checkEveryMs = 100;
/** A client counts as blocked if an acknowledgement is this late. */
const blockedAfterMs = 1000;
const forgetLinesEveryMs = 30_000;

export function statusOf({ client, writer }: WorkingClient, intervalMs: number, nowMs: number): ClientStatus {
  const { name, keeper, folder } = client;
  const blockedMs = nowMs - (writer.lastAcknowledgedMs ?? 0) - intervalMs;
  const common = { name, blockedMs, acknowledged: writer.acknowledged, onlyConnects: folder === undefined };
  if (keeper.whyLost !== undefined || writer.ended) return { ...common, state: 'lost' };
  if (blockedMs < blockedAfterMs) return { ...common, state: 'working' };
  if (!keeper.isAnswering) return { ...common, state: 'unreachable' };
  // The writer's lines also stop if the connection breaks. Only a client that has answered since is blocked.
  const isKnown = blockedMs - keeper.silentMs > blockedAfterMs;
  return { ...common, state: isKnown ? 'blocked' : 'working' };
}

/** Shows the clients to the operator until the measurement is over, and returns why it is. */
export async function watchUntilEnd(watch: Watch): Promise<EndReason> {
  const { request, journal, clients, servers, command, operator } = watch;
  const { forMs, maxStallSeconds, settings } = request;
  const beganMs = journal.nowMs();
  const troubles: Period[] = [];
  let askedToEnd: EndReason | undefined;
  void watch.end.then((reason) => (askedToEnd = reason));
  let forgottenMs = beganMs;
  for (;;) {
    const nowMs = journal.nowMs();
    const statuses = clients.map((each) => statusOf(each, intervalMsOf(settings), nowMs));
    operator.show(statuses);
    if (statuses.every(({ state }) => state === 'lost')) return 'lost';
    noteTrouble(troubles, statuses, nowMs);
    if (nowMs - forgottenMs > forgetLinesEveryMs) {
      forgetQuietLines(servers, troubles, journal);
      forgottenMs = nowMs;
    }
    const blockedMs = statuses.filter(({ state }) => state === 'blocked').map((each) => each.blockedMs);
    const reason = reasonToEnd({
      nowMs,
      beganMs,
      forMs,
      command,
      blockedSinceMs: blockedMs.length === 0 ? undefined : nowMs - Math.max(...blockedMs),
      lastTroubleMs: troubles.at(-1)?.endMs,
      clusterChangedMs: servers.changedMs,
      maxStallMs: maxStallSeconds === undefined ? undefined : 1000 * maxStallSeconds,
    });
    const ending = askedToEnd ?? reason;
    if (ending !== undefined) return ending;
    await pause(checkEveryMs);
  }
}

/** Extends the last period of trouble, or begins a new one, while a client is blocked or out of reach. */
function noteTrouble(troubles: Period[], statuses: readonly ClientStatus[], nowMs: number): void {
  const troubled = statuses.filter(({ state }) => state === 'blocked' || state === 'unreachable');
  if (troubled.length === 0) return;
  const startMs = nowMs - Math.max(...troubled.map(({ blockedMs }) => blockedMs));
  const last = troubles.at(-1);
  if (last !== undefined && last.endMs >= startMs) last.endMs = nowMs;
  else troubles.push({ startMs, endMs: nowMs });
}

function forgetQuietLines({ log }: ServerWatch, troubles: readonly Period[], journal: Journal): void {
  const { runStartMs } = journal;
  const onHostClock = troubles.map(({ startMs, endMs }) => ({
    startMs: runStartMs + startMs,
    endMs: runStartMs + endMs,
  }));
  log.keepAround(onHostClock, runStartMs + journal.nowMs());
}
