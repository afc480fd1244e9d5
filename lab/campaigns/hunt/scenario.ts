import { faultsProven } from '../../checks/faults-proven.ts';
import { measurementSound } from '../../checks/measurement-sound.ts';
import { neverTwoActive } from '../../checks/never-two-active.ts';
import { redundancyRestored } from '../../checks/redundancy-restored.ts';
import { replicasIdentical } from '../../checks/replicas-identical.ts';
import { serviceReturns } from '../../checks/service-returns.ts';
import { serviceStays } from '../../checks/service-stays.ts';
import { stallWhenOwed } from '../../checks/stall-when-owed.ts';
import { stepInWords, type OwnStep as Step } from '../../results/hunts/hunt-steps.ts';
import type { PortableScenario, WithoutModel } from '../../scenario.ts';
import { UsageError, messageOf } from '../../util/errors.ts';
import { allowingOutage, servedWhenOwed, stepsTaken } from './checks.ts';
import { faultsOf, isFault, targetsOf } from './step-faults.ts';
import { takeStepsAndRepair } from './take-steps.ts';

interface NamedSteps {
  name: string;
  title?: string | undefined;
  /**
   * `outage` allows that the service comes back only through the repair. `no-takeover` demands that it stays on
   * its server.
   */
  expect?: 'outage' | 'no-takeover' | undefined;
  steps: readonly Step[];
}

/**
 * Returns the scenario that takes these steps, waits until the cluster has settled, and repairs everything.
 * Every try starts from the healthy cluster: a snapshot in the middle would save time, but it flushes the
 * disks, which changes the run.
 */
export function scenarioOf({ name, title, expect, steps }: NamedSteps): PortableScenario {
  return {
    name,
    title: title ?? steps.map(stepInWords).join('; '),
    stepsInWords: steps.map(stepInWords),
    question: 'Is data lost, or is the service down although a server could provide it?',
    needs: ['power', 'pause', 'network-rules'],
    unsuited: ({ stack, settings }) => {
      try {
        faultsOf(steps, { topology: stack.topology(settings), targets: stack.faultTargets(settings) });
      } catch (error) {
        return messageOf(error);
      }
      return undefined;
    },
    withoutModel: withoutModelOf({ expect, steps }),
    run: (stage) => takeStepsAndRepair(stage, steps, expect === 'outage'),
    checks: [
      stepsTaken,
      ...(steps.some(isFault) ? [faultsProven] : []),
      measurementSound,
      neverTwoActive,
      ...(expect === 'outage' ? [servedWhenOwed, serviceReturns].map(allowingOutage) : [servedWhenOwed]),
      ...(expect === 'no-takeover' ? [serviceStays] : []),
      stallWhenOwed,
      replicasIdentical,
      redundancyRestored,
    ],
  };
}

function withoutModelOf({ expect, steps }: Pick<NamedSteps, 'expect' | 'steps'>): WithoutModel {
  const words = steps.flatMap(({ on, with: options = {} }) => [on, ...Object.values(options)]);
  const usesRoles = words.some((word) => word === 'active' || word === 'standby' || word === 'both');
  const cut = steps.find((step) => step.do === 'partition');
  return {
    breaks: usesRoles ? 'active' : 'named',
    faults: (topology) => {
      if (expect === 'no-takeover')
        throw new UsageError('lab may not see a takeover, so it cannot expect none');
      return faultsOf(steps, { topology, targets: undefined });
    },
    ...(cut && { cutsOff: (roles) => ({ server: targetsOf(cut, roles)[0] ?? '', takesClient: false }) }),
  };
}
