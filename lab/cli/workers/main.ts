import { work } from '../../campaigns/workers/worker.ts';
import { scenarioFiles, type Scenario } from '../../scenario.ts';
import { HostError } from '../../util/errors.ts';
import { scenarioNamed } from '../registry/scenarios.ts';
import { loadScenario } from '../load/own-scenario.ts';
import { builtStack, stackFrom } from '../load/own-stack.ts';
import type { Job } from '../../campaigns/workers/job.ts';
import { rehearsalScenarios } from '../../../scenarios/parts/rehearsal/scenarios.ts';

// Entry point of a `--jobs` worker. It reloads the user's stack and scenario, and fails if they changed since
// the command began.
await work(async ({ spec, twin: twinFacts, scenario: asked }, signal) => {
  const { env, stdin, stdout, stderr } = process;
  const context = { cwd: process.cwd(), env, stdin, stdout, stderr, signal, exitWith: () => undefined };
  const { stack, ownStack } = builtStack(await stackFrom(spec.ownStack?.file ?? spec.stack, context));
  const planHashNow = ownStack?.plan;
  const planHashAtStart = spec.ownStack?.plan;
  if (planHashNow !== planHashAtStart) throw changedFileError(ownStack?.file);
  const { file } = asked;
  const scenario = await scenarioOf(asked);
  if (scenarioFiles.get(scenario)?.changedMs !== file?.changedMs) throw changedFileError(file?.path);
  // The command has already audited the files of a twin. `twinFacts` has those findings, so the worker does
  // not audit again.
  return { stack: { ...stack, ...(twinFacts && { twin: () => twinFacts }) }, scenario };
});
process.exit();

async function scenarioOf({ name, file, plan }: Job['scenario']): Promise<Scenario> {
  if (file !== undefined) return await loadScenario(file.path);
  const ofPlan = plan && Object.values(rehearsalScenarios(plan)).find((each) => each.name === name);
  return ofPlan ?? scenarioNamed(name);
}

function changedFileError(path = ''): HostError {
  return new HostError(`${path} has changed since the command began`, 'start the command again');
}
