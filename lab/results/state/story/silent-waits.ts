import type { Stall } from '../../stall.ts';
import { isActive, isInSync, serversThat } from '../cluster-state.ts';
import { before, lastMs, nextMs, quotesOf, stateAt, triggers, work, after } from './find-events.ts';
import { longMs, type Happening, type Run } from './happening.ts';
import { timersAsLongAs, settingOf } from './name-settings.ts';

type TimeRange = Pick<Stall, 'startMs' | 'endMs'>;

const refuses = 'refuses connections';

/** Returns true if a client's error is a server's reply rather than a timeout. EIO is excluded: soft NFS mounts return it on timeout. */
export const isAnswer = (error: string | null | undefined): error is string =>
  typeof error === 'string' && !/^E(?:TIMEDOUT|HOSTUNREACH|NETUNREACH|IO)$/.test(error);

/** Returns what a server did with most requests of a client, e.g. `refuses connections`; undefined if it did not answer. */
function answersOf(
  run: Run,
  server: string,
  client: string,
  { startMs, endMs }: TimeRange,
): string | undefined {
  const { error = [], endMs: ends = [] } = run.clients.find(({ name }) => name === client)?.samples ?? {};
  const errors = error.filter((_, n) => (ends[n] ?? 0) > startMs && (ends[n] ?? 0) < endMs).sort();
  const commonest = errors[Math.floor(errors.length / 2)];
  if (isAnswer(commonest) && errors.filter((each) => each === commonest).length > errors.length / 2)
    return commonest === 'ECONNREFUSED' ? refuses : `answers with ${commonest}`;
  // An NFS client hides a refused connection from the application and retries every 3 s, so look at the network events.
  const refused = { kind: 'connection-refused', node: server, subject: client } as const;
  const isRefused =
    nextMs(run, startMs, refused) < startMs + longMs && lastMs(run, endMs, refused) > endMs - longMs;
  return isRefused ? refuses : undefined;
}

/** The approximate maximum of sequential disk requests per write: data, journal, DRBD metadata and their flushes, for two clients. */
const mostRequests = 15;

/** Returns the machine with a `slow-disk` fault, if its disk was in use throughout the wait and its latency can explain the wait. */
function slowDiskIn(run: Run, { startMs, endMs }: TimeRange): string | undefined {
  const fault = before(run, startMs + 1000, { kind: 'fault-injected', subject: 'slow-disk' });
  if (fault?.node === undefined || !(endMs - startMs <= mostRequests * Number(fault.value))) return undefined;
  const { node, atMs, subject } = fault;
  const server = stateAt(run, endMs - 1000).servers[node];
  const isUsed = server === undefined || isActive(server) || Object.values(server.replicas).some(isInSync);
  return isUsed && nextMs(run, atMs, { kind: 'fault-lifted', node, subject }) > endMs - 1500
    ? node
    : undefined;
}

/**
 * Reports a long wait that no other story line explains, with what the servers logged meanwhile. The result has `waits` only if the cluster
 * is idle while the active server rejects the clients or a fault is active.
 * @param unexplainedMs the unexplained part of `time`
 */
export function silentWait(run: Run, client: string, time: TimeRange, unexplainedMs: number): Happening {
  const { startMs, endMs } = time;
  // The command or fault that began the wait comes a moment before it, so start quoting earlier.
  const sinceMs = Math.max(startMs - longMs, lastMs(run, startMs, triggers) - 1000);
  const line = {
    atMs: startMs,
    weight: 'trouble',
    quotes: quotesOf(run, undefined, [Math.min(sinceMs, startMs), endMs]),
  } as const;
  const [server, other] = serversThat(stateAt(run, endMs - 1000), isActive);
  const isIdle =
    server !== undefined &&
    other === undefined &&
    nextMs(run, endMs - unexplainedMs + (unexplainedMs < endMs - startMs ? 1000 : 0), work) > endMs - 1000;
  const answers = isIdle ? answersOf(run, server, client, time) : undefined;
  // A fault is the cause if the clients wait for as long as it lasts.
  const fault = after(run, startMs - 1500, { kind: 'fault-injected' });
  const isLasting =
    fault !== undefined &&
    fault.atMs < startMs + 1000 &&
    Math.abs(
      nextMs(run, startMs, { kind: 'fault-lifted', node: fault.node, subject: fault.subject }) - endMs,
    ) < 1500;
  const harm =
    answers === undefined
      ? isLasting && `the fault lasts for ${((endMs - startMs) / 1000).toFixed(1)} s`
      : `${server ?? ''} has the service but ${answers}`;
  if (isIdle && harm !== false) {
    const text = `${harm}, and the cluster neither restarts nor moves the service`;
    const setting =
      isLasting && fault.subject === 'disk-stall' && fault.node === server
        ? (settingOf(run, ['drbd.disk-timeout']) ?? 'without disk-timeout, DRBD waits for its disk for ever')
        : undefined;
    const waits = [{ fromMs: startMs, toMs: endMs, because: text }];
    return { ...line, text, setting, isUnnoticed: true, isRefusing: answers === refuses, waits };
  }
  const lengthMs = endMs - startMs;
  const slow = isIdle ? slowDiskIn(run, time) : undefined;
  if (slow !== undefined) {
    const text = `each write needs several requests to the slow disk of ${slow}`;
    return { ...line, text, isUnnoticed: true, waits: [{ fromMs: startMs, toMs: endMs, because: text }] };
  }
  const part = unexplainedMs === lengthMs ? '' : `about ${Math.round(unexplainedMs / 1000)} s of `;
  const state = isIdle ? `, in which ${server} keeps the service` : '';
  const text = `nothing that lab saw explains ${part}the next ${(lengthMs / 1000).toFixed(1)} s${state}`;
  return { ...line, text, setting: timersAsLongAs(run, lengthMs), isUnnoticed: isIdle };
}
