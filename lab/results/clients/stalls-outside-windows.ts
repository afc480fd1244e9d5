import { maxStallIn, type ClientResult, type RunRecord } from '../record.ts';
import { operationsOf, withoutBriefSuccesses } from './recovery.ts';
import type { Stall } from './stall.ts';

/** A time in which a client got no acknowledgement. */
export interface Gap extends Stall {
  client: string;
  /** That client's service; set only if the cluster has several services. */
  service: string | undefined;
}

/** A gap that no window covers completely. */
export interface OutsideStall extends Gap {
  /** The window that ended during the stall; null if the stall lies between windows or after the last one. */
  window: string | null;
}

/**
 * The longest acceptable stall when no fault blocks the clients. DRBD suspends I/O for a moment while it
 * reconnects.
 */
export const toleratedSeconds = 5;

/**
 * Returns the longest acceptable stall outside the windows, in seconds. --max-stall can lower it, but not
 * raise it.
 */
export const limitOutsideWindows = (record: RunRecord): number =>
  Math.min(toleratedSeconds, maxStallIn(record) ?? Infinity);

/**
 * Returns the stalls longer than `limitOutsideWindows` that end outside every window, or never end. A stall
 * that ends inside a window belongs to that window.
 * @returns the longest first
 */
export function stallsOutside(record: RunRecord): OutsideStall[] {
  const { windows } = record;
  const limit = limitOutsideWindows(record);
  const outside = gapsOfRun(record).flatMap((gap) => {
    const { client, startMs, endMs, seconds, open } = gap;
    const within = windows.find((window) => window.startMs <= endMs && endMs <= window.endMs);
    if (seconds <= limit || (within && (!open || within.without === client))) return [];
    const cutShort = windows.findLast(
      (window) =>
        startMs <= window.endMs &&
        window.endMs <= endMs &&
        window.stalls.some((each) => each.client === client && each.open),
    );
    return [{ ...gap, window: cutShort?.name ?? null }];
  });
  return outside.sort((a, b) => b.seconds - a.seconds);
}

/**
 * Returns the gaps of all clients from the first fault or window on. A write that hangs for good leaves no
 * sample. Its gap is taken to last until the last window ends, or for as long as other clients kept writing.
 * If that window did not see the write hang, the gap lasts until lab stopped waiting for it.
 */
export function gapsOfRun(record: RunRecord): Gap[] {
  const { clients, windows, events, measurement } = record;
  const { endMs = 0, without: excludedClient, stalls = [] } = windows.at(-1) ?? {};
  const unmeasuredHangs = events.filter(
    ({ kind, node }) => kind === 'write-hangs' && !stalls.some(({ client, open }) => open && client === node),
  );
  const firstFaultMs = events.find(({ kind }) => kind === 'fault-injected')?.atMs ?? Infinity;
  const fromMs = windows[0] && Math.min(windows[0].startMs, firstFaultMs);
  const lastWriteMs = Math.max(...clients.map(({ samples }) => samples.startMs.at(-1) ?? 0));
  return clients.flatMap((each) => {
    const { name: client, service, samples } = each;
    const stoppedEarly =
      lastWriteMs - (samples.endMs.at(-1) ?? 0) > 1000 * toleratedSeconds + samples.intervalMs;
    const hungUntilMs = unmeasuredHangs.find(({ node }) => node === client)?.atMs;
    const knownUntilMs = hungUntilMs ?? (stoppedEarly ? lastWriteMs : 0);
    const untilMs = client === excludedClient ? endMs : Math.max(endMs, knownUntilMs);
    return gapsOf(measurement === undefined ? each : untilRecovery(each), fromMs, untilMs)
      .filter(({ open }) => open || client !== cutOffClientOf(record))
      .map((gap) => ({ ...gap, client, service }));
  });
}

/** Returns the writer on the far side of a partition in a Vagrant project. It may rightly wait, or get errors. */
export function cutOffClientOf({ measurement, windows }: RunRecord): string | undefined {
  return measurement && windows[0]?.without;
}

/** On a real cluster, an acknowledgement ends a stall only if the client then keeps working. */
function untilRecovery(client: ClientResult): ClientResult {
  const { samples } = client;
  const operations = withoutBriefSuccesses(operationsOf(samples), samples.intervalMs);
  return { ...client, samples: { ...samples, error: operations.map(({ error }) => error) } };
}

/**
 * Returns the gaps of a second or more between the acknowledgements of a client, if they end after `fromMs`.
 * @param untilMs if the client never writes again, its last gap lasts until this time or its last operation,
 *   whichever is later
 */
export function gapsOf({ samples }: ClientResult, fromMs = Infinity, untilMs = 0): Stall[] {
  const { intervalMs, endMs: ends, error } = samples;
  const acknowledged = ends.filter((_, n) => error[n] === null).sort((a, b) => a - b);
  const lastMs = ends.reduce((latest, each) => Math.max(latest, each), untilMs);
  return acknowledged.flatMap((previous, n) => {
    const startMs = previous + intervalMs;
    const next = acknowledged[n + 1];
    const endMs = next ?? lastMs;
    const seconds = Math.round(endMs - startMs) / 1000;
    return endMs - startMs < 1000 || endMs < fromMs
      ? []
      : { seconds, startMs, endMs, open: next === undefined };
  });
}
