import type { Window } from '../record.ts';

/** Returns true if the client with the longest stall had not resumed writing when the window ended. */
export function isStallUnfinished(window: Window): boolean {
  return window.stalls.some((stall) => stall.client === window.worst && stall.open);
}

/** True if the service was not expected to move. The whole stall is then a single phase: `write` or `reconnect`. */
export function expectsNoTakeover({ phases }: Pick<Window, 'phases'>): boolean {
  return phases.length === 1 && ['write', 'reconnect'].includes(phases[0]?.name ?? '');
}

/** Returns true for an automatic failback. A restart of heartbeat after a split brain does not count. */
export function isFailback({ name, phases }: Window): boolean {
  const isReturn = name.endsWith('failback') || name === 'return';
  return isReturn && !phases.some((phase) => phase.name === 'manager-restart');
}
