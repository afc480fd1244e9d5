// A command's time with a Vagrant project: one snapshot, from which every run starts, and with which it ends.
import { dirname } from 'node:path';
import type { Target } from '../../real-cluster/kinds/target.ts';
import type { MeasureRequest } from '../../real-cluster/request.ts';
import { problemsOf } from '../../results/cluster/health.ts';
import type { ProjectSpec } from '../../run/cluster/spec.ts';
import type { FinishedRun } from '../../run/record/save-record.ts';
import type { RunOptions } from '../../run/run-once.ts';
import type { Scenario } from '../../scenario.ts';
import type { Health } from '../../stack.ts';
import { numberSetting } from '../../stack/settings.ts';
import type { VagrantProject } from '../../stack/vagrant-project.ts';
import { awaitAll } from '../../util/concurrent.ts';
import { HostError } from '../../util/errors.ts';
import type { Progress } from '../../util/progress.ts';
import { keepLagsOverReboots, stopTimeServices } from '../machines/clocks.ts';
import { sshConfigOf, type KnownMachines } from '../machines/known-machines.ts';
import { startMachines, takeProject, type ProjectCommand } from '../machines/life-cycle.ts';
import { openProjectLab, untilAllAnswer, type ProjectLab } from '../machines/project-lab.ts';
import { putBack, restoreMachines, snapshotName } from '../machines/snapshots.ts';
import { closeWayOut, ensureWayOutCloses } from '../machines/way-out.ts';
import { untilHealthy } from '../targets/healthy.ts';
import { checkedTarget } from '../targets/inside-project.ts';
import { ensureMachinesExist, serversOf, targetsOf } from '../targets/roles.ts';
import { openVisits, type RestoredProject } from './cast.ts';
import { runOnProject } from './project-site.ts';
import { commonHypervisor } from '../machines/vagrant.ts';
import { drillOf, onEachVictim } from './drill.ts';

export interface ProjectSession {
  readonly known: KnownMachines;
  readonly wereRunning: boolean;
  readonly targets: readonly Target[];
  /** The results of the command `healthy` at the start. */
  readonly health: Health;
  /** Shows that every target works. @throws HostError */
  tryTargets(spec: ProjectSpec, command: ProjectCommand): Promise<void>;
  /** Runs a scenario on one server, or on each in turn. */
  run(spec: ProjectSpec, scenario: Scenario, options: RunOptions): Promise<FinishedRun[]>;
  /** Puts the machines back as they were. */
  close(progress: Progress): Promise<void>;
}

/** On machines that were running already, a target that has not worked by then is refused. */
const firstTryMs = 30_000;
/** The clients are on this host, so one that is silent for this long is lost. */
const offlineSeconds = 120;

/**
 * Starts the machines if they are not running, and checks what lab.yaml says about them.
 * @param onStarted is called as soon as there are machines that `lab ssh` could reach
 * @throws UsageError if lab cannot break this project; HostError if it does not come up
 */
export async function openSession(
  spec: ProjectSpec,
  command: ProjectCommand & { onStarted: () => Promise<void> },
): Promise<ProjectSession> {
  const { project } = spec.stack;
  await using opening = new AsyncDisposableStack();
  opening.use(await takeProject(project, 'running scenarios', command));
  const provider = commonHypervisor([spec.provider.name], project);
  const { known, wereRunning } = await startMachines(project, provider, command);
  await command.onStarted();
  ensureMachinesExist(project, known.machines);
  const waitMs = 1000 * numberSetting(spec.settings, 'wait.seconds');
  const { targets, health } = await checkProject(project, known, waitMs, command);
  const held = opening.move();
  /** Set as soon as the snapshot may exist. */
  let snapshotted: ProjectLab | undefined;

  /** Calls `work` with the machines as the snapshot has them. The first call takes it. */
  async function fromSnapshot<T>(
    { settings, stack, maxStallSeconds = stack.maxStallSeconds }: ProjectSpec,
    { progress, signal }: Pick<ProjectCommand, 'progress' | 'signal'>,
    work: (restored: RestoredProject) => Promise<T>,
  ): Promise<T> {
    await using lab = openProjectLab(project, known);
    const isFirst = snapshotted === undefined;
    if (isFirst)
      await progress.step('take a snapshot of all machines', async () => {
        const stopped = await stopTimeServices(lab, signal);
        if (stopped !== undefined) command.warn(stopped);
        snapshotted = lab;
        await lab.snapshot(snapshotName, progress, signal);
      });
    else await progress.step('restore the snapshot', () => restoreMachines(lab));
    await untilAllAnswer(lab, signal);
    await closeWayOut(lab, project, known.machines, signal);
    await keepLagsOverReboots(lab, signal);
    // The pause may have upset the cluster.
    await ensureHealthy(project, lab, waitMs, { progress, signal });
    const request = measureRequestOf(project, known, targets, { settings, maxStallSeconds });
    return await work({
      project,
      known,
      lab,
      request,
      worksWithinMs: isFirst && wereRunning ? firstTryMs : waitMs,
    });
  }

  return {
    known,
    wereRunning,
    targets,
    health,
    tryTargets: (asked, options) =>
      fromSnapshot(asked, options, async ({ request, worksWithinMs }) => {
        await using visits = openVisits(request, options.progress, options.signal);
        await options.progress.step('try the targets', () =>
          awaitAll(targets.map((target) => visits.prepare(target, worksWithinMs))),
        );
      }),
    run: async (asked, scenario, options) => {
      const drill = drillOf(known, asked, scenario);
      return await onEachVictim(drill, serversOf(project, known.machines), (each) =>
        fromSnapshot(asked, options, (restored) => runOnProject(restored, each, options)),
      );
    },
    close: async (closing) => {
      await using _held = held;
      const machines = snapshotted;
      if (machines === undefined) return;
      const notice = await closing.step('put the machines back as they were', () =>
        putBack(project, machines),
      );
      if (notice !== undefined) command.warn(notice);
    },
  };
}

/** Refuses what lab must not break. It changes nothing in the machines. */
async function checkProject(
  project: VagrantProject,
  known: KnownMachines,
  waitMs: number,
  { progress, signal }: ProjectCommand,
): Promise<{ targets: Target[]; health: Health }> {
  ensureWayOutCloses(project, known.machines);
  await using lab = openProjectLab(project, known);
  const targets = await awaitAll(
    targetsOf(project).map((each) => checkedTarget(each, lab, known.machines, signal)),
  );
  return { targets, health: await ensureHealthy(project, lab, waitMs, { progress, signal }) };
}

/** @throws HostError if the command `healthy` does not succeed in time */
async function ensureHealthy(
  project: VagrantProject,
  lab: ProjectLab,
  waitMs: number,
  { progress, signal }: Pick<ProjectCommand, 'progress' | 'signal'>,
): Promise<Health> {
  if (project.healthy === undefined) return [];
  const health = await progress.step('wait until the command healthy succeeds', () =>
    untilHealthy(project, lab, { timeoutMs: waitMs, signal }),
  );
  const problems = problemsOf(health);
  if (problems.length === 0) return health;
  throw new HostError(
    `the cluster was not healthy within ${waitMs / 1000} s: ${problems.join('; ')}`,
    "look at it with 'lab ssh <machine>', or correct healthy in lab.yaml",
  );
}

function measureRequestOf(
  project: VagrantProject,
  { machines, accelerator }: KnownMachines,
  targets: readonly Target[],
  { settings: asked, maxStallSeconds }: Pick<ProjectSpec, 'settings' | 'maxStallSeconds'>,
): MeasureRequest {
  const intervalMs = numberSetting(asked, 'probe.intervalMs') || (accelerator === 'tcg' ? 250 : 100);
  const settings = { ...asked, 'probe.intervalMs': intervalMs };
  const names = serversOf(project, machines);
  const followed = machines.filter(
    ({ name, programs }) => names.includes(name) && programs.includes('journalctl'),
  );
  const access = { cwd: dirname(project.file), env: process.env, sshConfig: sshConfigOf(project) };
  return {
    targets,
    servers: followed.map(({ name }) => ({ name, destination: name })),
    access: { ...access, sudo: true, becomesUser: true },
    settings,
    shownSettings: settings,
    maxStallSeconds,
    offlineSeconds,
    command: [],
    forMs: undefined,
    rpoSeconds: undefined,
    name: undefined,
    note: undefined,
  };
}
