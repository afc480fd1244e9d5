import { work } from '../../campaigns/workers/worker.ts';
import { HostError } from '../../util/errors.ts';
import { scenarioNamed } from '../registry.ts';
import { loadScenario, sourceOf } from '../load/own-scenario.ts';
import { stackFrom } from '../load/own-stack.ts';

// A worker of `--jobs`. It loads the user's own files again, and refuses them if they have changed since the command started.
await work(async ({ spec, twin, scenario: { name, file } }, signal) => {
  const { env, stdin, stdout, stderr } = process;
  const context = { cwd: process.cwd(), env, stdin, stdout, stderr, signal, exitWith: () => undefined };
  const { stack, ownStack } = await stackFrom(spec.ownStack?.file ?? spec.stack, context);
  if (ownStack?.plan !== spec.ownStack?.plan) throw changed(ownStack?.file);
  const scenario = file === undefined ? scenarioNamed(name) : await loadScenario(file.path);
  if (sourceOf(scenario).file?.changedMs !== file?.changedMs) throw changed(file?.path);
  return { stack: { ...stack, ...(twin && { twin: () => twin }) }, scenario };
});
process.exit();

function changed(path = ''): HostError {
  return new HostError(`${path} has changed since the command began`, 'start the command again');
}
