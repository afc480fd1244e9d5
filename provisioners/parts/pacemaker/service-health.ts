import { messageOf } from '../../../lab/util/errors.ts';
import type { Health } from '../../../lab/stack.ts';
import { replicaCondition, rolesCondition, silent } from '../cluster/server-health.ts';
import { serverNames } from '../cluster/servers.ts';
import type { Reachable } from '../cluster/servers.ts';
import { condition, type Condition } from '../guest/conditions.ts';
import { describeNfsState } from '../nfs/nfs-state.ts';
import type { ServiceNames } from '../nfs/nfs-state.ts';
import { holdsService } from './service-state.ts';
import type { ServerState } from './service-state.ts';

type Answer<State> = { name: string } & ({ state: State } | { error: string });

/**
 * Every condition of healthy servers. Nothing prefers a server, so either may hold the service. A server that does not answer
 * makes its conditions fail; nothing is thrown for it.
 * @param isIdle whether a server has no part of what moves
 * @param ofHolder further conditions of the server that serves
 */
export async function serversHealth<State extends ServerState>(
  lab: Reachable,
  look: (server: string) => Promise<State>,
  {
    names,
    isIdle,
    ofHolder = () => [],
  }: {
    names: ServiceNames;
    isIdle: (state: State) => boolean;
    ofHolder?: (server: string, state: State) => Condition[];
  },
): Promise<Health> {
  const servers = serverNames(lab);
  const answers = await Promise.all(
    servers.map(async (name): Promise<Answer<State>> => {
      try {
        return { name, state: await look(name) };
      } catch (error) {
        return { name, error: messageOf(error) };
      }
    }),
  );
  const states = answers.flatMap((answer) => ('error' in answer ? [] : [answer]));
  const holders = states.filter(({ state }) => holdsService(state) && state.drbd?.role === 'Primary');
  const idle = states.filter(({ state }) => isIdle(state));
  const roles =
    states
      .map(
        ({ name, state }) =>
          `${name} ${describeNfsState(state, names)}, ${state.exported ? 'exports' : 'exports nothing'}`,
      )
      .join('; ') || 'no server responds';
  return [
    ...answers.flatMap((answer) =>
      'error' in answer
        ? [silent(answer.name, answer.error)]
        : conditionsOf(answer.name, servers, answer.state),
    ),
    rolesCondition(
      holders.map(({ name }) => name),
      idle.length === answers.length - 1,
      roles,
    ),
    ...holders.flatMap(({ name, state }) => ofHolder(name, state)),
  ];
}

/** What must hold on each server. */
function conditionsOf(name: string, servers: readonly string[], { cluster, drbd }: ServerState): Condition[] {
  const others = servers.filter((each) => each !== name).join(', ');
  const [sees, runs] = [`${name} sees ${others} online, with quorum`, `${name}: no resource has failed`];
  const replicas = replicaCondition(name, others, drbd);
  if (cluster === undefined)
    return [
      ...[sees, runs].map((what) =>
        condition(what, 'Pacemaker does not respond', `Pacemaker on ${name} does not respond`),
      ),
      replicas,
    ];
  const { online, quorate, ill } = cluster;
  const absent = servers
    .filter((server) => !online.includes(server))
    .map((server) => `${server} is not online`);
  return [
    condition(
      sees,
      `online: ${online.join(', ') || 'nobody'}; ${quorate ? 'with' : 'without'} quorum`,
      [...absent, ...(quorate ? [] : [`${name} has no quorum`])].join('; '),
    ),
    condition(runs, ill.join('; ') || 'none', ill.length > 0 && `Pacemaker reports ${ill.join('; ')}`),
    replicas,
  ];
}
