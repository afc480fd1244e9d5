import { resolve } from 'node:path';
import type { RunRecord } from '../../results/record.ts';
import { isOfProject } from '../../run/cluster/spec.ts';
import { cameUp } from '../../run/record/came-up.ts';
import { stopAtEditsFirst } from '../../run/cluster/hand-edits/guard.ts';
import { down } from '../../run/cluster/life-cycle.ts';
import { whyUnsupported } from '../../stack/provider-support.ts';
import { HostError, UsageError } from '../../util/errors.ts';
import { runRepeats, repeatTasks, type RepeatTask } from '../../campaigns/repeats.ts';
import type { CliContext, GlobalOptions } from '../program.ts';
import {
  failedStartState,
  hasRunningMachines,
  keptClusterHelp,
  isWorthKeeping,
} from '../labs/kept-cluster.ts';
import { isRunning, prepareHost } from '../labs/ready-host.ts';
import { printNote } from '../output.ts';
import type { Batch } from '../results/failed-runs.ts';
import { reportRun, reportEachServer } from '../results/print-run.ts';
import type { DrawnProgress } from '../terminal/progress.ts';
import { jobsOf, withRunner } from '../workers/runner.ts';
import { progressOfRuns } from '../workers/view.ts';

type BatchOptions = GlobalOptions & {
  out: string;
  keep: boolean;
  keepFailed?: true;
  pcap?: true;
  jobs?: number;
  /** True if the command runs one scenario once. */
  isSingleRun: boolean;
};

/**
 * Runs scenarios on one cluster, and stops the cluster afterwards if it was not running before.
 * @param records output list; the finished runs are appended in the requested order, even if this function
 *   throws
 * @returns true if --keep-failed kept the cluster of a run that did not pass; the caller must then start no
 *   more runs
 */
export async function runBatch(
  context: CliContext,
  options: BatchOptions,
  { spec, provider, runs }: Batch,
  records: RunRecord[],
  progress: DrawnProgress,
): Promise<boolean> {
  const outDirectory = resolve(context.cwd, options.out);
  const note = printNote.bind(undefined, context);
  const built = isOfProject(spec) ? undefined : spec;
  let stopsAfterwards = false;
  const tasks = repeatTasks(spec.name, runs);
  const finished = new Map<RepeatTask, RunRecord[]>();
  const failed: RunRecord[] = [];
  try {
    if (options.quiet !== true) note(`provider: ${spec.provider.name} (${provider.why})`);
    const whyNoCapture = options.pcap && whyUnsupported(spec.provider, ['fabric']);
    if (whyNoCapture)
      throw new HostError(
        whyNoCapture,
        built === undefined ? 'omit --pcap' : 'omit --pcap, or use --provider qemu',
      );
    if (built === undefined && options.keepFailed === true)
      throw new UsageError(
        '--keep-failed does not apply to a Vagrant project, whose machines lab always puts back',
        "to look at a broken cluster, use 'lab inject'",
      );
    if (built !== undefined) {
      await stopAtEditsFirst(built, context.signal);
      await prepareHost(context, built, progress);
      stopsAfterwards = !options.keep && !(await isRunning(built));
    }
    const isTemporary = stopsAfterwards && options.keepFailed !== true;
    const jobs = await jobsOf(context, options, spec, tasks.length);
    const view = progressOfRuns(context, options, { runs: tasks.length, jobs }, progress);
    await withRunner(context, { home: spec.home, inWorkers: jobs > 1, keepsClusters: true, view }, (runner) =>
      runRepeats(tasks, { jobs, signal: context.signal }, async (task) => {
        const { scenario, repeat, title } = task;
        const { record, directory, each } = await view.step(`scenario ${title}`, (inner) =>
          runner.run({ ...spec, isTemporary }, scenario, {
            outDirectory,
            capture: options.pcap === true,
            keepsFailedStart: options.keep || options.keepFailed === true,
            ...(repeat && { repeat }),
            progress: inner,
            signal: context.signal,
          }),
        );
        finished.set(task, each?.map((run) => run.record) ?? [record]);
        await view.aside(() => reportRun(context, options, record, directory, built?.stack.scripts?.()));
        if (each !== undefined) await view.aside(() => reportEachServer(context, options, each));
        context.signal.throwIfAborted();
        if (options.keepFailed !== true) return 'continue';
        const isLeftFromStart = !cameUp(record) && (await hasRunningMachines(spec));
        if (isWorthKeeping(record) || isLeftFromStart) failed.push(record);
        return failed.length > 0 ? 'stop' : 'continue';
      }),
    );
    return failed.length > 0;
  } finally {
    records.push(...tasks.flatMap((task) => finished.get(task) ?? []));
    if (options.keep || failed.length > 0) {
      const state = records.every(cameUp) ? undefined : failedStartState;
      if (options.quiet !== true && (await hasRunningMachines(spec))) note(keptClusterHelp(spec, state));
    } else if (built && stopsAfterwards)
      await progress.step('stop the cluster', () => down(built, { purge: false }));
  }
}
