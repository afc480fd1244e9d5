import type { Fault, FaultTimeLimits } from '../fault.ts';
import { rulesFault, type RuleRequest } from './parts/network-rules.ts';
import type { Topology } from '../machines/topology.ts';

/** Selects the traffic between the node on which the fault is injected and its peers. */
export interface Between {
  networks: readonly string[];
  /** The other node, or several (default: all of them). */
  peer?: string | readonly string[];
  /** The direction, as seen from the node with the fault (default: both). */
  direction?: 'both' | 'out' | 'in';
}

/** Frames are dropped silently; the NICs keep their link. */
export function partition(between: Between, limits: FaultTimeLimits = {}): Fault {
  const { direction = 'both' } = between;
  const peer = [between.peer ?? 'all other nodes'].flat().join(' and ');
  const titles = {
    both: `partition from ${peer}`,
    out: `one-way partition to ${peer}`,
    in: `one-way partition from ${peer}`,
  };
  return rulesFault(
    { name: 'partition', title: titles[direction], effects: effectsOfLoss(between) },
    ({ node, lab }) => {
      const all = rulesFor(node, between, { kind: 'drop' });
      const possible = all.filter((rule) => hasBothEnds(rule, lab.topology));
      // The network refuses an impossible rule, and says why.
      return possible.length > 0 ? possible : all;
    },
    'dropped',
    limits,
  );
}

/** A peer need not be on every network. */
function hasBothEnds({ network, from, to }: RuleRequest, { nodes }: Topology): boolean {
  const ends = nodes.filter(({ name }) => name === from || name === to);
  return ends.every(({ nics }) => nics.some((nic) => nic.network === network));
}

export function effectsOfLoss({ direction = 'both' }: Between): NonNullable<Fault['effects']> {
  return { silences: true, ...(direction !== 'both' && { direction }) };
}

/** Returns one rule for each network, peer and direction. */
export function rulesFor(
  node: string,
  { networks, peer, direction = 'both' }: Between,
  effect: RuleRequest['effect'],
): RuleRequest[] {
  return networks.flatMap((network) =>
    [peer].flat().flatMap((other): RuleRequest[] => {
      const outgoing = { network, from: node, ...(other !== undefined && { to: other }), effect };
      const incoming = { network, to: node, ...(other !== undefined && { from: other }), effect };
      if (direction === 'in') return [incoming];
      return direction === 'out' ? [outgoing] : [outgoing, incoming];
    }),
  );
}
