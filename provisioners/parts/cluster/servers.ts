import { messageOf } from '../../../lab/util/errors.ts';
import type { Machine } from '../../../lab/machines/machine.ts';
import { serversOf } from '../../../lab/machines/topology.ts';
import type { Topology } from '../../../lab/machines/topology.ts';
import { describeDrbd, drbdProblems, parseProcDrbd } from './drbd.ts';
import { common } from './machines.ts';

/** The part of a lab that is needed to read its state. */
export interface Reachable {
  readonly topology: Topology;
  machine(node: string): Pick<Machine, 'exec'>;
}

export function serverNames(lab: Reachable): string[] {
  return serversOf(lab.topology).map((node) => node.name);
}

export function peerOf(lab: Reachable, server: string): string {
  return serverNames(lab).find((name) => name !== server) ?? server;
}

/** Returns the servers for which `holds` is true. A server that does not respond counts as false. */
export async function serversThat(
  lab: Reachable,
  holds: (server: string) => Promise<boolean>,
): Promise<string[]> {
  const names = serverNames(lab);
  const answers = await Promise.allSettled(names.map((name) => holds(name)));
  return names.filter((_, n) => {
    const answer = answers[n];
    return answer?.status === 'fulfilled' && answer.value;
  });
}

/**
 * Checks on both servers that the replicas are connected and up to date. `stuck` means that a server disconnected after a split brain:
 * it stays alone until an operator decides whose data to discard.
 */
export async function redundant(
  lab: Reachable,
  minors: readonly number[] = [common.minor],
): Promise<{ ok: boolean; found: string; problem?: string; stuck?: boolean }> {
  const views = await Promise.all(
    serverNames(lab).map(async (name) => {
      try {
        const { stdout } = await lab.machine(name).exec('cat /proc/drbd', { timeoutMs: 30_000 });
        const devices = minors.map((minor) => parseProcDrbd(stdout, minor));
        return {
          problems: devices.flatMap((drbd) => drbdProblems(drbd, name, peerOf(lab, name))),
          stuck: devices.some((drbd) => drbd?.connection === 'StandAlone'),
          found: `${name}: ${devices.map(describeDrbd).join(', ')}`,
        };
      } catch (error) {
        return {
          problems: [`${name} does not respond`],
          stuck: false,
          found: `${name}: ${messageOf(error)}`,
        };
      }
    }),
  );
  const problems = [...new Set(views.flatMap((view) => view.problems))];
  return {
    ok: problems.length === 0,
    ...(problems.length === 0 ? {} : { problem: problems.join('; ') }),
    ...(views.some((view) => view.stuck) ? { stuck: true } : {}),
    found: views.map((view) => view.found).join('; '),
  };
}
