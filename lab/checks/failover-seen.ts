import type { Check } from '../check.ts';
import { pausedMsIn, pausesOf } from '../results/clients/pauses.ts';
import { operationsOf } from '../results/clients/recovery.ts';
import { gapsOf, gapsOfRun } from '../results/clients/stalls-outside-windows.ts';
import { confirmedTakeovers, sameServerClause } from '../results/clients/who-answered.ts';
import type { RunRecord } from '../results/record.ts';

/** A measurement without a failover must not pass for a failover that went well. */
export const failoverSeen: Check = {
  name: 'failover-seen',
  judge(record) {
    const [takeover] = confirmedTakeovers(record);
    if (takeover !== undefined) return { verdict: 'pass', message: `${takeover.to} took over` };
    const doubt = doubtAbout(record);
    if (doubt !== undefined) return { verdict: 'unknown', message: doubt };
    return { verdict: 'pass', message: 'the clients were interrupted, but no takeover was confirmed' };
  },
};

/** Says why the outages alone do not show a failover; undefined if they do. */
function doubtAbout(record: RunRecord): string | undefined {
  // If the outage has not ended, no server has answered after it.
  const isStillDown = gapsOfRun(record).some(({ open }) => open);
  const sameServer = isStillDown ? undefined : sameServerClause(record);
  if (sameServer !== undefined) return `no failover was tested: ${sameServer}`;
  const interruptions = [...stallsOf(record), ...failuresOf(record)];
  const cannotKnow = 'no takeover was seen, so lab cannot know whether a failover happened';
  if (!isStillDown && interruptions.length === 0) return `no client was interrupted and ${cannotKnow}`;
  if (!isStillDown && interruptions.every(({ isOwnPause }) => isOwnPause))
    return `the clients were interrupted only while they stood still themselves, and ${cannotKnow}`;
  const ofCommand = commandClause(record);
  return ofCommand === undefined ? undefined : `${ofCommand}, and ${cannotKnow}`;
}

function commandClause({ measurement, windows }: RunRecord): string | undefined {
  const command = measurement?.command ?? undefined;
  if (command === undefined) return undefined;
  // The command may have ended while lab read the writes back, or cleaned up.
  if (command.endedMs === null || command.endedMs > (windows.at(-1)?.endMs ?? Infinity))
    return 'the measurement ended before your command did';
  return command.status === 0 ? undefined : 'your command failed';
}

interface Interruption {
  isOwnPause: boolean;
}

/** A shorter time without an acknowledgement is no stall. */
const shortestStallMs = 1000;
/** A client that has stood still for this long may have missed a time limit, its own or that of the server. */
const failingPauseMs = 500;
/** It may only notice that in an operation that starts this much later. */
const noticedWithinMs = 1000;

function stallsOf(record: RunRecord): Interruption[] {
  const { clients, windows } = record;
  return clients.flatMap((client) => {
    const pauses = pausesOf(client, record);
    return gapsOf(client, windows[0]?.startMs).map((gap) => ({
      isOwnPause: gap.endMs - gap.startMs - pausedMsIn(gap, pauses) < shortestStallMs,
    }));
  });
}

/** Returns the writes and calls that have failed after the measurement began. */
function failuresOf(record: RunRecord): Interruption[] {
  const { clients, applications = [], windows } = record;
  const beganMs = windows[0]?.startMs ?? Infinity;
  const callers = applications.map(({ client, samples }) => ({ name: client, samples }));
  return [...clients, ...callers].flatMap((client) => {
    const pauses = pausesOf(client, record);
    return operationsOf(client.samples)
      .filter(({ error, endMs }) => error !== null && endMs >= beganMs)
      .map(({ startMs, endMs }) => ({
        isOwnPause: pausedMsIn({ startMs: startMs - noticedWithinMs, endMs }, pauses) >= failingPauseMs,
      }));
  });
}
