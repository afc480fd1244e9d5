import { serversOf } from '../../machines/topology.ts';
import type { RunRecord } from '../../results/record.ts';
import { cameUp } from '../../run/record/came-up.ts';
import type { AnySpec } from '../../run/cluster/spec.ts';
import { columns } from '../help.ts';
import { isRunning } from './known-labs.ts';

/** True if --keep-failed applies: the run did not pass, and there is a cluster to look at. */
export function isWorthKeeping(record: Pick<RunRecord, 'verdict' | 'broken' | 'accelerator'>): boolean {
  return record.verdict !== 'pass' && cameUp(record);
}

export const failedStartState = 'did not start, and its machines are still running';

/** Returns true if machines of the lab are running. Unlike a finished lab, it need not have a lab.json. */
export function hasRunningMachines({ home, name, provider }: AnySpec): Promise<boolean> {
  return isRunning(home, { name, provider: provider.name }).catch(() => false);
}

/**
 * Returns instructions for inspecting and deleting a cluster that was left running.
 * @param brokenNodes nodes that may not respond, and so are not suggested for `lab ssh`
 */
export function keptClusterHelp(
  { name, stack }: Pick<AnySpec, 'name' | 'stack'>,
  state = 'is still running, as the last run left it',
  brokenNodes: readonly string[] = [],
): string {
  const server = serversOf(stack.topology()).find(({ name: node }) => !brokenNodes.includes(node));
  return `cluster ${name} ${state}:\n${columns([
    [`lab ssh ${server?.name ?? '<node>'} --name ${name}`, 'open a shell on a server'],
    [`lab logs --name ${name}`, 'show consoles and log files'],
    [`lab down ${name} --purge`, 'delete the cluster'],
  ])}`;
}
