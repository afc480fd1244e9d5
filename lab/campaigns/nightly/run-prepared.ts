import { join } from 'node:path';
import type { Rules } from '../../results/nights/judgement.ts';
import type { Night } from '../../results/nights/night.ts';
import { saveNight } from '../../store/night-files.ts';
import { openStore } from '../../store/open-store.ts';
import { holdLock } from '../../util/files/file-lock.ts';
import type { Progress, StepId } from '../../util/progress.ts';
import { extraRunsNeeded } from './regressions/judge-night.ts';
import { gatherNight } from './regressions/gather-night.ts';
import { readSources } from './regressions/read-nights.ts';
import { runNight, type AttemptResult, type NightListener, type NightWork } from './engine.ts';
import { labNameOf, labPrefix } from './lab-name.ts';
import { durationsOf, type NightHost } from './plan-night.ts';
import type { Task } from './order.ts';
import { withFreeId, type PreparedNight } from './prepare-night.ts';
import { makeFolder } from '../../util/files/make-folder.ts';
import { hostClock } from '../../util/time/lab-clock.ts';
import { hostClassOf } from '../../results/host-class.ts';
import { worstOf, type RunRecord } from '../../results/record.ts';
import { windowsOfAllServices } from '../../results/clients/service-windows.ts';
import { cameUp, cannotComeUp } from '../../run/record/came-up.ts';
import { runUnattended, type Runner } from '../workers/runner.ts';
import { down } from '../../run/cluster/life-cycle.ts';
import type { AnySpec } from '../../run/cluster/spec.ts';
import type { Stack } from '../../stack.ts';
import type { Durations } from '../../util/time/step-durations.ts';
import { messageOf } from '../../util/errors.ts';
import { durationKeys } from './estimate.ts';
import type { PlannedCell } from './matrix.ts';
import { outcomeOf } from './outcome.ts';

export interface NightDisplay extends NightListener {
  /** Receives the steps and notes of an attempt. */
  progressOf(task: Task): Progress;
  note: (text: string) => void;
  end(): void;
}

interface NightRun {
  resumed: boolean;
  rules: Rules;
  budgetSeconds: number | undefined;
  signal: AbortSignal;
  /** Called when the id of the night is final. */
  display: (night: Night) => NightDisplay;
}

/**
 * Runs a prepared night on the labs of this host and saves its results.
 * @throws InterruptedError when the signal fires (the night can be resumed); HostError if another process is
 *   already running a night
 */
export async function runPrepared(host: NightHost, prepared: PreparedNight, run: NightRun): Promise<Night> {
  await makeFolder(host.home, { mode: 0o700 });
  // Two nights in one working folder would use the same labs.
  await using _lock = await holdLock(join(host.home, 'nightly.lock'), 'running a night');
  await openStore(host.out).makeReady();
  const night = run.resumed ? prepared.night : await withFreeId(host.out, prepared.night);
  const inWorkers = prepared.plan.slots > 1 && prepared.provider.copyOptions !== undefined;
  return await host.withRunner(inWorkers, (runner) => runWith(runner, host, { ...prepared, night }, run));
}

async function runWith(
  runner: Runner,
  host: NightHost,
  { night, plan, provider }: PreparedNight,
  { rules, budgetSeconds, signal, display: displayOf }: NightRun,
): Promise<Night> {
  const { home, out } = host;
  const display = displayOf(night);
  const durations = durationsOf(host);
  const work: NightWork = {
    tasks: plan.tasks,
    fits: plan.fits,
    budgetSeconds,
    watch: display,
    runOne: async (task, _attempt, runSignal) => {
      const { cell, lab: name } = task;
      const planned = plan.planned.get(cell.key);
      if (planned === undefined) throw new TypeError(`${cell.key} is not planned`);
      const { stack, scenario, settings } = planned;
      const ownStack = host.ownStacks?.get(stack.name);
      // The provider of a night will do for both kinds of stack.
      const spec = {
        home,
        name,
        stack,
        ...(ownStack && { ownStack }),
        settings,
        provider,
        maxStallSeconds: night.maxStallSeconds,
        isTemporary: true,
      } as AnySpec;
      const record = await timed(durations, planned, display.progressOf(task), async (progress) => {
        const repeat = { seed: night.seed, run: task.repeat, of: Math.max(task.repeat, cell.repeats) };
        const options = { outDirectory: out, night: night.id, repeat, progress, signal: runSignal };
        return await runUnattended(spec, scenario, options, runner);
      });
      return resultOf(record);
    },
    // The snapshot is kept, so that the next night does not have to provision the lab again.
    stopLab: (name) =>
      down({ provider, home, name }, { purge: false }).catch((error: unknown) => {
        display.note(`note: cluster ${name} could not be stopped: ${messageOf(error)}`);
      }),
    save: (each) => saveNight(out, each),
    confirm: (each) => confirmingTasks(out, each, rules),
  };
  try {
    // Stop the labs that a killed night left running. They would take CPU time from the measurements.
    for (const { description: lab, state } of await host.listLabs())
      if (state === 'running' && lab.provider === provider.name && lab.name.startsWith(labPrefix))
        await work.stopLab(lab.name);
    return await runNight(night, work, signal);
  } catch (error) {
    display.end();
    host.note(`${night.id} is unfinished; continue it with 'lab nightly --resume'`);
    throw error;
  } finally {
    display.end();
    durations.save();
  }
}

/** Returns additional repeats of cells whose result is not yet certain. */
async function confirmingTasks(out: string, night: Night, rules: Rules): Promise<Task[]> {
  const { sources } = await readSources(openStore(out));
  const wanted = extraRunsNeeded({ ...gatherNight(night.id, sources, rules), rules });
  return wanted.flatMap(({ cell: key, repeats }) => {
    const cell = night.cells.find((each) => each.key === key);
    if (cell === undefined) return [];
    const startedRepeats = night.attempts.flatMap((attempt) => (attempt.cell === key ? attempt.repeat : []));
    const last = Math.max(cell.repeats, ...startedRepeats);
    return Array.from({ length: repeats }, (_, i) => ({ cell, repeat: last + 1 + i, lab: labNameOf(cell) }));
  });
}

/** Runs an attempt, and remembers how long it took for the estimates of later nights. */
async function timed(
  durations: Durations,
  { stack, scenario }: PlannedCell,
  progress: Progress,
  attempt: (progress: Progress) => Promise<RunRecord>,
): Promise<RunRecord> {
  const steps: (StepId | undefined)[] = [];
  let startedMs = hostClock.nowMs();
  const noteStep = (id: StepId | undefined): void => {
    // Restart the timer after a wait for another worker's cluster, because that wait is not part of this
    // attempt.
    if (steps.at(-1) === 'wait-for-lab') startedMs = hostClock.nowMs();
    steps.push(id);
  };
  const record = await attempt(withStepListener(progress, noteStep));
  const tookMs = hostClock.nowMs() - startedMs;
  if (cameUp(record) && record.accelerator !== 'virtual')
    rememberTimes(durations, stack, steps, tookMs - record.durationMs);
  else if (record.broken === null)
    rememberTimes(durations, stack, steps, tookMs, durationKeys.virtualRun(stack.name, scenario.name));
  return record;
}

function withStepListener(progress: Progress, onStep: (id: StepId | undefined) => void): Progress {
  return {
    note: progress.note.bind(progress),
    step: (title, work, id) => {
      onStep(id);
      return progress.step(title, (inner) => work(withStepListener(inner, onStep)), id);
    },
  };
}

/**
 * Remembers how long an attempt took in addition to the run itself: restoring the lab, or provisioning it
 * first.
 * @param overheadKey the key under which the time is stored if the attempt did not provision the lab
 */
export function rememberTimes(
  durations: Durations,
  stack: Pick<Stack, 'name'>,
  steps: readonly (StepId | undefined)[],
  overheadMs: number,
  overheadKey = durationKeys.around(stack.name),
): void {
  const hasProvisioned = steps.includes('provision');
  const ms = hasProvisioned ? overheadMs - (durations.expectedMs(overheadKey) ?? 0) : overheadMs;
  durations.remember(hasProvisioned ? durationKeys.provision(stack.name) : overheadKey, Math.max(0, ms));
}

export function resultOf(record: RunRecord): AttemptResult {
  const failed = record.checks.filter(({ verdict }) => verdict !== 'pass');
  const outcome = outcomeOf({ ...record, failed });
  const reasons = failed.filter(({ verdict }) => verdict === record.verdict);
  const decidingCheck =
    outcome === 'infrastructure'
      ? failed.find(({ name }) => name === 'measurement-sound')
      : (reasons.find(({ name }) => name === 'no-acknowledged-write-lost') ?? reasons[0]);
  return {
    run: record.id,
    outcome,
    verdict: record.verdict,
    stallSeconds: worstOf(windowsOfAllServices(record))?.stallSeconds ?? record.stallSeconds,
    hostClass: cameUp(record) ? hostClassOf(record) : null,
    isLabBroken: cannotComeUp(record),
    why: record.broken?.split('\n')[0] ?? decidingCheck?.message ?? null,
  };
}
