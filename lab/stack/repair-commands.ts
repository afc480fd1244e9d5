import type { OperatorCommand } from './fault-targets.ts';
import { CommandError, NotRecoveredError, TimeoutError } from '../util/errors.ts';

interface Runner {
  runCommand: (command: OperatorCommand) => Promise<void>;
  observe: (ms: number) => Promise<void>;
}

/**
 * Runs a command with retries, because a cluster manager that has just started, or is busy, may refuse it.
 */
export async function runWithRetries(stage: Runner, command: OperatorCommand, triesLeft = 10): Promise<void> {
  await stage.runCommand(command).catch(async (error: unknown) => {
    if (!(error instanceof CommandError) || triesLeft === 1) throw error;
    await stage.observe(5000);
    await runWithRetries(stage, command, triesLeft - 1);
  });
}

/** Rethrows a timeout or failure of a repair command as a failure of the cluster, not of the test setup. */
export function rethrowAsClusterFailure(error: unknown): never {
  throw error instanceof TimeoutError || error instanceof CommandError
    ? new NotRecoveredError(error.message)
    : error;
}
