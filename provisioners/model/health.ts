import type { Health } from '../../lab/stack.ts';
import { condition, conditionFromProblems } from '../parts/guest/conditions.ts';
import type { ClusterModel, Reachable, Reading, ServiceModel } from './cluster-model.ts';
import {
  activeAmong,
  queryServers,
  serviceStateOf,
  othersThan,
  replicasOn,
  serverNames,
  withOnlyClientsOf,
  type Answer,
} from './server-state.ts';

/** Checks every condition of a healthy cluster. A node that does not answer fails its conditions; nothing is thrown. */
export async function healthOf(
  { manager, volumes, services, health }: ClusterModel,
  lab: Reachable,
  options: { thorough: boolean; signal?: AbortSignal },
): Promise<Health> {
  const servers = serverNames(lab);
  const status = (server: string): Reading<Health> => manager.status(server, othersThan(server, servers));
  const readings = (server: string): Reading<unknown>[] => [
    status(server),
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

/** Checks the role of a server: one server must be active, and the others must hold no part of the service. */
function roleConditions(
  service: ServiceModel,
  { server, output }: Extract<Answer, { output: unknown }>,
  answers: readonly Answer[],
  hasSeveralServices: boolean,
): Health {
  const { title, preferred, needsPreferred, servers, whileActive } = service;
  const candidates = activeAmong(answers, service).filter((each) => servers?.includes(each) ?? true);
  const expected = needsPreferred === true ? preferred : (candidates[0] ?? preferred);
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
