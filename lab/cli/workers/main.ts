import { work } from '../../campaigns/workers/worker.ts';
import { scenarioFiles } from '../../scenario.ts';
import { HostError } from '../../util/errors.ts';
import { scenarioNamed } from '../registry/scenarios.ts';
import { loadScenario } from '../load/own-scenario.ts';
import { stackFrom } from '../load/own-stack.ts';

// Entry point of a `--jobs` worker. It reloads the user's stack and scenario, and fails if they changed since
// the command began.
await work(async ({ spec, twin: twinFacts, scenario: { name, file } }, signal) => {
  const { env, stdin, stdout, stderr } = process;
  const context = { cwd: process.cwd(), env, stdin, stdout, stderr, signal, exitWith: () => undefined };
  const { stack, ownStack } = await stackFrom(spec.ownStack?.file ?? spec.stack, context);
  const planHashNow = ownStack?.plan;
  const planHashAtStart = spec.ownStack?.plan;
  if (planHashNow !== planHashAtStart) throw changedFileError(ownStack?.file);
  const scenario = file === undefined ? scenarioNamed(name) : await loadScenario(file.path);
  if (scenarioFiles.get(scenario)?.changedMs !== file?.changedMs) throw changedFileError(file?.path);
  // The command has already audited the files of a twin. `twinFacts` has those findings, so the worker does
  // not audit again.
  return { stack: { ...stack, ...(twinFacts && { twin: () => twinFacts }) }, scenario };
});
process.exit();

function changedFileError(path = ''): HostError {
  return new HostError(`${path} has changed since the command began`, 'start the command again');
}
