// How long a server may pause. All limits hold for the worst kind of pause, in which the server's clock continues
// and its packets are lost, and whenever it begins. A slightly longer one may pass by luck.

/** A server that wakes from a pause needs this long until its programs have caught up. */
export const wakingMs = 200;

/**
 * Returns the pause that servers ride out if each declares the other dead after `silenceMs` without a heartbeat.
 * The paused server is the first to do so: the pause may begin just before one of its peer's heartbeats, and must
 * be over before the last one that comes in time.
 */
export function pauseBetweenHeartbeatsMs(silenceMs: number, intervalMs: number): number {
  const heartbeatsInTime = Math.floor((silenceMs - wakingMs) / intervalMs);
  return (heartbeatsInTime - 1) * intervalMs - wakingMs;
}

/** Converts a limit to the figure that reports show: seconds, rounded down to a tenth. */
export function pauseSecondsOf(ms: number): number {
  return Math.max(0, Math.floor(ms / 100 + 1e-6) / 10);
}
