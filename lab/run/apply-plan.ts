import { createHash, randomBytes } from 'node:crypto';
import { hasVirtualTime } from '../util/lab-clock.ts';
import type { Machine } from '../machines/machine.ts';
import type { Plan, PlanStep } from '../plans/plan.ts';
import type { Progress } from '../util/progress.ts';
import type { Lab } from '../provider.ts';
import { shellQuote } from '../util/shell-quote.ts';
import type { Secrets } from '../stack.ts';
import { together } from '../util/concurrent.ts';
import { waitFor } from '../util/wait.ts';

const secretBytes = 16;

/**
 * Returns a value in hexadecimal digits for each of a stack's secrets. In virtual time it follows from the name alone, because a cluster that
 * is built twice has to come out the same.
 */
export function secretsOf(names: readonly string[]): Secrets {
  return Object.fromEntries(
    names.map((name) => [name, hasVirtualTime() ? fixedSecret(name) : randomSecret()]),
  );
}

function fixedSecret(name: string): string {
  return createHash('sha256')
    .update(name)
    .digest('hex')
    .slice(0, 2 * secretBytes);
}

function randomSecret(): string {
  return randomBytes(secretBytes).toString('hex');
}

/**
 * Does what the plan says, step after step; a step runs on its nodes at once, and where it fails on one it ends on all.
 * @throws CommandError or TimeoutError of the first step that failed, as a part of the progress step that names it
 */
export async function applyPlan(
  lab: Lab,
  plan: Plan,
  progress: Progress,
  signal: AbortSignal,
): Promise<void> {
  for (const section of plan.sections)
    await progress.step(section.title, async (inner) => {
      for (const step of section.steps)
        await inner.step(`${step.title} (${step.nodes.join(', ')})`, async () => {
          await together(
            step.nodes.map((node) => (inner) => applyStep(lab.machine(node), step, inner)),
            signal,
          );
        });
    });
}

async function applyStep(machine: Machine, step: PlanStep, signal: AbortSignal): Promise<void> {
  switch (step.kind) {
    case 'packages':
      await machine.exec('sh -s', { input: installCommand(step.packages), timeoutMs: 600_000, signal });
      return;
    case 'file':
      await machine.upload(step.path, step.content, step.mode);
      return;
    case 'run':
      await machine.exec('sh -e -s', {
        input: `${step.commands.join('\n')}\n`,
        timeoutMs: step.timeoutMs,
        signal,
      });
      return;
    case 'wait':
      await waitFor(
        `${step.awaited} on ${machine.name}`,
        async () => {
          const look = await machine.exec('sh -s', {
            input: step.until,
            allowFailure: true,
            timeoutMs: 30_000,
            signal,
          });
          return look.status === 0
            ? { done: true, value: true }
            : { done: false, state: (look.stdout + look.stderr).trim() };
        },
        { timeoutMs: step.timeoutMs, everyMs: 300, signal },
      );
  }
}

/** Installs what is missing; on an image that holds all of it, nothing is fetched. */
function installCommand(packages: readonly string[]): string {
  const words = packages.map(shellQuote).join(' ');
  return [
    'set -e',
    'missing=',
    `for p in ${words}; do dpkg-query -W -f='\${db:Status-Abbrev}' "$p" 2>/dev/null | grep -q '^ii' || missing="$missing $p"; done`,
    'if [ -n "$missing" ]; then export DEBIAN_FRONTEND=noninteractive; apt-get update -q -o Acquire::Retries=5 && apt-get install -q -y -o Acquire::Retries=5 -o DPkg::Lock::Timeout=300 --no-install-recommends $missing; fi',
  ].join('\n');
}
