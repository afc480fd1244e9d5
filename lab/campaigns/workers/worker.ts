import { once } from 'node:events';
import { dirname } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { qemuProvider } from '../../providers/qemu.ts';
import { runOnce } from '../../run/run-once.ts';
import type { Scenario } from '../../scenario.ts';
import type { Stack } from '../../stack.ts';
import { InterruptedError, exitCode, firstError, messageOf } from '../../util/errors.ts';
import { asLabError } from '../../util/files/file-errors.ts';
import type { Progress } from '../../util/progress.ts';
import { copyFrozen, removeOrphans } from './copies.ts';
import { stopLimitMs, type Job, type Report } from './job.ts';

type Load = (job: Job, signal: AbortSignal) => Promise<{ stack: Stack; scenario: Scenario }>;

/**
 * Main function of a worker process: receives one job from the parent `lab` command and runs it. Stops if the
 * parent exits.
 */
export async function work(load: Load): Promise<void> {
  const stop = new AbortController();
  for (const event of ['disconnect', 'SIGTERM', 'SIGINT', 'SIGHUP'])
    process.on(event, () => {
      stop.abort(new InterruptedError());
    });
  const { signal } = stop;
  const [job] = (await once(process, 'message', { signal }).catch(() => [])) as [Job?];
  if (job === undefined) return;
  const stopTimedOut = once(signal, 'abort').then(() => pause(stopLimitMs / 2, undefined, { ref: false }));
  const provider = qemuProvider({ ...job.provider, home: job.spec.home });
  /**
   * Above 0, this worker may destroy the cluster, because `runOnce` takes the cluster's lock before its first
   * progress step.
   */
  let stepsStarted = 0;
  const run = async (): Promise<void> => {
    const { home, name, snapshot } = job.spec;
    const { stack, scenario } = await load(job, signal);
    // The first job for a cluster builds it, and shares its snapshot. Later jobs copy that.
    if (job.source !== undefined) await copyFrozen(name, job.source, home, snapshot?.name);
    const share = async (): Promise<void> => {
      await copyFrozen(name, home, job.shared);
      await send({ kind: 'shared' });
    };
    const options = {
      ...job.options,
      progress: progressSentToParent(() => ++stepsStarted),
      signal,
      ...(job.isFirst && { onRestored: share }),
    };
    await send({ kind: 'finished', run: await runOnce({ ...job.spec, stack, provider }, scenario, options) });
  };
  const { isTemporary = false } = job.spec;
  // If the parent exits, give up a temporary cluster at once: nobody waits for the result, and the next
  // command may need the cluster.
  const abandoned = new Promise((resolve) => isTemporary && process.on('disconnect', resolve));
  await Promise.race([run().catch(sendFailure), stopTimedOut, abandoned]);
  // Normally the parent cleans up. If it has exited, the worker has to.
  if (!process.connected) {
    if (isTemporary && stepsStarted > 0) await provider.destroy(job.spec.name, { purge: false });
    await removeOrphans(dirname(job.pool));
  }
}

/** Sends a report to the parent. Resolves even if the parent has exited. */
function send(report: Report): Promise<unknown> {
  return new Promise((resolve) => process.send?.(report, resolve));
}

function sendFailure(thrown: unknown): Promise<unknown> {
  const error = firstError(thrown);
  const labError = asLabError(error);
  const isInterrupted = error instanceof Error && error.name === 'AbortError';
  return send({
    kind: 'failed',
    error: {
      message: messageOf(error),
      hint: labError?.hint,
      exitCode: labError?.exitCode ?? (isInterrupted ? exitCode.interrupted : exitCode.bug),
      stack: error instanceof Error ? error.stack : undefined,
    },
  });
}

function progressSentToParent(nextId: () => number, parentId = 0): Progress {
  return {
    note: (text) => void send({ kind: 'note', parentId, text }),
    step: async (title, body, stepId) => {
      const id = nextId(); // Numbers this step, whereas the optional `stepId` names its kind.
      let failed = true;
      void send({ kind: 'step', id, parentId, title, stepId });
      try {
        const value = await body(progressSentToParent(nextId, id));
        failed = false;
        return value;
      } finally {
        void send({ kind: 'step-ended', id, failed });
      }
    },
  };
}
