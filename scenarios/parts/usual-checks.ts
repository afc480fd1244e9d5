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

/** The checks for a scenario that injects no fault. */
export const withoutFault: readonly Check[] = [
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

/** The checks for a scenario with faults, which must also have taken effect. */
export const usualChecks: readonly Check[] = [faultsProven, ...withoutFault];
