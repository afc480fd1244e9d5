import type { Scenario } from '../../scenario.ts';
import { CommandError, NotRecoveredError, TimeoutError } from '../../util/errors.ts';
import type { Progress } from '../../util/progress.ts';
import type { Journal } from '../observe/journal.ts';
import { waitForClients } from './after-scenario.ts';
import type { OpenStage } from './stage.ts';

/** How a scenario ended. */
interface Ending {
  hasRecovered: boolean;
  /** The error of a command that ended the scenario early, such as a repair. */
  failedCommand?: string;
}

/**
 * Runs the scenario. If the cluster does not recover, or a command fails, heals all faults and waits once more
 * for the clients; the checks then judge the state of the cluster.
 */
export async function playScenario(
  scenario: Scenario,
  { stage, inspector, healAll, noteEndedFaults }: OpenStage,
  journal: Journal,
  progress: Progress,
): Promise<Ending> {
  const ending: Ending = { hasRecovered: false };
  try {
    await scenario.run(stage);
    await noteEndedFaults();
    return { hasRecovered: true };
  } catch (error) {
    const isFailedCommand = error instanceof CommandError || error instanceof TimeoutError;
    if (!isFailedCommand && !(error instanceof NotRecoveredError)) throw error;
    if (isFailedCommand) ending.failedCommand = error.message;
    journal.note({ source: 'lab', kind: 'not-recovered', text: error.message });
    progress.note(
      `${isFailedCommand ? 'the scenario ended early' : 'the cluster did not recover'}: ${error.message}`,
    );
  }
  await inspector.beforeRepair();
  await healAll({ waitUntilHealed: true });
  await waitForClients(stage, progress);
  return ending;
}
