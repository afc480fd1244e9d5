import { serversOf } from '../../lab/machines/topology.ts';
import { problemsOf } from '../../lab/results/cluster/health.ts';
import type { Health, Stack } from '../../lab/stack.ts';
import { messageOf } from '../../lab/util/errors.ts';
import type { Manager, Reachable, Reading, ServiceModel, Volume, ClusterModel } from './cluster-model.ts';
import { condition, conditionFromProblems } from '../parts/guest/conditions.ts';
import { replicaStatusOf, statusCommand } from './drbd/replica-status.ts';

export type Output = (name: string) => string;
export type Answer = { server: string } & ({ output: Output } | { error: string });

/** Returns the servers of a volume or service, or all servers if it lists none. */
export function serverNames(
  { topology }: Reachable,
  of: { servers?: readonly string[] } = {},
): readonly string[] {
  return of.servers ?? serversOf(topology).map(({ name }) => name);
}

/** Returns the lab without the clients of other services. */
export function withOnlyClientsOf({ clientNames }: ServiceModel, lab: Reachable): Reachable {
  const nodes = lab.topology.nodes.filter(
    ({ name, role }) => role !== 'client' || (clientNames?.includes(name) ?? true),
  );
  return { topology: { ...lab.topology, nodes }, machine: (node) => lab.machine(node) };
}

export function othersThan(server: string, servers: readonly string[]): string[] {
  return servers.filter((each) => each !== server);
}

/**
 * Runs the given commands on each server, and asks for its replicas, in one script. If that fails, the server's
 * answer has `error`.
 */
export async function queryServers(
  lab: Reachable,
  servers: readonly string[],
  readingsOf: (server: string) => readonly Pick<Reading<unknown>, 'commands'>[],
  signal?: AbortSignal,
): Promise<Answer[]> {
  return await Promise.all(
    servers.map(async (server) => {
      const commands = new Map(readingsOf(server).flatMap((each) => Object.entries(each.commands)));
      commands.set('drbd', statusCommand);
      const script = [...commands]
        .map(([name, command]) => `echo '=== ${name}'; ${command} 2>&1 || :`)
        .join('; ');
      try {
        const { stdout } = await lab.machine(server).exec(script, { timeoutMs: 30_000, signal });
        return { server, output: (name: string) => sectionOf(stdout, name) };
      } catch (error) {
        return { server, error: messageOf(error) };
      }
    }),
  );
}

/** Extracts the output of one named command from the output of the combined script. */
function sectionOf(text: string, name: string): string {
  const header = `=== ${name}\n`;
  const section = text.split(/^(?==== \S+$)/m).findLast((each) => each.startsWith(header));
  return section?.slice(header.length).trim() ?? '';
}

/**
 * A server is `active` with all parts, and `idle` with only those allowed on a standby. An idle server may be
 * primary, as a replication can allow two primaries.
 */
function serviceStateOf(
  { parts, minors }: ServiceModel,
  output: Output,
): { active: boolean; idle: boolean; found: string } {
  const seen = parts.flatMap((part) => {
    const state = part.read(output);
    return state === undefined ? [] : [{ ...state, allowedOnStandby: part.allowedOnStandby === true }];
  });
  const replicas = minors.map((minor) => replicaStatusOf(output('drbd'), { minor }));
  return {
    active: seen.every(({ here }) => here) && replicas.every(({ isPrimary }) => isPrimary),
    idle: seen.every(({ here, allowedOnStandby }) => allowedOnStandby || !here),
    found: [...seen.map(({ found }) => found), ...replicas.map(({ role }) => role)].join(', '),
  };
}

function activeAmong(answers: readonly Answer[], service: ServiceModel): string[] {
  return answers.flatMap((each) =>
    'output' in each && serviceStateOf(service, each.output).active ? [each.server] : [],
  );
}

/** Returns the servers that run every part of the service. */
export async function activeServers(lab: Reachable, service: ServiceModel): Promise<string[]> {
  return activeAmong(await queryServers(lab, serverNames(lab, service), () => service.parts), service);
}

/** Returns the state of a server's replicas. `stuck` means that only an operator can reconnect them. */
function replicasOn(
  lab: Reachable,
  volumes: readonly Volume[],
  server: string,
  output: Output,
): { found: string; problems: string[]; stuck: boolean } {
  const states = volumes
    .filter((volume) => serverNames(lab, volume).includes(server))
    .map((volume) => {
      const peer = othersThan(server, serverNames(lab, volume)).join(', ');
      return replicaStatusOf(output('drbd'), volume, server, peer);
    });
  return {
    found: states.map(({ found }) => found).join(', ') || 'no replica',
    problems: states.flatMap(({ problems }) => problems),
    stuck: states.some(({ needsOperator }) => needsOperator),
  };
}

/** Checks that all replicas are connected and up to date or, without replicas, that all servers are members. */
export async function redundant(lab: Reachable, model: ClusterModel): ReturnType<Stack['redundant']> {
  const { manager, volumes } = model;
  if (volumes.length === 0) return await allMembers(lab, manager);
  const servers = [...new Set(volumes.flatMap((volume) => serverNames(lab, volume)))];
  const views = (await queryServers(lab, servers, () => [])).map((answer) => ({
    server: answer.server,
    ...('output' in answer
      ? replicasOn(lab, volumes, answer.server, answer.output)
      : { found: answer.error, problems: [answer.error], stuck: false }),
  }));
  return {
    ok: views.every(({ problems }) => problems.length === 0),
    ...(views.some(({ stuck }) => stuck) ? { stuck: true } : {}),
    found: views.map(({ server, found }) => `${server}: ${found}`).join('; '),
  };
}

/**
 * Checks that every server is a member of the cluster. With a shared disk, each server can then take over.
 */
async function allMembers(lab: Reachable, manager: Manager): ReturnType<Stack['redundant']> {
  const servers = serverNames(lab);
  const status = (server: string): Reading<Health> => manager.status(server, othersThan(server, servers));
  const problems = (await queryServers(lab, servers, (server) => [status(server)])).flatMap((answer) =>
    'output' in answer ? problemsOf(status(answer.server).read(answer.output).slice(0, 1)) : [answer.error],
  );
  return { ok: problems.length === 0, found: problems.join('; ') || 'all servers are online' };
}

/**
 * Checks every condition of a healthy cluster. A node that does not answer fails its conditions; nothing is
 * thrown.
 */
export async function healthOf(
  { manager, volumes, services, health }: ClusterModel,
  lab: Reachable,
  { isStarting = false, ...options }: Parameters<Stack['health']>[2],
): Promise<Health> {
  const servers = serverNames(lab);
  const status = (server: string): Reading<Health> => manager.status(server, othersThan(server, servers));
  const obstacles = (server: string): Reading<Health>[] => [
    ...(isStarting || manager.obstacles === undefined ? [] : [manager.obstacles(server)]),
    ...(isStarting || options.thorough ? [] : [fileSystemProblems(services, server)]),
  ];
  const readings = (server: string): Reading<unknown>[] => [
    status(server),
    ...obstacles(server),
    ...services.flatMap(({ parts, whileActive }) => [
      ...parts,
      ...(whileActive ? [whileActive(server)] : []),
    ]),
  ];
  const answers = await queryServers(lab, servers, readings, options.signal);
  const conditions = answers.flatMap((answer): Health => {
    const { server } = answer;
    if ('error' in answer)
      return [conditionFromProblems(`${server} responds`, `${server} does not respond`, [answer.error])];
    const { found, problems } = replicasOn(lab, volumes, server, answer.output);
    return [
      ...status(server).read(answer.output),
      ...obstacles(server).flatMap((each) => each.read(answer.output)),
      ...services.flatMap((service) => roleConditions(service, answer, answers, services.length > 1)),
      ...(volumes.some((volume) => serverNames(lab, volume).includes(server))
        ? [condition(`${server}: both replicas are connected and up to date`, found, problems.join('; '))]
        : []),
    ];
  });
  for (const service of services) {
    const active = activeAmong(answers, service);
    // If the service is known to be down, skip the thorough client checks, which would only hang.
    const isDown = active.length === 0 && answers.some((answer) => 'output' in answer);
    conditions.push(
      ...(await service.clients.health(withOnlyClientsOf(service, lab), {
        ...options,
        active,
        thorough: options.thorough && !isDown,
      })),
    );
  }
  const extraConditions = await health?.(lab, { ...options, active: activeAmong(answers, services[0]) });
  return [...conditions, ...(extraConditions ?? [])];
}

/**
 * Finds file systems that may refuse writes, for checks that make no test writes. After errors=remount-ro,
 * current kernels still list ext4 as rw, so its error count is read too.
 */
function fileSystemProblems(services: readonly ServiceModel[], server: string): Reading<Health> {
  return {
    commands: { ext4: "grep -Hs '^[1-9]' /sys/fs/ext4/*/errors_count" },
    read: (output) => {
      const readOnly = services.filter(({ mountPoint }) =>
        output('mounts')
          .match(/\S+(?= \S+ ro\b)/g)
          ?.includes(mountPoint),
      );
      const damaged = output('ext4').match(/[^/]+(?=\/errors_count)/g) ?? [];
      return [
        ...readOnly.map(({ mountPoint }) => `${mountPoint} is read-only on ${server}`),
        ...damaged.map((device) => `the file system on ${device} of ${server} has errors`),
      ].map((problem) => condition(`the file systems of ${server} work`, problem, problem));
    },
  };
}

/**
 * Checks the role of a server: one server must be active, and the others must hold no part of the service.
 */
function roleConditions(
  service: ServiceModel,
  { server, output }: Extract<Answer, { output: unknown }>,
  answers: readonly Answer[],
  hasSeveralServices: boolean,
): Health {
  const { title, preferred, mustRunOnPreferred, servers, whileActive } = service;
  const candidates = activeAmong(answers, service).filter((each) => servers?.includes(each) ?? true);
  const expected = mustRunOnPreferred === true ? preferred : (candidates[0] ?? preferred);
  const { active, idle, found } = serviceStateOf(service, output);
  const [role, hasRole] = server === expected ? ['active', active] : ['on standby', idle];
  const what = hasSeveralServices ? `${role} for ${title}` : role;
  const isActiveButNotPreferred = server !== expected && candidates.join() === server;
  const problem = isActiveButNotPreferred
    ? `${server} is active, although ${preferred} is preferred`
    : `${server} is not ${what}: ${found}`;
  return [
    condition(`${server} is ${what}`, found, !hasRole && problem),
    ...(active && whileActive ? whileActive(server).read(output) : []),
  ];
}
