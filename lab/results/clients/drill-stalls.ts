import type { RunRecord } from '../record.ts';
import { longestGapMs, type Application } from './applications.ts';
import { ownClientName } from './own-client.ts';
import { onAndOffPeriods, operationsOf } from './recovery.ts';
import type { Stall } from './stall.ts';
import { gapsOfRun } from './stalls-outside-windows.ts';

/** A stall of a client of a real cluster. Its times are absent if that client has no row in the report. */
export interface DrillStall extends Pick<Stall, 'seconds' | 'open'> {
  client: string;
  startMs?: number;
  endMs?: number;
}

/** Returns the stalls of a measurement. The recovery time and every check of it are based on these alone. */
export function drillStallsOf(record: RunRecord): DrillStall[] {
  const { windows, clients, applications = [] } = record;
  // The user's own client is not among the clients if it failed before the fault.
  const unlisted = applications.filter(({ client }) =>
    clients.every(({ name }) => name !== ownClientName(client)),
  );
  return [
    ...windows.flatMap(({ stalls }) => stalls),
    ...gapsOfRun(record),
    ...unlisted.map((each) => stallOfCalls(each, windows[0]?.startMs ?? Infinity)),
  ];
}

/** Nobody waits until such a client keeps working, so two interruptions at the end prove nothing. */
const fewestInterruptions = 3;

/** Calls that fail on and off are one stall, unless they did so before the fault, too. */
function stallOfCalls(application: Application, beganMs: number): DrillStall {
  const { client, samples, isBack } = application;
  const calls = operationsOf(samples);
  const failures = calls.filter(({ error }) => error !== null);
  const failedBefore = failures.some(({ endMs }) => endMs < beganMs);
  const periods = failedBefore
    ? []
    : onAndOffPeriods(calls, samples.intervalMs).filter((each) => each.hasFailures);
  const lastFailureMs = failures.at(-1)?.endMs ?? 0;
  const lengthsMs = periods.map(
    ({ startMs, endMs }) => (endMs === Infinity ? lastFailureMs : endMs) - startMs,
  );
  const longestMs = Math.max(longestGapMs(application), ...lengthsMs);
  const keepsFailing = periods.some(
    ({ endMs, interruptions }) => endMs === Infinity && interruptions >= fewestInterruptions,
  );
  return {
    client: ownClientName(client),
    seconds: Math.max(0, Math.round(longestMs - samples.intervalMs) / 1000),
    open: isBack !== true || keepsFailing,
  };
}
