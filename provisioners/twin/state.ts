import type { Health } from '../../lab/stack.ts';
import { rolesCondition } from '../parts/cluster/server-health.ts';
import { redundant, serversThat, type Reachable } from '../parts/cluster/servers.ts';
import { condition, tried } from '../parts/guest/conditions.ts';
import type { Design } from './design.ts';
import { minorsOf } from './storage.ts';

/** One command for each part of the service that only the active server may have. */
function partCommands({ networks, storage, group }: Design): string[] {
  return [
    ...minorsOf(storage.resources[0]).map((minor) => `grep -q '^ *${minor}: .* ro:Primary/' /proc/drbd`),
    `[ -n "$(ip -o address show to ${networks.service})" ]`,
    ...storage.mounts
      .filter(({ resource }) => group.includes(resource))
      .map(({ directory }) => `grep -q ' ${directory.replace(/\/$/, '')} ' /proc/mounts`),
  ];
}

/** Succeeds on a server that has the whole service. */
export function servesCommand(design: Design): string {
  const port = design.usage.port.toString(16).toUpperCase().padStart(4, '0');
  return [...partCommands(design), `grep -qs ':${port} 0*:0000 0A ' /proc/net/tcp /proc/net/tcp6`].join(
    ' && ',
  );
}

function serversWhere(lab: Reachable, command: string): Promise<string[]> {
  return serversThat(
    lab,
    async (name) =>
      (await lab.machine(name).exec(command, { timeoutMs: 20_000, allowFailure: true })).status === 0,
  );
}

export function active(design: Design, lab: Reachable): Promise<string[]> {
  return serversWhere(lab, servesCommand(design));
}

export function replicated({ storage }: Design, lab: Reachable): ReturnType<typeof redundant> {
  return redundant(lab, storage.resources.flatMap(minorsOf));
}

export async function health(
  design: Design,
  lab: Reachable,
  { thorough, signal }: { thorough: boolean; signal?: AbortSignal },
): Promise<Health> {
  const { servers, manager, usage, storage } = design;
  const members = await Promise.all(
    servers.map(({ node }, n) =>
      tried(`${node} sees a healthy cluster`, `${node} reports a problem`, async () => {
        const command = `${manager.statusCommand(servers[n === 0 ? 1 : 0])} 2>&1`;
        return manager.problems(
          (await lab.machine(node).exec(command, { timeoutMs: 30_000, allowFailure: true, signal })).stdout,
        );
      }),
    ),
  );
  const serving = await active(design, lab);
  // The user's DRBD may allow two primaries.
  const holding = await serversWhere(
    lab,
    partCommands(design).slice(minorsOf(storage.resources[0]).length).join(' || '),
  );
  const states = servers.map(
    ({ node }) =>
      `${node} ${serving.includes(node) ? 'is active' : holding.includes(node) ? 'has parts of the service' : 'does not serve'}`,
  );
  const { problem, found } = await replicated(design, lab);
  const clients = await Promise.all(
    (thorough ? usage.clients : []).map(({ name }) =>
      tried(`${name} can use the service`, `${name} cannot use the service`, async () => {
        await lab.machine(name).exec(usage.probe(name), { timeoutMs: 120_000, signal });
        return [];
      }),
    ),
  );
  return [
    ...members,
    rolesCondition(serving, holding.length === 1, states.join('; ')),
    condition('both replicas are connected and up to date', found, problem ?? false),
    ...clients,
  ];
}
