export interface Schedule<Task> {
  jobs: number;
  /** Tasks with the same result share a cluster. */
  clusterOf: (task: Task) => unknown;
  /** False if the task is no longer needed when its turn comes. */
  isWanted: (task: Task) => boolean;
}

/**
 * Runs tasks in their order, several at a time. After a failure no further task begins; it is thrown once the others have ended, so
 * that their results are kept.
 */
export async function sideBySide<Task>(
  tasks: readonly Task[],
  { jobs, clusterOf, isWanted }: Schedule<Task>,
  run: (task: Task) => Promise<void>,
): Promise<void> {
  const pending = [...tasks];
  /** By cluster: whether a task has ended on it. */
  const isBuilt = new Map<unknown, boolean>();
  const failures: unknown[] = [];
  const work = async (): Promise<void> => {
    while (failures.length === 0) {
      // A task whose cluster is still being built would only wait.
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
