// What the steps of a scenario in YAML act on, and the faults that they inject.
import { defaultTtlMs, type Fault } from '../../fault.ts';
import { faultNamed, namedFaults } from '../../faults/parts/catalogue.ts';
import { targetsFor, type FaultSite } from '../../faults/parts/fault-site.ts';
import { serversOf } from '../../machines/topology.ts';
import type { OwnStep as Step } from '../../results/hunts/hunt-steps.ts';
import type { Roles } from '../../scenario.ts';
import { UsageError } from '../../util/errors.ts';
import { named } from '../../util/input/did-you-mean.ts';
import { slowStart } from './slow-start.ts';

const operatorActions = ['heal', 'move', 'reattach', 'run'];
export const actionNames = [...operatorActions, 'slow-start', ...namedFaults.map(({ name }) => name)];

export const isFault = (step: Step): boolean => !operatorActions.includes(step.do);

export const targetsOf = ({ on }: Step, roles: Roles): string[] =>
  on === 'both' ? [roles.active, roles.standby] : [on === 'active' || on === 'standby' ? roles[on] : on];

export function faultOf(step: Step, roles: Roles, site: FaultSite): Fault {
  if (step.do === 'slow-start') return slowStart(commandsFor(step, site).clusterService);
  const options = Object.entries(step.with ?? {}).map(
    ([name, value]) =>
      [name, value === 'active' || value === 'standby' ? roles[value] : String(value)] as const,
  );
  return faultNamed(step.do).make(Object.fromEntries(options), site, { ttlMs: 4 * defaultTtlMs });
}

export function commandsFor(step: Step, site: FaultSite): ReturnType<typeof targetsFor> {
  return targetsFor('the commands', `use the action run instead of ${step.do}`, site);
}

/** Returns the faults of all steps. @throws UsageError if a step does not apply to the cluster */
export function faultsOf(steps: readonly Step[], cluster: Omit<FaultSite, 'node'>): Fault[] {
  const [active = '', standby = active] = serversOf(cluster.topology).map(({ name }) => name);
  const roles = { active, standby };
  return steps.flatMap((step) =>
    targetsOf(step, roles).flatMap((node) => {
      const site = { ...cluster, node };
      ensureActionApplies(step, site);
      return isFault(step) ? faultOf(step, roles, site) : [];
    }),
  );
}

/**
 * Only servers are monitored and repaired, so steps on other machines can only run commands. The host of a shared
 * disk also accepts disk faults.
 */
function ensureActionApplies(step: Step, site: FaultSite): void {
  const { name, role } = named('machine', site.node, site.topology.nodes);
  const diskActions =
    name === site.targets?.sharedDisk ? ['disk-error', 'disk-stall', 'slow-disk', 'heal'] : [];
  const allowed = ['run', ...diskActions];
  if (role !== 'server' && !allowed.includes(step.do))
    throw new UsageError(`${name} is not a server, so it supports only these actions: ${allowed.join(', ')}`);
  if (step.do === 'move' || step.do === 'reattach') commandsFor(step, site);
}
