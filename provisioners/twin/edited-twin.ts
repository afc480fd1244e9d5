import type { OwnCluster } from '../../lab/own-cluster/cluster.ts';
import { valuesOf } from '../../lab/own-cluster/patch/edits/tunables.ts';
import type { TwinOptions } from '../../lab/own-cluster/twin-options.ts';
import { uniformSettings } from '../../lab/results/as-written.ts';
import type { ClusterTimer, StandIn } from '../../lab/results/cluster/twin-facts.ts';
import type { Secrets, Settings } from '../../lab/stack.ts';
import type { PlanSection, PlanStep } from '../../lab/stack/plans/plan.ts';
import type { ClusterModel } from '../model/cluster-model.ts';
import { designOf, type Design } from './design.ts';
import { modelOf } from './model.ts';
import { sectionsOf } from './plan.ts';

/** The twin of the user's files after some settings have edited them. */
export interface EditedTwin {
  problems(): string[];
  standIns(): StandIn[];
  sections(secrets: Secrets): PlanSection[];
  model(): ClusterModel;
  timers(): ClusterTimer[];
  liveSteps(changed: readonly string[]): PlanStep[];
}

/** @throws NoTwinError if the edited files give no twin */
export function editedTwinOf(cluster: OwnCluster, options: TwinOptions, given: Settings): EditedTwin {
  const designWith = (addCaveat: Design['addCaveat']): Design =>
    designOf(cluster, options, uniformSettings(given), addCaveat);
  const design = designWith(() => undefined);
  const { configuration, manager, testedServices } = design;
  // An edit may bring further values, such as the interval of a new monitor.
  const values = valuesOf(configuration, given);
  return {
    problems: () => [
      ...manager.validate(values),
      ...testedServices.flatMap(({ clientSetup }) => clientSetup.validate?.(values) ?? []),
    ],
    standIns: () =>
      standInsOf((addCaveat) => sectionsOf(designWith(addCaveat), values, { authkeys: 'none' })),
    sections: (secrets) => sectionsOf(design, values, secrets),
    model: () => modelOf(design, values),
    timers: () => manager.timers(values).filter(({ seconds }) => seconds > 0),
    liveSteps: (changed) => manager.live?.steps(values, changed) ?? [],
  };
}

/** Lists the differences from the user's cluster, by building a throwaway plan and collecting its caveats. */
function standInsOf(plan: (addCaveat: Design['addCaveat']) => unknown): StandIn[] {
  const found = new Map<string, StandIn>();
  plan(({ file, line }, text, ...weights) => {
    const reliances = weights.filter((each) => each !== 'routine');
    found.getOrInsert(text, {
      file,
      line,
      text,
      ...(weights.includes('routine') && { isRoutine: true }),
      ...(reliances.length > 0 && { reliances }),
    });
  });
  return [...found.values()];
}
