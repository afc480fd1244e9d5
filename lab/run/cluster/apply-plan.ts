import { createHash, randomBytes } from 'node:crypto';
import { hasVirtualTime, labClock } from '../../util/time/lab-clock.ts';
import type { ExecResult, Machine } from '../../machines/machine.ts';
import type { Plan, PlanStep, WaitStep } from '../../stack/plans/plan.ts';
import type { Progress } from '../../util/progress.ts';
import type { Lab } from '../../provider.ts';
import { shellQuote } from '../../util/programs/shell-quote.ts';
import type { Secrets } from '../../stack.ts';
import { together } from '../../util/concurrent.ts';
import { InfrastructureError, StartError, TimeoutError, messageOf } from '../../util/errors.ts';
import { waitFor, type PollResult } from '../../util/time/wait.ts';
import type { StartWatch } from './failed-start.ts';

const secretBytes = 16;
/**
 * Following the logs shifts the timing of a start in virtual time, so it is done only if a wait takes
 * unusually long.
 */
export const usualWaitMs = 30_000;

/**
 * Returns a hex value for each of a stack's secrets. In virtual time the value is derived from the name
 * instead of being random, because building a cluster twice must give the same result.
 */
export function secretsOf(names: readonly string[]): Secrets {
  const bytesOf = (name: string): Buffer =>
    hasVirtualTime() ? createHash('sha256').update(name).digest() : randomBytes(secretBytes);
  return Object.fromEntries(names.map((name) => [name, bytesOf(name).toString('hex', 0, secretBytes)]));
}

/**
 * Applies the steps of a plan in order. Each step runs on its nodes in parallel, and is aborted on all of
 * them if it fails on one.
 * @param watch starts following the servers' logs as soon as a wait step loses contact with its node,
 *   suspects a failure or takes long
 * @throws StartError or another InfrastructureError for the first step that fails
 */
export async function applyPlan(
  lab: Lab,
  plan: Pick<Plan, 'sections'>,
  progress: Progress,
  signal: AbortSignal,
  watch: Pick<StartWatch, 'follow' | 'lastCommandAtMs'> = { follow: () => undefined, lastCommandAtMs: 0 },
): Promise<void> {
  for (const section of plan.sections)
    await progress.step(section.title, async (inner) => {
      for (const step of section.steps)
        await inner.step(`${step.title} (${step.nodes.join(', ')})`, async () => {
          const beganMs = labClock.nowMs();
          await together(
            step.nodes.map((node) => (inner) => applyStep(lab.machine(node), step, inner, watch.follow)),
            signal,
          );
          if (step.kind === 'run') watch.lastCommandAtMs = beganMs;
        });
    });
}

async function applyStep(
  machine: Machine,
  step: PlanStep,
  signal: AbortSignal,
  followLogs: () => void,
): Promise<void> {
  switch (step.kind) {
    case 'packages':
      await machine.exec('sh -s', { input: installCommand(step.packages), timeoutMs: 600_000, signal });
      return;
    case 'file':
      await machine.upload(step.path, step.content, step.mode);
      return;
    case 'run': {
      const failure = (output: string): never => {
        throw new StartError(`the step "${step.title}" failed on ${machine.name}`, output);
      };
      const options = { input: `${step.commands.join('\n')}\n`, timeoutMs: step.timeoutMs, signal };
      const { status, stdout, stderr } = await machine
        .exec('sh -e -s', { ...options, allowFailure: true })
        .catch((error: unknown) =>
          error instanceof InfrastructureError ? failure(error.message) : Promise.reject(error as Error),
        );
      if (status !== 0) failure(stderr || stdout);
      return;
    }
    case 'wait':
      await applyWait(machine, step, signal, followLogs);
  }
}

async function applyWait(
  machine: Machine,
  step: WaitStep,
  signal: AbortSignal,
  followLogs: () => void,
): Promise<void> {
  const awaited = `${step.awaited} on ${machine.name}`;
  const beganMs = labClock.nowMs();
  let seen = '';
  let sinceMs = beganMs;
  const exec = (input: string): Promise<ExecResult> =>
    machine
      .exec('sh -s', { input, allowFailure: true, timeoutMs: 30_000, signal })
      .catch((error: unknown) => {
        followLogs();
        seen ||= messageOf(error);
        throw error;
      });
  // `step.hopeless` runs diagnostic commands through `ask` once it suspects a failure, so the logs are needed
  // from then on.
  const ask = async (command: string): Promise<string | undefined> => {
    followLogs();
    const { status, stdout } = await exec(command);
    return status === 0 ? stdout : undefined;
  };
  const poll = async (): Promise<PollResult<StartError | undefined>> => {
    const { status, stdout, stderr } = await exec(step.until);
    if (status === 0) return { done: true, value: undefined };
    if (labClock.nowMs() - beganMs > (step.usualMs ?? usualWaitMs)) followLogs();
    if (seen !== stdout + stderr) sinceMs = labClock.nowMs();
    seen = stdout + stderr;
    const end = await step.hopeless?.({ seen, sameForMs: labClock.nowMs() - sinceMs, ask });
    return end === undefined
      ? { done: false, state: seen }
      : { done: true, value: new StartError(end.reason, seen, end.resource) };
  };
  const failure = await waitFor(awaited, poll, { timeoutMs: step.timeoutMs, everyMs: 300, signal }).catch(
    (error: unknown) => {
      if (!(error instanceof TimeoutError)) throw error;
      return new StartError(`waited ${step.timeoutMs / 1000} s for ${awaited}`, seen);
    },
  );
  if (failure !== undefined) throw failure;
}

/** Returns a command that installs the missing packages. If none is missing, it downloads nothing. */
function installCommand(packages: readonly string[]): string {
  const words = packages.map(shellQuote).join(' ');
  return [
    'set -e',
    'missing=',
    `for p in ${words}; do dpkg-query -W -f='\${db:Status-Abbrev}' "$p" 2>/dev/null | grep -q '^ii' || missing="$missing $p"; done`,
    'if [ -n "$missing" ]; then export DEBIAN_FRONTEND=noninteractive; apt-get update -q -o Acquire::Retries=5 && apt-get install -q -y -o Acquire::Retries=5 -o DPkg::Lock::Timeout=300 --no-install-recommends $missing; fi',
  ].join('\n');
}
