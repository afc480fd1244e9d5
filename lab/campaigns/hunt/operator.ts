// What an operator who knows the cluster does during and after the steps of a scenario in YAML.
import type { Fault } from '../../fault.ts';
import { powerOff } from '../../faults/power-off.ts';
import type { OwnStep as Step } from '../../results/hunts/hunt-steps.ts';
import { lacksDisk, runningServers } from '../../results/state/cluster-state.ts';
import type { BasicStage, Roles, Stage } from '../../scenario.ts';
import { rethrowAsClusterFailure, runWithRetries } from '../../stack/repair-commands.ts';
import { NotRecoveredError, ignoring } from '../../util/errors.ts';
import { targetsOf } from './step-faults.ts';

export interface KnowingOperator {
  moveAway(node: string): Promise<void>;
  /** A move replaces the earlier ones. Otherwise a move back would leave both servers banned. */
  removeOlderBans(step: Step, nodes: readonly string[]): Promise<void>;
  /** Powers on those of the nodes that have halted themselves, or that were fenced and left off. */
  switchOn(nodes: readonly string[]): Promise<void>;
  /** Gives the clients their time after the last step. They may stay blocked. */
  awaitClients(): Promise<void>;
  /** After all faults are healed: does what else the cluster needs, and waits until it is as before. */
  completeRepair(): Promise<void>;
}

export async function restart(stage: BasicStage, fault: Fault, node: string): Promise<void> {
  await stage.inject(fault, node);
  await stage.heal(fault, node);
}

export function knowingOperator(stage: Stage, steps: readonly Step[], roles: Roles): KnowingOperator {
  const targets = stage.faultTargets();
  const { active, standby } = roles;
  const moved = new Set<string>();
  /** The servers that the newest `move` step has moved the service away from. */
  let lastMoved: readonly string[] = [];

  /**
   * Removes the ban that a `move` step left on a server, unless that server has a fault.
   * @param kept servers whose ban stays
   * @returns true if any was removed
   */
  const removeBans = async (kept: readonly string[] = []): Promise<boolean> => {
    const { forget: removeBan } = targets.moves;
    const nodes = runningServers(stage.state(), ({ faults }) => faults.length === 0).filter(
      (node) => moved.has(node) && !kept.includes(node),
    );
    if (removeBan === undefined) return false;
    for (const node of nodes) {
      await stage.until({ what: `${node} to join`, state: (state) => state.servers[node]?.joining === null });
      await runWithRetries(stage, removeBan(node)).catch(rethrowAsClusterFailure);
      moved.delete(node);
    }
    return nodes.length > 0;
  };

  return {
    moveAway: async (node) => {
      moved.add(node);
      await stage.runCommand(targets.moves.standby(node));
    },

    removeOlderBans: async (step, nodes) => {
      if (step.do === 'move') lastMoved = nodes;
      if (step.do === 'move' || step.do === 'heal') await removeBans(lastMoved);
    },

    switchOn: async (nodes) => {
      const states = stage.state().servers;
      for (const node of nodes.filter((each) => states[each]?.power === 'down'))
        await restart(stage, powerOff(), node);
      if (nodes.some((each) => states[each]?.power === 'booting'))
        await stage.until({
          what: 'the servers to run',
          state: (state) => nodes.every((each) => state.servers[each]?.power === 'up'),
        });
    },

    awaitClients: async () => {
      await stage
        .clientsWrite()
        .catch(async (error: unknown) => {
          if (!(error instanceof NotRecoveredError)) throw error;
          // The clients may be blocked only because a `move` step banned the service from the healthy server.
          // Lift the ban and wait again.
          if (await removeBans()) await stage.clientsWrite();
        })
        .catch(ignoring(NotRecoveredError));
    },

    completeRepair: async () => {
      for (const node of runningServers(stage.state(), lacksDisk))
        await stage.runCommand(targets.replication.reattach(node)).catch(rethrowAsClusterFailure);
      // After repairing or freeing a disk, an operator would also clear that server's failures in the cluster
      // manager. Failures on other servers are not cleared, and become a finding.
      const repaired = steps.flatMap((step) => (/disk|^busy-/.test(step.do) ? targetsOf(step, roles) : []));
      for (const node of runningServers(stage.state(), ({ failed }) => failed))
        if (targets.clearFailures !== undefined && repaired.includes(node))
          await runWithRetries(stage, targets.clearFailures(node)).catch(rethrowAsClusterFailure);
      await removeBans();
      await stage.clientsWrite({ timeoutMs: stage.timeouts.takeoverMs + targets.bootAlone.waitMs });
      await stage.redundant();
      // heartbeat has no ban that could be removed, and does not fail back after an operator's move. So move
      // the service back explicitly.
      const wasMoved =
        moved.has(active) || steps.some(({ command = '' }) => /hb_(?:standby|takeover)/.test(command));
      if ((await stage.settled()) !== active && wasMoved && stage.failsBack) {
        await stage.runCommand(targets.moves.takeover(active, standby)).catch(rethrowAsClusterFailure);
        await stage.serviceOn(active);
        await stage.clientsWrite();
      }
      await stage.caughtUp();
    },
  };
}
