import type { Resource } from '../../../lab/own-cluster/model/resource.ts';
import { kindOf, type ResourceKind } from '../../../lab/own-cluster/resources.ts';
import type { TwinOptions } from '../../../lab/own-cluster/twin-options.ts';
import type { PhaseName } from '../../../lab/results/phases.ts';

export type Protocol = NonNullable<TwinOptions['clients']>;

/** What the layout of a twin must know about an entry of `twinServices`. */
export interface KnownService {
  protocol: Protocol;
  /** The kinds of resources that offer this protocol. */
  programs: Partial<Record<ResourceKind, ServiceProgram>>;
}

/** How Debian runs one kind of resource. */
export interface ServiceProgram {
  /** The phase of a takeover in which it starts. */
  phase: PhaseName;
  /** Its systemd unit, with any cluster manager. The user's distribution may name it differently. */
  unit?: string;
  /** Its script in /etc/init.d, which heartbeat can call. */
  initScript?: string;
  /** Its agent for Pacemaker. */
  ocfAgent?: string;
  /** The parameters of that agent that refer to paths or accounts on the user's system. */
  siteSpecificParams?: RegExp;
  /** The processes and further units that a check of keepalived may look for. */
  processes?: readonly string[];
  ports?: readonly string[];
}

/** Returns undefined if the resource is no service that twins can run. */
export function programOf(
  { knownServices }: { knownServices: readonly KnownService[] },
  resource: Resource,
): ServiceProgram | undefined {
  const kind = kindOf(resource);
  return knownServices.find(({ programs }) => kind in programs)?.programs[kind];
}
