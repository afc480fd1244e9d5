import type { Check } from '../check.ts';
import { splitsOf } from '../results/cluster/overlaps.ts';
import { highest, inSeconds } from '../results/figures.ts';

/**
 * Checks that a scenario that is meant to cause a split brain did cause one. Otherwise the run says nothing
 * about the recovery.
 */
export const twoActiveSeen: Check = {
  name: 'two-active-seen',
  judge({ tenures, events }) {
    const longest = highest(splitsOf({ tenures }), ({ fromMs, toMs }) => toMs - fromMs);
    if (longest === undefined)
      return {
        verdict: 'unknown',
        message: 'no split brain was seen: the record never shows two primaries at once',
      };
    const seen = events.find((event) => event.kind === 'both-active');
    const both = `${longest.holders.join(' and ')} were both primary for ${inSeconds(longest.toMs - longest.fromMs)}`;
    return { verdict: 'pass', message: seen ? `${both}; the servers reported: ${seen.text}` : both };
  },
};
