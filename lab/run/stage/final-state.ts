import { NotRecoveredError, ignoring } from '../../util/errors.ts';
import type { Lab } from '../../provider.ts';
import { lacksReplicas } from '../../results/cluster/twin-facts.ts';
import { problemsOf } from '../../results/cluster/health.ts';
import type { FinalState, RunRecord } from '../../results/record.ts';
import type { PollResult } from '../../util/time/wait.ts';
import type { Health, ReadBackResult } from '../../stack.ts';
import { waitForCluster, type WaitContext } from './cluster-waits.ts';
import { isRedundant } from '../../results/state/cluster-state.ts';
import type { Journal } from '../observe/journal.ts';
import type { LabSpec } from '../cluster/spec.ts';

/**
 * Returns the result of comparing the replicas. If they could not be read or compared, records the reason as
 * an event.
 */
export function replicaComparison(
  readBacks: ReadBackResult | null,
  journal: Journal,
): FinalState['replicas'] {
  for (const text of readBacks?.unread ?? []) journal.note({ source: 'lab', kind: 'replica-not-read', text });
  const replicas = readBacks?.replicas ?? null;
  if (replicas === null || !('notCompared' in replicas)) return replicas;
  journal.note({ source: 'lab', kind: 'replicas-not-compared', text: replicas.notCompared });
  return null;
}

/**
 * A healthy server may need this long to rejoin: Pacemaker finishes its running actions first, which takes up
 * to 90 s, and heartbeat waits for deadtime plus one second when it restarts itself.
 */
const healthyWithinMs = 120_000;

type FinalParts = Pick<FinalState, 'expectedActive' | 'replicas'> & {
  journal: Journal;
  waiting: WaitContext;
};

/**
 * Reads the cluster's final state. First gives it time to become healthy, unless that takes an operator, or
 * the replicas could not be compared.
 */
export async function gatherFinalState(
  { stack, settings }: Pick<LabSpec, 'stack' | 'settings'>,
  lab: Lab,
  { expectedActive, replicas, journal, waiting }: FinalParts,
): Promise<FinalState> {
  const check = (): Promise<Health> =>
    stack.health(lab, settings, { thorough: true, signal: waiting.signal });
  let health = await check();
  const firstProblems = problemsOf(health);
  let polls = 0;
  const poll = async (): Promise<PollResult<undefined>> => {
    if (polls++ > 0) health = await check();
    const mayImprove = health.some(({ ok, needsOperator }) => !ok && needsOperator !== true);
    return mayImprove
      ? { done: false, state: problemsOf(health).join('; ') }
      : { done: true, value: undefined };
  };
  const awaited = {
    what: 'a healthy cluster',
    timeoutMs: healthyWithinMs,
    poll,
    eventsSuggestDone: isRedundant,
  };
  if (replicas !== null || lacksReplicas(stack.twin?.(settings)))
    await waitForCluster(awaited, waiting).catch(ignoring(NotRecoveredError));
  if (firstProblems.length > 0 && health.every(({ ok }) => ok))
    journal.note({
      source: 'lab',
      kind: 'whole-again',
      text: `healthy after a delay; until then: ${firstProblems.join('; ')}`,
    });
  const conditions = health.map(({ needsOperator: _, ...condition }) => condition);
  return { active: await stack.active(lab), expectedActive, health: conditions, replicas };
}

/**
 * Runs `command` on each node, and parses its `name version` lines. A node that does not answer gets an empty
 * table.
 */
export async function readVersions(lab: Lab, command: string): Promise<RunRecord['versions']> {
  const entries = await Promise.all(
    lab.machines.map(async (machine) => {
      const result = await machine
        .exec(command, { allowFailure: true, timeoutMs: 60_000 })
        .catch(() => undefined);
      const versions = (result?.stdout ?? '').split('\n').flatMap((line) => {
        const [, name, version] = /^(\S+)\s+(.+)$/.exec(line.trim()) ?? [];
        return name === undefined || version === undefined ? [] : [[name, version] as const];
      });
      return [machine.name, Object.fromEntries(versions)] as const;
    }),
  );
  return Object.fromEntries(entries);
}
