import { operationOf } from '../results/clients/workloads.ts';
import { isOwnClient, ownClientWorkload } from '../results/clients/own-client.ts';
import { flappingMs, unendedTrouble } from '../results/clients/recovery.ts';
import type { Period } from '../results/events/timeline.ts';
import type { EndReason } from '../results/measurement.ts';
import type { Journal } from '../run/observe/journal.ts';
import { pause } from '../util/time/wait.ts';
import { intervalMsOf, type FollowedWriter, type WorkingClient } from './clients/workloads.ts';
import type { RunningFaultCommand } from './fault-command.ts';
import type { ClientStatus, MeasureRequest, Operator } from './request.ts';
import type { ServerWatch } from './servers/watch-servers.ts';
import { reasonToEnd } from './when-to-end.ts';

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

/** A client that works only on and off counts as blocked, until it has recovered. */
export function statusOf({ name, client, writer }: WorkingClient, nowMs: number): ClientStatus {
  const { keeper } = client;
  const { intervalMs } = writer.recovery;
  const overdueMs = nowMs - (writer.lastAcknowledgedMs ?? 0) - intervalMs;
  const isOverdue = overdueMs >= blockedAfterMs;
  const onAndOff = unendedTrouble(writer.recovery);
  const untilMs = isOverdue || onAndOff === undefined ? nowMs : onRunClock(onAndOff.endMs, writer);
  const blockedMs =
    onAndOff === undefined ? overdueMs : untilMs - onRunClock(onAndOff.startMs, writer) - intervalMs;
  const operation = operationOf(isOwnClient(name) ? ownClientWorkload : client.workload);
  const common = { name, blockedMs, acknowledged: writer.acknowledged, operation };
  if (keeper.whyLost !== undefined || writer.ended) return { ...common, state: 'lost' };
  if (blockedMs < blockedAfterMs) return { ...common, state: 'working' };
  if (isOverdue && !keeper.isAnswering) return { ...common, state: 'unreachable' };
  // The writer's lines also stop if the connection breaks. Only a client that has answered since is blocked.
  const isKnown = onAndOff !== undefined || blockedMs - keeper.silentMs > blockedAfterMs;
  return { ...common, state: isKnown ? 'blocked' : 'working' };
}

/** Converts a time of the client, roughly: the last acknowledgement is known on both clocks. */
function onRunClock(clientMs: number, { lastAcknowledgedMs = 0, recovery }: FollowedWriter): number {
  return lastAcknowledgedMs + clientMs - (recovery.acknowledgedMs ?? 0);
}

/** Returns when a client's last operation failed or was late, or now if one is overdue; -Infinity if never. */
export function lastInterruptedMs({ writer }: WorkingClient, nowMs: number): number {
  const { troubles, intervalMs } = writer.recovery;
  if (nowMs - (writer.lastAcknowledgedMs ?? 0) - intervalMs >= blockedAfterMs) return nowMs;
  return onRunClock(troubles.at(-1)?.endMs ?? -Infinity, writer);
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
    const statuses = clients.map((each) => statusOf(each, nowMs));
    operator.show(statuses);
    if (statuses.every(({ state }) => state === 'lost')) return 'lost';
    noteTrouble(troubles, statuses, nowMs);
    if (nowMs - forgottenMs > forgetLinesEveryMs) {
      forgetQuietLines(servers, troubles, journal);
      forgottenMs = nowMs;
    }
    const blockedMs = statuses.filter(({ state }) => state === 'blocked').map((each) => each.blockedMs);
    const followed = clients.filter((_, n) => statuses[n]?.state !== 'lost');
    const interruptedMs = Math.max(...followed.map((each) => lastInterruptedMs(each, nowMs)));
    const reason = reasonToEnd({
      nowMs,
      beganMs,
      forMs,
      command,
      blockedSinceMs: blockedMs.length === 0 ? undefined : nowMs - Math.max(...blockedMs),
      lastTroubleMs: troubles.at(-1)?.endMs,
      steadyFromMs: interruptedMs + flappingMs(intervalMsOf(settings)),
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
