import { valueOf } from '../../lab/own-cluster/source.ts';
import type { WriterData } from '../../lab/probe.ts';
import type { Health, ReadBackResult } from '../../lab/stack.ts';
import { compareReplicas } from '../parts/cluster/replicas.ts';
import { redundant, serversThat, type Reachable } from '../parts/cluster/servers.ts';
import { tried } from '../parts/guest/conditions.ts';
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
      tried(`${node} sees a healthy cluster`, async () => {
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
  const { ok, found } = await replicated(design, lab);
  const clients = await Promise.all(
    (thorough ? usage.clients : []).map(({ name }) =>
      tried(`${name} can use the service`, async () => {
        await lab.machine(name).exec(usage.probe(name), { timeoutMs: 120_000, signal });
        return [];
      }),
    ),
  );
  return [
    ...members,
    {
      what: 'one server is active, the other on standby',
      ok: serving.length === 1 && holding.length === 1,
      found: states.join('; '),
    },
    { what: 'both replicas are connected and up to date', ok, found },
    ...clients,
  ];
}

/** Each client reads the records of the other one through the service. Then DRBD compares the replicas. */
export async function readBack(
  design: Design,
  lab: Reachable,
  writers: readonly WriterData[],
  signal: AbortSignal,
): Promise<ReadBackResult> {
  const { read, clients } = design.usage;
  const texts: ReadBackResult['texts'] = [];
  for (const writer of writers) {
    const reader = clients.find(({ name }) => name !== writer.client)?.name;
    if (read === undefined || reader === undefined) continue;
    const { stdout } = await lab
      .machine(reader)
      .exec(`set -e; ${read(writer)}`, { timeoutMs: 180_000, signal });
    texts.push({ client: writer.client, reader: `client ${reader}`, text: `${stdout}\n` });
  }
  const [server, ...more] = await active(design, lab);
  let replicas: ReadBackResult['replicas'] = null;
  if (server === undefined || more.length > 0) return { texts, replicas };
  const { ok, found } = await replicated(design, lab);
  if (!ok) return { texts, replicas: { notCompared: found } };
  for (const { name, options, hosts } of design.storage.resources)
    for (const { number, minor } of hosts[0]?.volumes ?? []) {
      if (valueOf(options, 'verify-alg') === undefined)
        await lab
          .machine(server)
          .exec(`drbdadm net-options --verify-alg=crc32c ${name}`, { allowFailure: true, signal });
      replicas = await compareReplicas(lab, server, { resource: `${name}/${number}`, minor }, signal);
      if (replicas === null || !('identical' in replicas) || !replicas.identical) return { texts, replicas };
    }
  return { texts, replicas };
}
