import { join } from 'node:path';
import { emptyRecord } from '../../run/record/identity.ts';
import { drawFaultDelay } from '../../run/stage/fault-delay.ts';
import type { FinishedRun } from '../../run/record/save-record.ts';
import type { runOnce, RunOptions } from '../../run/run-once.ts';
import { frozenSettingsOf } from '../../run/cluster/live-settings.ts';
import { down } from '../../run/cluster/life-cycle.ts';
import { saveRecord } from '../../run/record/save-record.ts';
import type { LabSpec } from '../../run/cluster/spec.ts';
import { scenarioFiles } from '../../scenario.ts';
import { HostError } from '../../util/errors.ts';
import { openPoolFolder, removeHome } from './copies.ts';
import type { Job } from './job.ts';
import { runInWorker, type WorkerOptions } from './start-worker.ts';
import { rehearsedPlans } from '../../rehearsed-plan.ts';

/** Runs scenarios side by side. The caller decides how many at a time. */
export interface Pool {
  /**
   * Runs a scenario in a worker process, on its own copy of the cluster. If the worker dies, the verdict is
   * `unknown`.
   */
  run: typeof runOnce;
  /** Deletes the shared copy of a cluster that no remaining run needs. */
  forget: (spec: LabSpec) => Promise<void>;
  close: () => Promise<void>;
}

export interface PoolOptions extends Pick<WorkerOptions, 'program'> {
  home: string;
  /**
   * If true, the first run on a cluster uses the cluster's usual folder, so that its snapshot remains for
   * later commands.
   */
  keepsClusters: boolean;
}

interface PooledCluster {
  /**
   * The folder for the snapshot from which workers make their copies. `isShared` is true once the snapshot is
   * there.
   */
  shared: string;
  isShared: boolean;
  /**
   * Resolves when the first run has copied the cluster to the folder `shared`, or has ended without doing so.
   */
  building?: Promise<void> | undefined;
  /** Resolves when the run that uses the cluster's usual folder has ended. */
  inUsualFolder?: Promise<unknown> | undefined;
}

export async function openPool({ home, program, keepsClusters }: PoolOptions): Promise<Pool> {
  const { folder, close } = await openPoolFolder(home);
  const clusters = new Map<string, PooledCluster>();
  const running = new Set<Promise<unknown>>();
  let homeCount = 0;
  const newHome = (): string => join(folder, String(++homeCount));
  const keyOf = (spec: LabSpec): string => JSON.stringify([spec.name, frozenSettingsOf(spec)]);

  const isFirstRun = ({ isShared }: PooledCluster, { snapshot }: LabSpec): boolean =>
    !isShared && snapshot === undefined;
  const usesUsualFolder = (
    cluster: PooledCluster,
    spec: LabSpec,
    { freezeAs }: Pick<RunOptions, 'freezeAs'>,
  ): boolean => freezeAs !== undefined || (keepsClusters && isFirstRun(cluster, spec));

  const attempt = async (
    cluster: PooledCluster,
    ...[spec, scenario, runOptions]: Parameters<typeof runOnce>
  ): Promise<FinishedRun> => {
    const { progress, signal, ...options } = runOptions;
    const { stack, provider, ...rest } = spec;
    const isFirst = isFirstRun(cluster, spec);
    const isInPlace = usesUsualFolder(cluster, spec, options);
    const ownFolder = isInPlace ? {} : { home: newHome(), isTemporary: true };
    // A snapshot that a run has made is in the usual folder.
    const source = spec.snapshot === undefined ? cluster.shared : spec.home;
    const job: Job = {
      spec: { ...rest, ...ownFolder, stack: stack.name },
      twin: stack.twin?.(spec.settings),
      provider: provider.copyOptions ?? {},
      scenario: {
        name: scenario.name,
        file: scenarioFiles.get(scenario),
        plan: rehearsedPlans.get(scenario),
      },
      options,
      pool: folder,
      shared: cluster.shared,
      source: isFirst || isInPlace ? undefined : source,
      isFirst,
    };
    let wakeWaitingRuns = (): void => undefined;
    if (isFirst) cluster.building = new Promise((resolve) => (wakeWaitingRuns = resolve));
    const onShared = (): void => {
      Object.assign(cluster, { isShared: true, building: undefined });
      wakeWaitingRuns();
    };
    try {
      const end = await runInWorker(job, { program, progress, signal, onShared });
      if (!('died' in end)) return end;
      const broken = `the worker of this run ${end.died}`;
      progress.note(broken);
      const { repeat } = options;
      const faultDelay =
        repeat === undefined
          ? null
          : drawFaultDelay(spec.stack.manager(spec.settings).heartbeatIntervalMs, scenario.name, repeat);
      const record = emptyRecord(spec, scenario, broken);
      return await saveRecord({ ...record, blow: faultDelay, workerDied: true }, runOptions);
    } finally {
      // Clean up here instead of in the worker, which may have been killed.
      const cleaning =
        ownFolder.home === undefined
          ? spec.isTemporary === true && down(spec, { purge: false })
          : removeHome(ownFolder.home);
      await Promise.allSettled([cleaning]);
      // If the first run failed to share its snapshot, let the next run try. Use a new folder, in case of a
      // partial copy.
      if (isFirst && !cluster.isShared) Object.assign(cluster, { shared: newHome(), building: undefined });
      wakeWaitingRuns();
    }
  };

  return {
    run: async (spec, scenario, options) => {
      const cluster = clusters.getOrInsertComputed(keyOf(spec), () => ({
        shared: newHome(),
        isShared: false,
      }));
      for (;;) {
        const obstacle = (): Promise<unknown> | undefined =>
          cluster.building ?? (usesUsualFolder(cluster, spec, options) ? cluster.inUsualFolder : undefined);
        const title = 'wait for another worker to prepare the cluster';
        while (obstacle() !== undefined)
          await options.progress.step(title, async () => await obstacle(), 'wait-for-lab');
        const isInPlace = usesUsualFolder(cluster, spec, options);
        const work = attempt(cluster, spec, scenario, options);
        if (isInPlace)
          cluster.inUsualFolder = Promise.allSettled([work]).then(() => (cluster.inUsualFolder = undefined));
        running.add(work);
        try {
          return await work.finally(() => running.delete(work));
        } catch (error) {
          // A HostError may mean too little memory or disk space, so retry after another run has ended.
          if (!(error instanceof HostError) || running.size === 0) throw error;
          options.progress.note(`${error.message}; trying again after another run`);
          await Promise.race(running).catch(() => undefined);
        }
      }
    },
    forget: async (spec) => {
      const cluster = clusters.get(keyOf(spec));
      clusters.delete(keyOf(spec));
      if (cluster !== undefined) await removeHome(cluster.shared);
    },
    close,
  };
}
