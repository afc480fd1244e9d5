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
import { serviceStays } from '../../lab/checks/service-stays.ts';
import { stallWithinBudget } from '../../lab/checks/stall-within-budget.ts';
import type { BasicStage, PortableScenario, Scenario, Stage } from '../../lab/scenario.ts';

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

/**
 * The steps of a scenario. `active` is the server that holds the service when they begin, and `standby` is
 * its peer.
 */
export type Steps<OfStage = Stage> = (stage: OfStage, active: string, standby: string) => Promise<void>;

type Definition<OfStage = Stage> = Omit<Scenario, 'run' | 'needs' | 'checks'> &
  Partial<Omit<Scenario, 'run'>> & { run: Steps<OfStage> };

function afterBaseline<OfStage extends BasicStage>(steps: Steps<OfStage>): (stage: OfStage) => Promise<void> {
  return async (stage) => {
    const active = await stage.active();
    await stage.baseline(3000);
    await steps(stage, active, stage.peerOf(active));
  };
}

/**
 * Returns a scenario that watches the healthy cluster for 3 s before its steps. By default, it has the usual
 * checks and no `needs`.
 */
export function usualScenario({ run, ...definition }: Definition): Scenario {
  return { needs: [], checks: usualChecks, ...definition, run: afterBaseline(run) };
}

/** Like `usualScenario`, for steps that need no model of the cluster. */
export function portableScenario({
  run,
  ...definition
}: Definition<BasicStage> & Pick<PortableScenario, 'withoutModel'>): PortableScenario {
  return { needs: [], checks: usualChecks, ...definition, run: afterBaseline(run) };
}

/** The checks for a fault that the cluster should ride out: any takeover fails the run. */
export const checksWithoutTakeover: readonly Check[] = [...usualChecks, serviceStays];
