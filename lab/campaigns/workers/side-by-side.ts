export interface Schedule<Task> {
  jobs: number;
  /** Returns a key that identifies the cluster of a task. Tasks with the same key share a cluster. */
  clusterOf: (task: Task) => unknown;
  /** False if the task is no longer needed when its turn comes. */
  isWanted: (task: Task) => boolean;
}

/**
 * Runs tasks in order, several at a time. After a task fails, no new task starts. The error is thrown once
 * the running tasks have finished, so that their results are kept.
 */
export async function runInParallel<Task>(
  tasks: readonly Task[],
  { jobs, clusterOf, isWanted }: Schedule<Task>,
  run: (task: Task) => Promise<void>,
): Promise<void> {
  const pending = [...tasks];
  /** For each cluster: false while its first task is building it, true once a task has finished on it. */
  const isBuilt = new Map<unknown, boolean>();
  const failures: unknown[] = [];
  const work = async (): Promise<void> => {
    while (failures.length === 0) {
      // Prefer a task whose cluster is not being built right now, because it can start without waiting.
      const at = pending.findIndex((each) => isBuilt.get(clusterOf(each)) !== false);
      const [task] = pending.splice(Math.max(0, at), 1);
      if (task === undefined) return;
      if (!isWanted(task)) continue;
      if (!isBuilt.has(clusterOf(task))) isBuilt.set(clusterOf(task), false);
      await run(task).catch((error: unknown) => failures.push(error));
      isBuilt.set(clusterOf(task), true);
    }
  };
  await Promise.all(Array.from({ length: jobs }, work));
  if (failures.length > 0) throw failures[0];
}
