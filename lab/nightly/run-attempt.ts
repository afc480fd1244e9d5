import { hostClock } from '../util/lab-clock.ts';
import type { Provider } from '../provider.ts';
import { hostClassOf } from '../results/host-class.ts';
import type { Night } from '../results/night.ts';
import { worstOf, type RunRecord } from '../results/record.ts';
import { cameUp, cannotComeUp, runUnattended } from '../run/run-once.ts';
import { down } from '../run/run.ts';
import type { LabSpec } from '../run/spec.ts';
import type { Stack } from '../stack.ts';
import { earlierRuns } from '../store/earlier-runs.ts';
import type { Durations } from '../util/durations.ts';
import { messageOf } from '../util/errors.ts';
import type { Progress, StepId } from '../util/progress.ts';
import type { AttemptResult, NightWork } from './engine.ts';
import { durationKeys } from './estimate.ts';
import type { PlannedCell } from './matrix.ts';
import type { NightHost } from './night-host.ts';
import type { Task } from './order.ts';
import { outcomeOf } from './outcome.ts';

interface AttemptRunner {
  host: NightHost;
  night: Pick<Night, 'id' | 'seed' | 'maxStallSeconds'>;
  provider: Provider;
  /** By the key of the cell. */
  planned: ReadonlyMap<string, PlannedCell>;
  durations: Durations;
  progressOf(task: Task): Progress;
}

/** Runs attempts on real labs for the engine of a night. */
export function attemptRunner(runner: AttemptRunner): Pick<NightWork, 'runOne' | 'endLab'> {
  const { host, night, provider, planned, durations } = runner;
  const { home, out, note } = host;
  return {
    runOne: async (task, _attempt, signal) => {
      const { cell, repeat } = task;
      const plan = planned.get(cell.key);
      if (plan === undefined) throw new TypeError(`${cell.key} is not planned`);
      const { stack, scenario, settings } = plan;
      const ownStack = host.ownStacks?.get(stack.name);
      const spec: LabSpec = {
        home,
        name: task.lab,
        stack,
        ...(ownStack === undefined ? {} : { ownStack }),
        edition: cell.edition,
        settings,
        provider,
        maxStallSeconds: night.maxStallSeconds,
        isTemporary: true,
      };
      const steps: (StepId | undefined)[] = [];
      let startedMs = hostClock.nowMs();
      const noteStep = (id: StepId | undefined): void => {
        if (steps.at(-1) === 'wait-for-lab') startedMs = hostClock.nowMs();
        steps.push(id);
      };
      const record = await runUnattended(
        spec,
        scenario,
        {
          outDirectory: out,
          night: night.id,
          // Read again each time: the records of all cells together would take too much memory.
          earlier: await earlierRuns(out, stack.name, scenario.name, note),
          repeat: { seed: night.seed, run: repeat, of: Math.max(repeat, cell.repeats) },
          progress: listening(runner.progressOf(task), noteStep),
          signal,
        },
        host,
      );
      const tookMs = hostClock.nowMs() - startedMs;
      if (cameUp(record) && record.accelerator !== 'virtual')
        rememberTimes(durations, stack, steps, tookMs - record.durationMs);
      else if (record.broken === null)
        rememberTimes(durations, stack, steps, tookMs, durationKeys.virtualRun(stack.name, scenario.name));
      return resultOf(record);
    },
    endLab: async (name) => {
      try {
        // The frozen state stays, so that the next night does not provision the lab again.
        await down({ provider, home, name }, { purge: false });
      } catch (error) {
        note(`note: lab ${name} could not be stopped: ${messageOf(error)}`);
      }
    },
  };
}

/** Also reports the id of each step that begins. */
function listening(progress: Progress, begins: (id: StepId | undefined) => void): Progress {
  return {
    note: (text) => {
      progress.note(text);
    },
    step: (title, work, id) => {
      begins(id);
      return progress.step(title, (inner) => work(listening(inner, begins)), id);
    },
  };
}

/**
 * Remembers how long an attempt took in addition to the run itself: restoring the lab, or provisioning it first.
 * @param steps ids of its steps
 * @param around what it took if nothing was provisioned is remembered under this key
 */
export function rememberTimes(
  durations: Durations,
  stack: Pick<Stack, 'name'>,
  steps: readonly (StepId | undefined)[],
  besideMs: number,
  around = durationKeys.around(stack.name),
): void {
  if (!steps.includes('provision')) durations.remember(around, Math.max(0, besideMs));
  else
    durations.remember(
      durationKeys.provision(stack.name),
      Math.max(0, besideMs - (durations.expectedMs(around) ?? 0)),
    );
}

/** What the engine needs to know of a record. */
export function resultOf(record: RunRecord): AttemptResult {
  const failed = record.checks.filter(({ verdict }) => verdict !== 'pass');
  const outcome = outcomeOf({ ...record, failed });
  const reasons = failed.filter(({ verdict }) => verdict === record.verdict);
  const deciding =
    outcome === 'infrastructure'
      ? failed.find(({ name }) => name === 'measurement-sound')
      : (reasons.find(({ name }) => name === 'no-acknowledged-write-lost') ?? reasons[0]);
  return {
    run: record.id,
    outcome,
    verdict: record.verdict,
    stallSeconds: worstOf(record.windows)?.stallSeconds ?? record.stallSeconds,
    hostClass: cameUp(record) ? hostClassOf(record) : null,
    labUp: cameUp(record),
    isLabBroken: cannotComeUp(record),
    why: record.broken?.split('\n')[0] ?? deciding?.message ?? null,
  };
}
