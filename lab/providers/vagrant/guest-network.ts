import type { LabNetwork } from '../../fabric/network.ts';
import { lastFencings, watchFencing } from './fencing/client.ts';
import type { Guests } from './guest-network/guests.ts';
import { guestRules } from './guest-network/rules.ts';
import { guestWitness } from './guest-network/witness.ts';

/**
 * The network of a lab without a fabric: the receiving guests keep the rules, captures on the clients are the witness. What
 * that can do and see is stated at guestRules and guestWitness.
 * @param directory of the lab, where its fence server reports
 */
export function guestNetwork(
  guests: Guests,
  directory: string,
): LabNetwork & {
  /** Stops the captures; rules stay until their time to live is over. */
  close(): void;
} {
  const witness = guestWitness(guests);
  const closed = new AbortController();
  return {
    witness: 'guests',
    ...guestRules(guests, closed.signal),
    lastFrameFromMs: witness.lastFrameFromMs,
    fencings: () => lastFencings(directory),
    observe: async (filter, report) => {
      const frames = await witness.observe(filter, report);
      const fencing = filter.fencing === true ? await watchFencing(directory, report) : undefined;
      return { stop: () => frames.stop().finally(() => fencing?.stop()) };
    },
    close: () => {
      closed.abort();
      witness.close();
    },
  };
}
