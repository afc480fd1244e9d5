import { existsSync } from 'node:fs';
import { join, posix } from 'node:path';
import type { RunRecord } from '../../results/record.ts';
import { failedChecks, type Outcome } from '../../results/tuning.ts';
import { buildHash } from '../../run/cluster/description.ts';
import { labDirectory, readLabJson } from '../../run/cluster/lab-folder.ts';
import { down } from '../../run/cluster/life-cycle.ts';
import { frozenSettingsOf } from '../../run/cluster/live-settings.ts';
import type { LabSpec } from '../../run/cluster/spec.ts';
import { removeLaterSnapshots } from '../../run/cluster/up.ts';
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
import { rehearsedPlans } from '../../rehearsed-plan.ts';
import type { Route, Variant } from './subject.ts';
import type { Settings } from '../../stack.ts';

export interface RunRequest {
  title: string;
  spec: LabSpec;
  scenario: Scenario;
  /** Makes the run a trial, whose fault comes after this share of the interval between two heartbeats. */
  trialAt?: number | undefined;
  /**
   * Starts the run from the twin that a change plan has changed, and which then has these settings.
   */
  after?: { route: Route; settings: Settings } | undefined;
  /** True for the run that makes such a twin. */
  freezes?: boolean;
}

export function applyRequest({ spec, apply }: Route): RunRequest {
  return { title: 'rehearse the plan', spec, scenario: apply, freezes: true };
}

/** Returns where the runs of a variant start. */
export function startOf({ spec, route }: Variant): Pick<RunRequest, 'spec' | 'after'> {
  return { spec, after: route?.isWhole === true ? { route, settings: spec.settings } : undefined };
}

export function hasFrozen({ record }: Measured): boolean {
  return record.broken === null && record.events.every(({ kind }) => kind !== 'not-recovered');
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
  /** A lab that other commands use too. The runs on its cluster take place there, and it outlives the tuning. */
  usualLab: LabSpec | undefined;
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
  const { usualLab, jobs, limitSeconds, timeLeft, progress, signal } = options;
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

  /** @param origin the run from whose snapshot this one starts */
  const recallOrRun = async (task: Task, origin?: Task): Promise<Measured | undefined> => {
    labs.set(task.lab, task.spec);
    const earlier = await options.folder.recall(task.key);
    if (earlier !== undefined) {
      progress.note(`${task.title}: taken from an earlier tuning`);
      return { record: earlier.record, outcome: outcomeOf(earlier.record, earlier.run, isTrial(task)) };
    }
    if ((await readLabJson(labDirectory(task.spec.home, task.lab))) !== undefined) ready.add(task.lab);
    // An earlier tuning may have left that run, but not its snapshot.
    if (origin !== undefined && !hasSnapshot(origin))
      await known.getOrInsertComputed(`${origin.key} again`, () => scheduler.add(origin, { isUrgent: true }));
    if (origin !== undefined && !hasSnapshot(origin)) return undefined;
    // These go first, because the search waits for them.
    return await scheduler.add(task, { isUrgent: isTrial(task) || task.freezes === true });
  };
  const once = (task: Task, origin?: Task): Promise<Measured | undefined> =>
    known.getOrInsertComputed(task.key, () => recallOrRun(task, origin));

  return {
    measure: async (request) => {
      const task = taskOf(request, usualLab);
      if (request.after === undefined) return await once(task);
      const origin = taskOf(applyRequest(request.after.route), usualLab);
      const applied = await once(origin);
      if (applied === undefined) return undefined;
      // There is no running cluster to change, but the patched files may give one.
      if (!applied.outcome.cameUp) return await once(task);
      if (!hasFrozen(applied)) return notReached(applied, request);
      return await once(taskAfter(origin, task, request.after.settings), origin);
    },
    end: async ({ isFinished }) => {
      scheduler.skip(() => true, 'the tuning has ended');
      // An error has reached the caller of `measure` already.
      await scheduler.untilDone().catch(() => undefined);
      for (const spec of labs.values()) {
        await down(spec, { purge: isFinished && spec.name !== usualLab?.name });
        if (isFinished) await removeLaterSnapshots(labDirectory(spec.home, spec.name));
      }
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

function builtFromOf(spec: LabSpec): string {
  return JSON.stringify([buildHash(spec), spec.ownStack?.plan, frozenSettingsOf(spec)]);
}

/** Names the lab after what it is built from, so that variants which differ only in timers share one. */
function taskOf(request: RunRequest, usualLab: LabSpec | undefined): Task {
  const { spec, scenario, trialAt } = request;
  const builtFrom = builtFromOf(spec);
  const isUsual = usualLab !== undefined && builtFromOf(usualLab) === builtFrom;
  const name = isUsual ? usualLab.name : `tune-${shortHash(builtFrom, 8)}`;
  const { provider, settings } = spec;
  const machines = [provider.name, provider.copyOptions, observerVersion];
  const run = [
    builtFrom,
    settings,
    scenario.name,
    scenarioFiles.get(scenario) ?? rehearsedPlans.get(scenario),
    trialAt,
    machines,
  ];
  return {
    ...request,
    spec: { ...spec, name, isTemporary: true },
    lab: name,
    key: shortHash(JSON.stringify(run), 32),
  };
}

/** Stands for a run that could not start, because the plan that leads to its cluster has not ended. */
function notReached({ record, outcome }: Measured, request: RunRequest): Measured {
  const ofPlan = outcome.checks.find(({ name }) => name === 'plan-works');
  const broken = outcome.broken ?? `its plan has failed: ${ofPlan?.message ?? ''}`;
  const nothing = {
    verdict: 'unknown' as const,
    checks: [],
    stallSeconds: null,
    phases: [],
    hasLockTest: false,
  };
  return {
    record,
    outcome: { ...outcome, ...nothing, scenario: request.scenario.name, isTrial: isTrial(request), broken },
  };
}

const snapshotOf = ({ key }: Task): string => `changed-${key.slice(0, 8)}`;

function hasSnapshot(task: Task): boolean {
  return existsSync(join(labDirectory(task.spec.home, task.lab), 'snapshots', snapshotOf(task)));
}

/** Returns the task that starts from the snapshot of an earlier one, in the lab of that one. */
function taskAfter(origin: Task, task: Task, settings: Settings): Task {
  const spec = { ...task.spec, name: origin.lab, snapshot: { name: snapshotOf(origin), settings } };
  return { ...task, spec, lab: origin.lab, key: shortHash(origin.key + task.key, 32) };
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
          ...(task.freezes === true && { freezeAs: snapshotOf(task) }),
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
