import type { Stall } from '../../stall.ts';
import { isActive, isInSync, serversThat } from '../cluster-state.ts';
import { before, lastMs, nextMs, quotesOf, stateAt, triggers, work, after } from './find-events.ts';
import { longMs, type Happening, type Run } from './happening.ts';
import { timersAsLongAs, settingOf } from './name-settings.ts';

type Time = Pick<Stall, 'startMs' | 'endMs'>;

const refuses = 'refuses connections';

/** Tells whether an error of a client comes from a server, and not from its silence. A soft NFS mount turns silence into EIO. */
export const isAnswer = (error: string | null | undefined): error is string =>
  typeof error === 'string' && !/^E(?:TIMEDOUT|HOSTUNREACH|NETUNREACH|IO)$/.test(error);

/** Returns what a server did with most requests of a client, e.g. `refuses connections`; undefined if it did not answer. */
function answersOf(run: Run, server: string, client: string, { startMs, endMs }: Time): string | undefined {
  const { error = [], endMs: ends = [] } = run.clients.find(({ name }) => name === client)?.samples ?? {};
  const errors = error.filter((_, n) => (ends[n] ?? 0) > startMs && (ends[n] ?? 0) < endMs).sort();
  const usual = errors[Math.floor(errors.length / 2)];
  if (isAnswer(usual) && errors.filter((each) => each === usual).length > errors.length / 2)
    return usual === 'ECONNREFUSED' ? refuses : `answers with ${usual}`;
  // An NFS client does not pass on a refusal. It tries again every 3 s.
  const refused = { kind: 'connection-refused', node: server, subject: client } as const;
  const isRefused =
    nextMs(run, startMs, refused) < startMs + longMs && lastMs(run, endMs, refused) > endMs - longMs;
  return isRefused ? refuses : undefined;
}

/** A write needs at most about so many requests in a row: data, journal, the metadata of DRBD, and their flushes, for two clients. */
const mostRequests = 15;

/** Returns the machine whose slow disk takes the writes for the whole of a time, if its latency can add up to that. */
function slowDiskIn(run: Run, { startMs, endMs }: Time): string | undefined {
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
 * Tells of a long wait that no other line explains, with what the servers logged meanwhile. The line has `waits` only if the cluster does
 * nothing, while the active server turns the clients away or a fault lasts.
 * @param restMs the part of that time that is unexplained
 */
export function silentWait(run: Run, client: string, time: Time, restMs: number): Happening {
  const { startMs, endMs } = time;
  // The command or fault that began the wait comes a moment before it.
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
    nextMs(run, endMs - restMs + (restMs < endMs - startMs ? 1000 : 0), work) > endMs - 1000;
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
  const part = restMs === lengthMs ? '' : `about ${Math.round(restMs / 1000)} s of `;
  const state = isIdle ? `, in which ${server} keeps the service` : '';
  const text = `nothing that lab saw explains ${part}the next ${(lengthMs / 1000).toFixed(1)} s${state}`;
  return { ...line, text, setting: timersAsLongAs(run, lengthMs), isUnnoticed: isIdle };
}
