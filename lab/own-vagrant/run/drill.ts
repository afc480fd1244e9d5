import type { ProjectSpec } from '../../run/cluster/spec.ts';
import type { FinishedRun } from '../../run/record/save-record.ts';
import {
  isPortable,
  whyUnsuited,
  type PortableScenario,
  type Scenario,
  type WithoutModel,
} from '../../scenario.ts';
import { textSetting } from '../../stack/settings.ts';
import { UsageError } from '../../util/errors.ts';
import { named } from '../../util/input/did-you-mean.ts';
import { ensurePrograms, type KnownMachines } from '../machines/known-machines.ts';
import { proposalOf } from '../targets/propose.ts';
import { serversOf } from '../targets/roles.ts';

/** A scenario that can run on the machines of a project. */
export interface Drill {
  spec: ProjectSpec;
  scenario: PortableScenario;
  /** The server to break, `each`, or `active`. */
  on: string;
}

/** True if the scenario breaks one server, which `--on` can name. */
export const hasVictim = ({ breaks }: WithoutModel): boolean => breaks === 'active' || breaks === 'standby';

/** @throws UsageError if the scenario does not apply to the machines; HostError if one lacks a program */
export function drillOf({ machines }: KnownMachines, spec: ProjectSpec, scenario: Scenario): Drill {
  const { stack, settings } = spec;
  const { project } = stack;
  // The machines may not have been known when the scenario was chosen.
  const why = whyUnsuited(scenario, spec);
  if (why !== undefined || !isPortable(scenario))
    throw new UsageError(`${scenario.name} does not apply to ${stack.name}: ${why ?? ''}`);
  if (project.targets.length === 0) throw new UsageError('lab.yaml names no targets', proposalOf(machines));

  const on = hasVictim(scenario.withoutModel) ? textSetting(settings, 'on') : 'active';
  const choices = ['active', 'each', ...serversOf(project, machines)].map((name) => ({ name }));
  named('server', on, choices, '--on: ');

  const faults = scenario.withoutModel.faults?.(stack.topology()) ?? [];
  const programs = faults.flatMap((fault) => fault.programs ?? []);
  ensurePrograms(machines, programs, scenario.name);
  return { spec, scenario, on };
}

/**
 * Makes one run, or one for each server. Only a run can find out which server is active. If it cannot, it breaks
 * the first one, and names that in its setting `on`.
 */
export async function onEachVictim(
  drill: Drill,
  servers: readonly string[],
  run: (drill: Drill) => Promise<FinishedRun>,
): Promise<FinishedRun[]> {
  const [firstServer = '', ...otherServers] = servers;
  const first = await run(drill.on === 'each' ? { ...drill, on: firstServer } : drill);
  const runs = [first];
  if (first.record.settings['on'] !== drill.on)
    for (const on of otherServers) runs.push(await run({ ...drill, on }));
  return runs;
}
