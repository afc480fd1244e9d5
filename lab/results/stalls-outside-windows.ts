import type { ClientResult, RunRecord } from './record.ts';
import type { Stall } from './stall.ts';

/** A time without an acknowledgement that no window covers completely. */
export interface OutsideStall extends Stall {
  client: string;
  /** The window that ended during the stall; null if the stall lies between windows or after the last one. */
  window: string | null;
}

/** The longest acceptable stall when no fault blocks the clients. DRBD suspends I/O for a moment while it reconnects. */
export const toleratedSeconds = 5;

/**
 * Returns the stalls longer than `toleratedSeconds` that end outside every window, between the start of the first window and the client's
 * last operation. A stall that ends inside a window belongs to that window.
 * @returns the longest first
 */
export function stallsOutside({ clients, windows }: Pick<RunRecord, 'clients' | 'windows'>): OutsideStall[] {
  const outside = clients.flatMap((client) =>
    gapsOf(client, windows[0]?.startMs).flatMap((gap): OutsideStall[] => {
      const { startMs, endMs, seconds } = gap;
      const isInside = windows.some((window) => window.startMs <= endMs && endMs <= window.endMs);
      if (seconds <= toleratedSeconds || isInside) return [];
      const cutShort = windows.findLast(
        (window) =>
          startMs <= window.endMs &&
          window.endMs < endMs &&
          window.stalls.some((each) => each.client === client.name && each.open),
      );
      return [{ client: client.name, ...gap, window: cutShort?.name ?? null }];
    }),
  );
  return outside.sort((a, b) => b.seconds - a.seconds);
}

/**
 * Returns the gaps of a second or more between the acknowledgements of a client, if they end after `fromMs`.
 * @param untilMs if the client never writes again, its last gap lasts until this time or its last operation, whichever is later
 */
export function gapsOf({ samples }: ClientResult, fromMs = Infinity, untilMs = 0): Stall[] {
  const { intervalMs, endMs: ends, error } = samples;
  const acknowledged = ends.filter((_, n) => error[n] === null).sort((a, b) => a - b);
  const lastMs = ends.reduce((latest, each) => Math.max(latest, each), untilMs);
  return acknowledged.flatMap((previous, n) => {
    const [startMs, next] = [previous + intervalMs, acknowledged[n + 1]];
    const endMs = next ?? lastMs;
    const seconds = Math.round(endMs - startMs) / 1000;
    return endMs - startMs < 1000 || endMs < fromMs
      ? []
      : { seconds, startMs, endMs, open: next === undefined };
  });
}
