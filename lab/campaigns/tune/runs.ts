import { join, posix } from 'node:path';
import type { RunRecord } from '../../results/record.ts';
import { failedChecks, type Outcome } from '../../results/tuning.ts';
import { buildHash } from '../../run/cluster/description.ts';
import { labDirectory, readLabJson } from '../../run/cluster/lab-folder.ts';
import { down } from '../../run/cluster/life-cycle.ts';
import { frozenSettingsOf } from '../../run/cluster/live-settings.ts';
import type { LabSpec } from '../../run/cluster/spec.ts';
import { observerVersion } from '../../run/observe/host-facts.ts';
import { cameUp, cannotComeUp } from '../../run/record/came-up.ts';
import { scenarioFiles, type Scenario } from '../../scenario.ts';
import { shortHash } from '../../util/ids/short-hash.ts';
import type { Progress } from '../../util/progress.ts';
import { openScheduler } from '../scheduler/scheduler.ts';
import { runUnattended, type Runner } from '../workers/runner.ts';
import { outcomeOf } from './outcome.ts';
import { whyTooShort, type TimeLeft } from './time-left.ts';
import { trialsFolder, type TuningFolder } from './tuning-folder.ts';
import { shortSeconds } from '../../results/figures.ts';

export interface RunRequest {
  title: string;
  spec: LabSpec;
  scenario: Scenario;
  /** Makes the run a trial, whose fault comes after this share of the interval between two heartbeats. */
  trialAt?: number | undefined;
}

export interface Measured {
  outcome: Outcome;
  record: RunRecord;
}

/** The runs of a tuning. Each is made only once. */
export interface Runs {
  /** Resolves with undefined if there is no time left for the run. */
  measure(request: RunRequest): Promise<Measured | undefined>;
  /** Waits for the runs that are under way, and stops all machines. Unless the tuning is finished, it can continue. */
  end(how: { isFinished: boolean }): Promise<void>;
}

export interface RunsOptions {
  runner: Runner;
  folder: TuningFolder;
  jobs: number;
  limitSeconds: number | undefined;
  /** Each run gets it as `pause.seconds`, so that its page advises no shorter detection. */
  rideOutSeconds: number | null;
  timeLeft: TimeLeft;
  progress: Progress;
  signal: AbortSignal;
}

interface Task extends RunRequest {
  lab: string;
  key: string;
}

export function openRuns(options: RunsOptions): Runs {
  const { jobs, limitSeconds, timeLeft, progress, signal } = options;
  const labs = new Map<string, LabSpec>();
  const ready = new Set<string>();
  const failedStarts = new Map<string, Measured>();
  const known = new Map<string, Promise<Measured | undefined>>();

  const stopLab = async (name: string): Promise<void> => {
    const spec = labs.get(name);
    if (spec !== undefined) await down(spec, { purge: false });
  };

  const startedMs = performance.now();
  let tooShort: string | undefined;
  const warnIfTooShort = (): void => {
    if (limitSeconds === undefined || tooShort !== undefined) return;
    tooShort = whyTooShort(limitSeconds, (performance.now() - startedMs) / 1000, timeLeft.seconds());
    if (tooShort !== undefined) progress.note(tooShort);
  };

  const scheduler = openScheduler({
    run: async (task: Task): Promise<Measured> => {
      const measured = failedStarts.get(task.lab) ?? (await makeRun(task, !ready.has(task.lab), options));
      if (cannotComeUp(measured.record) && !ready.has(task.lab)) failedStarts.set(task.lab, measured);
      if (cameUp(measured.record)) ready.add(task.lab);
      progress.note(`${task.title}: ${figuresOf(measured.outcome)}`);
      warnIfTooShort();
      return measured;
    },
    // A run that would only wait for its lab to be built must not take the place of one that comes later.
    fits: (lab, running) => running.length < jobs && (ready.has(lab) || !running.includes(lab)),
    cameUp: ({ record }) => cameUp(record),
    limit:
      limitSeconds === undefined ? undefined : { seconds: limitSeconds, estimateOf: timeLeft.estimateOf },
    // Workers stop their machines themselves.
    ...(jobs === 1 && { stopLab }),
    onWaiting: (tasks) => {
      timeLeft.setWaiting(tasks, ready);
    },
    signal,
  });

  const recallOrRun = async (task: Task): Promise<Measured | undefined> => {
    labs.set(task.lab, task.spec);
    const earlier = await options.folder.recall(task.key);
    if (earlier !== undefined) {
      progress.note(`${task.title}: taken from an earlier tuning`);
      return { record: earlier.record, outcome: outcomeOf(earlier.record, earlier.run, isTrial(task)) };
    }
    if ((await readLabJson(labDirectory(task.spec.home, task.lab))) !== undefined) ready.add(task.lab);
    // Trials go first, because the search waits for them.
    return await scheduler.add(task, { isUrgent: isTrial(task) });
  };

  return {
    measure: (request) => {
      const task = taskOf(request);
      return known.getOrInsertComputed(task.key, () => recallOrRun(task));
    },
    end: async ({ isFinished }) => {
      scheduler.skip(() => true, 'the tuning has ended');
      // An error has reached the caller of `measure` already.
      await scheduler.untilDone().catch(() => undefined);
      for (const spec of labs.values()) await down(spec, { purge: isFinished });
      // In real time, the same run may end differently, so a later tuning makes its own.
      const all = await Promise.allSettled(known.values());
      const isReal = all.some(
        (each) => each.status === 'fulfilled' && each.value?.record.accelerator !== 'virtual',
      );
      if (isFinished && isReal) await options.folder.forgetRuns();
    },
  };
}

function figuresOf(outcome: Outcome): string {
  const { broken, stallSeconds, isOpen } = outcome;
  if (broken !== null) return broken;
  const stall = stallSeconds === null ? 'no stall' : `${isOpen ? 'over ' : ''}${shortSeconds(stallSeconds)}`;
  return [stall, ...failedChecks([outcome]).map(({ name }) => `fails ${name}`)].join(', ');
}

const isTrial = ({ trialAt }: RunRequest): boolean => trialAt !== undefined;

/** Names the lab after what it is built from, so that variants which differ only in timers share one. */
function taskOf(request: RunRequest): Task {
  const { spec, scenario, trialAt } = request;
  const builtFrom = JSON.stringify([buildHash(spec), spec.ownStack?.plan, frozenSettingsOf(spec)]);
  const name = `tune-${shortHash(builtFrom, 8)}`;
  const { provider, settings } = spec;
  const machines = [provider.name, provider.copyOptions, observerVersion];
  const run = [builtFrom, settings, scenario.name, scenarioFiles.get(scenario), trialAt, machines];
  return {
    ...request,
    spec: { ...spec, name, isTemporary: true },
    lab: name,
    key: shortHash(JSON.stringify(run), 32),
  };
}

async function makeRun(task: Task, builds: boolean, options: RunsOptions): Promise<Measured> {
  const { runner, folder, timeLeft, rideOutSeconds, progress, signal } = options;
  const { title, scenario, trialAt, key } = task;
  const pause = rideOutSeconds === null ? {} : { 'pause.seconds': rideOutSeconds };
  const spec = { ...task.spec, settings: { ...pause, ...task.spec.settings } };
  const subfolder = isTrial(task) ? trialsFolder : '.';
  const record = await progress.step(title, (inner) =>
    timeLeft.during(task, builds, () =>
      runUnattended(
        spec,
        scenario,
        {
          outDirectory: join(folder.path, subfolder),
          ...(trialAt !== undefined && { isTrial: true, repeat: { seed: 0, run: 1, of: 1, share: trialAt } }),
          progress: inner,
          signal,
        },
        // The command has checked the host already.
        { ...runner, ready: () => Promise.resolve() },
      ),
    ),
  );
  const run = posix.join(subfolder, record.id);
  if (record.broken === null) await folder.remember(key, run);
  return { record, outcome: outcomeOf(record, run, isTrial(task)) };
}
