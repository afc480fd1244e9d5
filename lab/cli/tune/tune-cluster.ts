import { rm } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import type { ProofStep } from '../../campaigns/tune/proof.ts';
import { openRuns } from '../../campaigns/tune/runs.ts';
import { estimateTimeLeft } from '../../campaigns/tune/time-left.ts';
import { tune, type TuningRequest, candidateOf } from '../../campaigns/tune/tune.ts';
import { openTuningFolder, type TuningFolder } from '../../campaigns/tune/tuning-folder.ts';
import type { Goal, Tuning } from '../../results/tuning.ts';
import type { LabSpec } from '../../run/cluster/spec.ts';
import type { Scenario } from '../../scenario.ts';
import { whyUnsupported } from '../../stack/provider-support.ts';
import { HostError, UsageError, exitCode, inQuotes } from '../../util/errors.ts';
import { holdLock } from '../../util/files/file-lock.ts';
import { makeFolder } from '../../util/files/make-folder.ts';
import { durationSeconds, campaignLimits } from '../../util/time/duration.ts';
import { prepareHost } from '../labs/ready-host.ts';
import { labRequest } from '../labs/request.ts';
import { ensureSuited, scenarioFrom } from '../load/own-scenario.ts';
import { oneStack } from '../options.ts';
import { printNote } from '../output.ts';
import type { CliContext, GlobalOptions } from '../program.ts';
import { scenarioNamed } from '../registry/scenarios.ts';
import { styleOf, withProgress } from '../terminal/progress.ts';
import { filesSubject } from './files-subject.ts';
import { stackSubject } from './stack-subject.ts';
import { usualLabOf } from './usual-lab.ts';
import { jobsOf, withRunner } from '../workers/runner.ts';
import { workersView } from '../workers/view.ts';
import { printCandidate, reportTuning, saveTuning } from './results.ts';
import { updateHomePage } from '../results/home-page.ts';

type TuneOptions = GlobalOptions & {
  out: string;
  stack?: string;
  set?: string[];
  maxStall?: string;
  rideOut?: string;
  scenarios?: string;
  for?: string;
  jobs?: number;
  dryRun?: true;
};

export async function tuneCluster(
  context: CliContext,
  options: TuneOptions,
  stackArg?: string,
): Promise<void> {
  const rideOutSeconds =
    options.rideOut === undefined
      ? null
      : durationSeconds(options.rideOut, '--ride-out', { least: 0.5, most: 290 });
  const limitSeconds =
    options.for === undefined ? undefined : durationSeconds(options.for, '--for', campaignLimits);
  const stack = oneStack(stackArg, options.stack) ?? context.env['LAB_STACK'];
  const maxStallPercent = percentOf(options.maxStall);
  const maxStall = maxStallPercent === undefined ? options.maxStall : undefined;
  // With a name of its own, the request takes no settings from a lab that is running.
  const request = await labRequest(
    context,
    { ...options, maxStall, name: 'tune' },
    { stack, set: options.set },
  );
  // The goal is judged for the whole tuning. Each run keeps the limit that follows from its settings.
  const { maxStallSeconds = request.spec.stack.maxStallSeconds ?? null, ...spec } = request.spec;
  const goal: Goal = { maxStallSeconds, rideOutSeconds };
  const steps = await proofSteps(spec, options.scenarios, context.cwd);

  await makeFolder(spec.home, { mode: 0o700 });
  const copies = join(spec.home, '.tune');
  await using _lock = await holdLock(`${copies}.lock`, 'tuning a cluster', { what: spec.home });
  const path = spec.stack.twin?.(spec.settings).path;
  const removeCopies = (): Promise<void> => rm(copies, { recursive: true, force: true });
  await removeCopies();
  await using cleanup = new AsyncDisposableStack();
  cleanup.defer(removeCopies);
  const subject =
    path === undefined
      ? stackSubject(spec, context)
      : await filesSubject({ spec, path, givenSettings: request.givenSettings, copies }, context);
  if (options.dryRun === true) {
    printCandidate(context, options, await candidateOf(subject, goal));
    return;
  }
  const folder = await openTuningFolder(resolve(context.cwd, options.out), spec.stack.name);
  let saved: Tuning | undefined;
  const save = async (tuning: Tuning): Promise<void> => {
    await saveTuning(tuning, folder.path);
    saved = tuning;
  };
  try {
    const place = { spec, folder, limitSeconds, save };
    const tuning = await runTuning(context, options, place, { subject, goal, maxStallPercent, steps });
    await save(tuning);
    context.exitWith(exitCode[tuning.verdict]);
  } finally {
    // What is proven is shown even if a later run was interrupted.
    if (saved !== undefined) {
      await reportTuning(context, options, saved, folder.path);
      await updateHomePage(context, options.out);
    }
  }
}

/** Returns undefined for a goal in seconds. */
function percentOf(maxStall = ''): number | undefined {
  if (!maxStall.endsWith('%')) return undefined;
  const percent = Number(maxStall.slice(0, -1));
  if (percent > 0 && percent <= 100) return percent;
  throw new UsageError(
    `--max-stall must be more than 0% and at most 100%, not ${inQuotes(maxStall)}`,
    'e.g. --max-stall 50%',
  );
}

/** @throws UsageError or HostError if a scenario cannot run on this cluster */
async function proofSteps(spec: LabSpec, asked = '', cwd: string): Promise<TuningRequest['steps']> {
  const suits = (scenario: Scenario): boolean => scenario.unsuited?.(spec) === undefined;
  const cut =
    ['fencing-race', 'minority-cut'].map(scenarioNamed).find(suits) ?? scenarioNamed('cluster-link-cut');
  const usual: TuningRequest['steps'] = [
    { scenario: scenarioNamed('power-cut'), role: 'crash' },
    { scenario: scenarioNamed('planned-switchover'), role: 'move' },
    { scenario: cut, role: 'cut' },
    { scenario: scenarioNamed('short-pause'), role: 'pause' },
  ];
  const names = new Set(asked.split(',').map((name) => name.trim()));
  const further: ProofStep[] = [];
  for (const name of names)
    if (name !== '' && usual.every(({ scenario }) => scenario.name !== name))
      further.push({ scenario: await scenarioFrom(name, cwd), role: 'asked' });
  for (const { scenario } of [...usual, ...further]) {
    ensureSuited(scenario, spec);
    const why = whyUnsupported(spec.provider, scenario.needs);
    if (why !== undefined)
      throw new HostError(`the proof needs ${scenario.name}, but ${why}`, 'use --provider qemu');
  }
  return [...usual, ...further];
}

interface Place {
  spec: LabSpec;
  folder: TuningFolder;
  limitSeconds: number | undefined;
  save: (tuning: Tuning) => Promise<void>;
}

/** The frozen clusters of an unfinished tuning are kept, so that it can continue without building them again. */
function runTuning(
  context: CliContext,
  options: TuneOptions,
  { spec, folder, limitSeconds, save }: Place,
  request: Pick<TuningRequest, 'subject' | 'goal' | 'maxStallPercent' | 'steps'>,
): Promise<Tuning> {
  return withProgress(context, options, async (progress) => {
    await prepareHost(context, spec, progress);
    const jobs = await jobsOf(context, options, spec, 16);
    const timeLeft = estimateTimeLeft(jobs);
    const screen = { stream: context.stderr, style: styleOf(context, options), runs: Infinity, jobs };
    const view = options.quiet === true ? progress : workersView({ ...screen, tally: timeLeft.text });
    const place = { home: spec.home, inWorkers: jobs > 1, keepsClusters: true, view };
    return await withRunner(context, place, async (runner) => {
      const { signal } = context;
      const { rideOutSeconds } = request.goal;
      const runs = openRuns({
        runner,
        folder,
        usualLab: await usualLabOf(spec),
        jobs,
        limitSeconds,
        rideOutSeconds,
        timeLeft,
        progress: view,
        signal,
      });
      const onProven = async (tuning: Tuning): Promise<void> => {
        await save(tuning);
        view.note('the result is saved; lab now tries a fence device, which Ctrl-C skips');
      };
      try {
        const tuning = await tune({ ...request, runs, timeLeft, say: view.note, onProven });
        await runs.end({ isFinished: tuning.verdict !== 'unknown' });
        return tuning;
      } catch (error) {
        await runs.end({ isFinished: false });
        if (signal.aborted) printNote(context, 'The finished runs are saved. The same command continues.');
        throw error;
      }
    });
  });
}
