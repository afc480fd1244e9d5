import { setImmediate } from 'node:timers/promises';

/**
 * Lets a pending Ctrl-C or SIGTERM arrive during a long computation.
 * @throws the reason of the signal, if it has fired
 */
export async function checkpoint(signal: AbortSignal | undefined): Promise<void> {
  // Node looks for signals between two turns of its loop, and the first call may end within the current one.
  await setImmediate();
  await setImmediate();
  signal?.throwIfAborted();
}
