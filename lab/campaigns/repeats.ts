import type { Repeat } from '../run/stage/fault-delay.ts';
import type { Scenario } from '../scenario.ts';
import { atMost } from './scheduler/next-step.ts';
import { openScheduler } from './scheduler/scheduler.ts';

/** One run of `lab scenario`. */
export interface RepeatTask {
  lab: string;
  scenario: Scenario;
  repeat: Repeat | undefined;
  title: string;
}

/** Returns a task for each repeat of each scenario, all on one lab. */
export function repeatTasks(
  lab: string,
  runs: readonly { scenario: Scenario; repeats: readonly (Repeat | undefined)[] }[],
): RepeatTask[] {
  return runs.flatMap(({ scenario, repeats }) =>
    repeats.map((repeat, i) => ({
      lab,
      scenario,
      repeat,
      title: repeats.length === 1 ? scenario.name : `${scenario.name}, run ${i + 1} of ${repeats.length}`,
    })),
  );
}

/** @param run resolves with `stop` if the tasks that have not started are no longer wanted */
export async function runRepeats(
  tasks: readonly RepeatTask[],
  { jobs, signal }: { jobs: number; signal: AbortSignal },
  run: (task: RepeatTask) => Promise<'continue' | 'stop'>,
): Promise<void> {
  const scheduler = openScheduler({
    run: async (task: RepeatTask): Promise<void> => {
      if ((await run(task)) === 'stop') scheduler.skip(() => true, 'a cluster is kept');
    },
    fits: atMost(jobs),
    signal,
  });
  for (const task of tasks) void scheduler.add(task);
  await scheduler.untilDone();
}
