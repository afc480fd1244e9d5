import { createHash, randomBytes } from 'node:crypto';
import { hasVirtualTime, labClock } from '../time/lab-clock.ts';

/**
 * Returns a unique hexadecimal token for names and keys inside a lab. In virtual time it is not random, but
 * derived from `purpose` and the lab's clock, so that a replay gets the same token.
 */
export function hexToken(purpose: string, bytes: number): string {
  if (!hasVirtualTime()) return randomBytes(bytes).toString('hex');
  return createHash('sha512')
    .update(`${salt}${purpose}\0${Math.round(labClock.nowMs())}`)
    .digest('hex')
    .slice(0, 2 * bytes);
}

let salt = '';

/** Keeps a run from repeating the names that an earlier run has left in the snapshot from which it starts. */
export function saltTokens(snapshot = ''): void {
  salt = snapshot;
}
