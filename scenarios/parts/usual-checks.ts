import type { Check } from '../../lab/check.ts';
import { faultsProven } from '../../lab/checks/faults-proven.ts';
import { locksKept } from '../../lab/checks/locks-kept.ts';
import { measurementSound } from '../../lab/checks/measurement-sound.ts';
import { neverTwoActive } from '../../lab/checks/never-two-active.ts';
import { noAcknowledgedWriteLost } from '../../lab/checks/no-acknowledged-write-lost.ts';
import { noFailedOperation } from '../../lab/checks/no-failed-operation.ts';
import { redundancyRestored } from '../../lab/checks/redundancy-restored.ts';
import { replicasIdentical } from '../../lab/checks/replicas-identical.ts';
import { serviceOnExpectedNode } from '../../lab/checks/service-on-expected-node.ts';
import { stallWithinBudget } from '../../lab/checks/stall-within-budget.ts';
import type { Scenario } from '../../lab/scenario.ts';

/** The checks for a scenario that injects no fault. */
export const checksWithoutFault: readonly Check[] = [
  measurementSound,
  stallWithinBudget,
  noAcknowledgedWriteLost,
  noFailedOperation,
  locksKept,
  neverTwoActive,
  serviceOnExpectedNode,
  replicasIdentical,
  redundancyRestored,
];

/** The checks for a scenario that injects faults. They also verify that each fault took effect. */
export const usualChecks: readonly Check[] = [faultsProven, ...checksWithoutFault];

/** Adds the usual checks to a scenario. `needs` lists what the provider must support, and is empty by default. */
export function usualScenario(
  own: Omit<Scenario, 'needs' | 'checks'> & Partial<Pick<Scenario, 'needs'>>,
): Scenario {
  return { needs: [], ...own, checks: usualChecks };
}
