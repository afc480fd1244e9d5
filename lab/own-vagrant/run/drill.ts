import type { ProjectScenario } from '../../project-scenario.ts';
import type { LabSpec } from '../../run/cluster/spec.ts';
import type { FinishedRun } from '../../run/record/save-record.ts';
import type { Scenario } from '../../scenario.ts';
import { textSetting } from '../../stack/settings.ts';
import type { VagrantProject } from '../../stack/vagrant-project.ts';
import { UsageError } from '../../util/errors.ts';
import { named } from '../../util/input/did-you-mean.ts';
import { ensurePrograms, type KnownMachines } from '../machines/known-machines.ts';
import { proposalOf } from '../targets/propose.ts';
import { serversOf } from '../targets/roles.ts';

/** A scenario that can run on the machines of a project. */
export interface Drill {
  spec: LabSpec;
  scenario: Scenario;
  steps: ProjectScenario;
  /** The server to break, `each`, or `active`. */
  on: string;
}

/** @throws UsageError if the scenario does not apply to the machines; HostError if one lacks a program */
export function drillOf(
  project: VagrantProject,
  { machines }: KnownMachines,
  spec: LabSpec,
  scenario: Scenario,
): Drill {
  const { stack, settings } = spec;
  const steps = scenario.onProject;
  if (steps === undefined) throw new TypeError(`${scenario.name} has no steps for a Vagrant project`);
  if (project.targets.length === 0) throw new UsageError('lab.yaml names no targets', proposalOf(machines));

  const on = steps.hasVictim ? textSetting(settings, 'on') : 'active';
  const choices = ['active', 'each', ...serversOf(project, machines)].map((name) => ({ name }));
  named('server', on, choices, '--on: ');

  const faults = steps.faults?.(stack.topology(), stack.faultTargets(settings)) ?? [];
  const programs = faults.flatMap((fault) => fault.programs ?? []);
  ensurePrograms(machines, programs, scenario.name);
  return { spec, scenario, steps, on };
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
