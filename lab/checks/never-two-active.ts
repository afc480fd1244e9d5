import type { Check } from '../check.ts';
import { overlapsOf, overlapToleranceMs as toleranceMs, type Overlap } from '../results/cluster/overlaps.ts';
import type { HoldingPeriod } from '../results/record.ts';
import { inSeconds } from '../results/figures.ts';
import { distinctBy } from '../util/distinct-by.ts';
import { unseenRoles } from './parts/unseen-roles.ts';

/** Exported for users' own checks. */
export const overlapToleranceMs = toleranceMs;

/** The resources that only one server may hold at a time, with the words that messages use for them. */
const resources = {
  address: { noun: 'the service address', verb: 'held' },
  announcement: { noun: 'the service address in ARP', verb: 'announced' },
  service: { noun: 'the clients', verb: 'served' },
  replica: { noun: 'the primary replica', verb: 'had' },
} as const;
const kinds = ['address', 'announcement', 'service', 'replica'] as const;

/**
 * Fails if two servers hold the service address, announce it, serve clients or are primary at the same
 * time. A server stops counting once it is fenced, or `lab` has confirmed from outside that it is down.
 */
export const neverTwoActive: Check = {
  name: 'never-two-active',
  harm: 'two-active',
  judge(record) {
    const { tenures: periods, events, clients } = record;
    const overlaps = longestOfEach(overlapsOf(periods));
    if (overlaps.length > 0) return { verdict: 'fail', message: overlaps.map(describeOverlap).join('; ') };
    if (periods.length === 0)
      return { verdict: 'unknown', message: 'there is no record of which server was active' };
    const captureGap = events.find((event) => event.kind === 'sightings-missed');
    if (captureGap !== undefined)
      return { verdict: 'unknown', message: `some network traffic was not recorded: ${captureGap.text}` };
    const unwatched = events.find(
      ({ kind, node }) => kind === 'monitor-ended' && clients.every(({ name }) => name !== node),
    );
    if (unwatched !== undefined)
      return {
        verdict: 'unknown',
        message: `${unwatched.node ?? ''} was not monitored after ${inSeconds(unwatched.atMs)}: ${unwatched.text}`,
      };
    const held = kinds.flatMap((kind) => holdersOf(kind, periods));
    return (
      unseenRoles(record) ?? {
        verdict: 'pass',
        message: `no two servers were active at once: ${held.join('; ')}`,
      }
    );
  },
};

/** Returns the longest overlap for each resource, longest first. */
function longestOfEach(overlaps: readonly Overlap[]): Overlap[] {
  const sorted = [...overlaps].sort((a, b) => b.toMs - b.fromMs - (a.toMs - a.fromMs));
  return distinctBy(sorted, nameOf);
}

function describeOverlap(overlap: Overlap): string {
  const { of: kind, holders, fromMs, toMs } = overlap;
  const length =
    toMs - fromMs < overlapToleranceMs ? `${Math.round(toMs - fromMs)} ms` : inSeconds(toMs - fromMs);
  return `${holders.join(' and ')} both ${resources[kind].verb} ${nameOf(overlap)} for ${length}, starting at ${inSeconds(fromMs)}`;
}

function nameOf({ of: kind, subject }: Pick<HoldingPeriod, 'of' | 'subject'>): string {
  if (subject?.startsWith('/') === true) return `the shared file system ${subject}`;
  return resources[kind].noun + (subject === undefined ? '' : ` ${subject}`);
}

/**
 * Lists the successive holders of each address or replica, e.g. `nfs01, then nfs02 held the service address`.
 */
function holdersOf(kind: HoldingPeriod['of'], periods: readonly HoldingPeriod[]): string[] {
  const held = periods.filter((period) => period.of === kind);
  if (held.length === 0) return [`it was not recorded who ${resources[kind].verb} ${resources[kind].noun}`];
  return [...Map.groupBy(held, nameOf)].map(
    ([name, all]) => `${all.map(({ node }) => node).join(', then ')} ${resources[kind].verb} ${name}`,
  );
}
