import { cacheFolder } from '../../machines/host/folders.ts';
import { isOfProject, type AnySpec } from '../../run/cluster/spec.ts';
import type { Pool, PoolOptions } from '../../campaigns/workers/pool.ts';
import { freeOnHost, jobsThatFit, reducedJobs, type Jobs } from '../../campaigns/workers/room.ts';
import type { CliContext } from '../program.ts';
import { printNote } from '../output.ts';
import { runOnce } from '../../run/run-once.ts';
import type { Runner } from '../../campaigns/workers/runner.ts';
import { down } from '../../run/cluster/life-cycle.ts';
import { prepareHost } from '../labs/ready-host.ts';
import { writePage } from '../results/print-run.ts';
import type { DrawnProgress } from '../terminal/progress.ts';
import type { ProjectRunner } from '../labs/project.ts';
import { silent } from '../../util/progress.ts';

interface RunnerOptions extends Pick<PoolOptions, 'home' | 'keepsClusters'> {
  /** Gives each run a process and a copy of the cluster, so that runs can execute in parallel. */
  inWorkers: boolean;
  /** The progress display of the runs. `withRunner` ends it. */
  view?: DrawnProgress;
}

/**
 * Calls `work` with a runner. Afterwards, even after an error, the machines and files of the workers are
 * removed, and the machines of a user's Vagrant project are put back as they were.
 */
export async function withRunner<T>(
  context: CliContext,
  { inWorkers, view, ...poolOptions }: RunnerOptions,
  work: (runner: Runner) => Promise<T>,
): Promise<T> {
  let pool: Pool | undefined;
  let projects: Promise<ProjectRunner> | undefined;
  try {
    if (inWorkers) {
      const { openPool } = await import('../../campaigns/workers/pool.ts');
      pool = await openPool({ ...poolOptions, program: new URL('main.ts', import.meta.url) });
    }
    return await work({
      ready: async (spec, progress) => {
        // Vagrant itself says what a user's project lacks.
        if (!isOfProject(spec)) await prepareHost(context, spec, progress);
      },
      run: async (spec, scenario, options) => {
        if (isOfProject(spec)) {
          projects ??= import('../labs/project.ts').then(({ projectRunner }) => projectRunner(context));
          return await (await projects).run(spec, scenario, options);
        }
        // The runs of one command may have different settings, and so different findings.
        await spec.stack.audit?.(spec.settings);
        return await (pool?.run ?? runOnce)(spec, scenario, options);
      },
      writePage,
      remove: async (spec, progress) => {
        // A project's machines are the user's.
        if (isOfProject(spec)) return;
        await (pool?.forget(spec) ?? progress.step('remove the cluster', () => down(spec, { purge: true })));
      },
    });
  } finally {
    await using cleanup = new AsyncDisposableStack();
    cleanup.defer(() => pool?.close());
    cleanup.defer(() => view?.end());
    await (await projects)?.close(view ?? silent);
  }
}

interface JobOptions {
  jobs?: number | undefined;
  keep?: boolean | undefined;
  keepFailed?: boolean | undefined;
}

/** Returns the number of parallel runs. Prints a note if that is fewer than the user asked for. */
export async function jobsOf(
  context: CliContext,
  asked: JobOptions,
  spec: AnySpec,
  runs: number,
): Promise<number> {
  if (runs === 1 || asked.jobs === 1) return 1;
  const jobs = asked.jobs && Math.min(asked.jobs, runs);
  const { count, note } = await possibleJobs(context, { ...asked, jobs }, spec);
  if (note !== undefined) printNote(context, note);
  return Math.min(count, runs);
}

async function possibleJobs(
  context: CliContext,
  { jobs, keep, keepFailed }: JobOptions,
  spec: AnySpec,
): Promise<Jobs> {
  if (keep === true || keepFailed === true)
    return reducedJobs(jobs ?? 1, 1, `--keep${keep === true ? '' : '-failed'} needs all runs on one cluster`);
  if (isOfProject(spec) || spec.provider.copyOptions === undefined)
    return reducedJobs(jobs ?? 1, 1, `provider ${spec.provider.name} cannot copy a cluster`);
  const { home: labsFolder, name, provider, stack, settings } = spec;
  const topology = stack.topology(settings);
  const { expectedAccelerator } = await import('../../providers/qemu/choose-accelerator.ts');
  const providerOptions = { ...provider.copyOptions, home: labsFolder };
  const accelerator = await expectedAccelerator(providerOptions, { name, topology });
  const freeResources = await freeOnHost({ cache: cacheFolder(context.env), labs: labsFolder }, accelerator);
  return jobsThatFit(jobs, freeResources, [topology]);
}
