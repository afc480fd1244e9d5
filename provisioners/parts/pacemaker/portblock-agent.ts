import type { PlanStep } from '../../../lab/stack/plans/plan.ts';
import { clients, first } from '../cluster/machines.ts';
import { run, wait } from '../guest/steps.ts';
import {
  type PortblockLayout,
  portblockAgent,
  portblockCopyCommands,
  portblockEdit,
  portblockParams,
  whyPortblockCopy,
} from '../../../lab/software/pacemaker/portblock.ts';

// package.json exports this file, and stacks of users may import these names from it.
export { portblockAgent, portblockCopyCommands, portblockEdit, portblockParams, whyPortblockCopy };

export function portblockStep(servers: readonly string[]): PlanStep {
  const command = portblockCopyCommands.join('\n');
  return run(servers, 'Install a corrected copy of the agent portblock', [command], {
    why: whyPortblockCopy,
  });
}

/**
 * Waits until portblock's monitor action has saved the clients' connections. An earlier failover could not
 * reset them.
 */
export function connectionsListedStep({ service, connectionsDirectory }: PortblockLayout): PlanStep {
  const list = `${connectionsDirectory}/${service}`;
  return wait(
    [first],
    'portblock to list the connections of the clients',
    `cat ${list} && [ "$(wc -l < ${list})" -ge ${clients.length} ]`,
    { forMeasuring: true },
  );
}
