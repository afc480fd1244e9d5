import { createHash, randomBytes } from 'node:crypto';
import { hasVirtualTime, labClock } from './lab-clock.ts';

/**
 * Returns unique hexadecimal digits for names and keys inside a lab. In virtual time they follow from the purpose and
 * the millisecond, because a run has to come out the same if it is repeated.
 */
export function labToken(purpose: string, bytes: number): string {
  if (!hasVirtualTime()) return randomBytes(bytes).toString('hex');
  return createHash('sha512')
    .update(`${purpose}\0${Math.round(labClock.nowMs())}`)
    .digest('hex')
    .slice(0, 2 * bytes);
}
