import { mkdir, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { stepInWords, type Step } from '../../results/hunts/hunt-steps.ts';
import { tryName, type Hunt, type Outcome, type Violation } from '../../results/hunts/hunt.ts';
import type { LabSpec } from '../../run/cluster/spec.ts';
import { cannotComeUp } from '../../run/record/came-up.ts';
import type { Scenario } from '../../scenario.ts';
import { InfrastructureError } from '../../util/errors.ts';
import { shortHash } from '../../util/ids/short-hash.ts';
import type { Progress } from '../../util/progress.ts';
import { atMost } from '../scheduler/next-step.ts';
import { openScheduler } from '../scheduler/scheduler.ts';
import type { Runner } from '../workers/runner.ts';
import { saveHunt } from './hunt-folder.ts';
import { outcomeOf } from './outcome.ts';
import { stepsFileText } from './steps-file.ts';

export interface HuntedCluster {
  spec: LabSpec;
  runner: Pick<Runner, 'run' | 'writePage'>;
}

export interface StepsContext {
  folder: string;
  jobs: number;
  cluster: HuntedCluster;
  /** Loads a file of steps as a scenario, in the same way as a worker will. */
  loadScenario: (file: string) => Promise<Scenario>;
  /** Describes a violation in one line. */
  headlineOf: (violation: Violation) => string;
  progress: Progress;
  signal: AbortSignal;
}

export interface StepsRunner {
  /**
   * Runs a sequence of steps, or returns the stored outcome if the sequence has run before. `variant` tells
   * runs of the same steps apart, e.g. `finding-1` for the replay of a finding. It is '' for an ordinary try.
   */
  run: (title: string, steps: Step[], variant?: string, on?: HuntedCluster) => Promise<Outcome>;
  /** Waits until another try could start at once. */
  untilFree: () => Promise<void>;
}

interface StepsTask {
  lab: string;
  title: string;
  steps: Step[];
  variant: string;
  on: HuntedCluster;
}

/** Returns the key under which a hunt stores the outcome of a run. */
export function keyOf(variant: string, steps: readonly Step[]): string {
  const fields = steps.map((step) => [step.after, step.wait, step.do, step.on, step.with]);
  return shortHash(JSON.stringify([variant, fields]), 12);
}

/** Each outcome is stored in `hunt`, which is then saved. */
export function stepsRunner(hunt: Hunt, context: StepsContext): StepsRunner {
  const { folder, jobs, cluster, signal } = context;
  const started = new Map<string, Promise<Outcome | undefined>>();
  let saving = Promise.resolve();
  const scheduler = openScheduler({
    run: async (task: StepsTask) => {
      const outcome = await runSteps(task, context);
      hunt.runs[keyOf(task.variant, task.steps)] = outcome;
      await (saving = saving.then(() => saveHunt(folder, hunt)));
      return outcome;
    },
    fits: atMost(jobs),
    signal,
  });
  return {
    run: async (title, steps, variant = '', on = cluster) => {
      const key = keyOf(variant, steps);
      const stored = hunt.runs[key];
      // An inconclusive run is repeated, because its cause, such as a full disk, may be gone when the hunt
      // resumes.
      if (stored !== undefined && stored.doubt === undefined) return stored;
      const running = started.getOrInsertComputed(key, () =>
        scheduler.add({ lab: on.spec.name, title, steps, variant, on }),
      );
      const outcome = await running;
      if (outcome === undefined) throw new TypeError(`${title} was skipped, although a hunt skips nothing`);
      return outcome;
    },
    untilFree: () => scheduler.untilFree(cluster.spec.name),
  };
}

async function runSteps(
  { title, steps, variant, on: { spec, runner } }: StepsTask,
  { folder, cluster, loadScenario, headlineOf, progress, signal }: StepsContext,
): Promise<Outcome> {
  const runFolder = join(folder, 'runs', keyOf(variant, steps));
  // The run of a finding is stored in the results folder, where `lab replay` and `lab explain` look for it.
  const isFinding = variant.startsWith('finding');
  const file = isFinding ? join(folder, `${variant}.yaml`) : join(runFolder, `${tryName}.yaml`);
  if (!isFinding) {
    await mkdir(runFolder, { recursive: true });
    await writeFile(file, stepsFileText(steps));
  }
  return await progress.step(`${title}: ${steps.map(stepInWords).join('; ')}`, async (inner) => {
    const options = { outDirectory: isFinding ? dirname(folder) : runFolder, progress: inner, signal };
    const { record, directory } = await runner.run(spec, await loadScenario(file), options);
    if (cannotComeUp(record) && spec === cluster.spec)
      throw new InfrastructureError(record.broken ?? '', `its logs are in ${directory}`);
    const found = outcomeOf(record, steps);
    // Keep a try's files only if it broke something (`harm`), was inconclusive (`doubt`) or had unavoidable
    // harm (`excused`).
    if (isFinding || (found.harm ?? found.doubt ?? found.excused) !== undefined)
      await runner.writePage(record, directory);
    else await rm(runFolder, { recursive: true });
    if (found.harm !== undefined) inner.note(headlineOf(found.harm));
    return found;
  });
}
