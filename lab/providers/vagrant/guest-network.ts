import type { LabNetwork } from '../../machines/fabric/network.ts';
import { lastFencings, watchFencing } from './fencing/client.ts';
import type { Guests } from './guest-network/guests.ts';
import { guestRules } from './guest-network/rules.ts';
import { guestObserver } from './guest-network/observer.ts';

/**
 * Replaces the fabric (lab's virtual switch) under Vagrant. Rules that drop or delay frames run in the
 * receiving guests, and captures on the clients observe the traffic. See guestRules and guestObserver for the
 * limits.
 * @param directory the lab's folder, where its fencing process writes its events
 */
export function guestNetwork(
  guests: Guests,
  directory: string,
): LabNetwork & {
  /** Stops the captures; rules stay in place until they expire. */
  close(): void;
} {
  const observer = guestObserver(guests);
  const closed = new AbortController();
  return {
    observer: 'guests',
    ...guestRules(guests, closed.signal),
    lastFrameFromMs: observer.lastFrameFromMs,
    fencings: () => lastFencings(directory),
    observe: async (filter, report) => {
      const frames = await observer.observe(filter, report);
      const fencing = filter.fencing === true ? await watchFencing(directory, report) : undefined;
      return { stop: () => frames.stop().finally(() => fencing?.stop()) };
    },
    close: () => {
      closed.abort();
      observer.close();
    },
  };
}
