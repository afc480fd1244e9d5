import { serversOf } from '../../machines/topology.ts';
import type { Lab } from '../../provider.ts';
import type { Health } from '../../stack.ts';
import type { VagrantProject } from '../../stack/vagrant-project.ts';
import { InfrastructureError, TimeoutError, ignoring } from '../../util/errors.ts';
import { lastLines } from '../../util/programs/run-program.ts';
import { printable } from '../../util/text/printable.ts';
import { withoutSecrets } from '../../util/text/secrets.ts';
import { waitFor, type PollResult } from '../../util/time/wait.ts';

const commandTimeoutMs = 60_000;

/** Runs the command `healthy` of lab.yaml. Returns no condition if there is none. */
export async function healthOf({ healthy }: VagrantProject, lab: Lab, signal?: AbortSignal): Promise<Health> {
  const commands =
    typeof healthy === 'string'
      ? serversOf(lab.topology).map(({ name }) => [name, healthy] as const)
      : Object.entries(healthy ?? {});
  return await Promise.all(
    commands.map(async ([node, command]) => {
      const what = `the command healthy succeeds on ${node}`;
      const found = await failureOf(lab, node, command, signal);
      if (found === undefined) return { what, ok: true, found: 'status 0' };
      return { what, ok: false, found, problem: `the command healthy fails on ${node}: ${found}` };
    }),
  );
}

async function failureOf(
  lab: Lab,
  node: string,
  command: string,
  signal?: AbortSignal,
): Promise<string | undefined> {
  const result = await lab
    .machine(node)
    .exec('bash -c "$(cat)"', { input: command, timeoutMs: commandTimeoutMs, signal, allowFailure: true })
    .catch(ignoring(InfrastructureError));
  if (result === null) return 'no answer';
  if (result.status === 0) return undefined;
  const output = printable(withoutSecrets(lastLines(result.stderr || result.stdout, 1))).slice(0, 200);
  return `status ${result.status ?? 'unknown'}${output === '' ? '' : ` (${output})`}`;
}

/** Waits until the command succeeds, but no longer than the limit. Returns its last results. */
export async function untilHealthy(
  project: VagrantProject,
  lab: Lab,
  { timeoutMs, signal }: { timeoutMs: number; signal: AbortSignal },
): Promise<Health> {
  const found = 'no answer';
  let health: Health = [{ what: 'the command healthy succeeds', ok: false, found }];
  const poll = async (): Promise<PollResult<true>> => {
    health = await healthOf(project, lab, signal);
    return health.every(({ ok }) => ok) ? { done: true, value: true } : { done: false, state: '' };
  };
  await waitFor('a healthy cluster', poll, { timeoutMs, everyMs: 2000, signal }).catch(
    ignoring(TimeoutError),
  );
  return health;
}
