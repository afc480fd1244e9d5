import { createHash } from 'node:crypto';

/**
 * Returns a pseudo-random number, 0 <= n < 1, that depends only on the arguments, not on the host or on
 * earlier calls.
 */
export function seededRandom(seed: number, ...words: readonly string[]): number {
  const digest = createHash('sha256')
    .update(JSON.stringify([seed, ...words]))
    .digest();
  return digest.readUIntBE(0, 6) / 2 ** 48;
}
