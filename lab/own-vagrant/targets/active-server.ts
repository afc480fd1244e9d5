import { serversOf } from '../../machines/topology.ts';
import type { Lab } from '../../provider.ts';
import type { Client } from '../../real-cluster/clients/client.ts';
import { InfrastructureError, ignoring } from '../../util/errors.ts';
import { hasAddress, type KnownMachine } from '../machines/known-machines.ts';
import { parseAddresses } from '../machines/survey.ts';

export type ServerNow = Pick<KnownMachine, 'name' | 'hostName' | 'addresses'>;

/** What a client knows of the server that it uses. */
export interface Sighting {
  /** The addresses or host names that the primaries of its database give themselves. */
  primaries: readonly string[];
  serviceAddress: string | undefined;
}

/**
 * Returns the server that is the primary of the clients' database, or else the one that has their address.
 * Undefined if there are several, or if the clients use different ones.
 */
export function activeAmong(
  servers: readonly ServerNow[],
  sightings: readonly Sighting[],
): string | undefined {
  const serversAt = (place: string): string[] =>
    servers.filter((each) => each.hostName === place || hasAddress(each, place)).map(({ name }) => name);
  const candidates = sightings.flatMap(({ primaries, serviceAddress = '' }) => {
    const ofPrimaries = new Set(primaries.flatMap(serversAt));
    return ofPrimaries.size === 1 || serviceAddress === '' ? [...ofPrimaries] : serversAt(serviceAddress);
  });
  const [active, other] = new Set(candidates);
  return other === undefined ? active : undefined;
}

/** Asks the clients and the servers now. @param down servers that cannot be asked */
export async function activeServer(
  lab: Lab,
  known: readonly KnownMachine[],
  clients: readonly Client[],
  { down = [], signal }: { down?: readonly string[]; signal: AbortSignal },
): Promise<string | undefined> {
  const names = serversOf(lab.topology).map(({ name }) => name);
  const asked = known.filter(({ name }) => names.includes(name) && !down.includes(name));
  const servers = asked.map(async (server) => {
    const asking = lab.machine(server.name).exec('ip -o address show scope global', { signal });
    const answer = await asking.catch(ignoring(InfrastructureError));
    return { ...server, addresses: parseAddresses(answer?.stdout ?? '') };
  });
  const sightings = clients.map(async (client) => ({
    primaries: await primariesOf(client, signal),
    serviceAddress: client.serviceAddress,
  }));
  return activeAmong(await Promise.all(servers), await Promise.all(sightings));
}

const maxLooks = 3;

/** A login may time out on a busy machine, although the target works. */
async function primariesOf({ table }: Client, signal: AbortSignal): Promise<string[]> {
  for (let looks = 0; table !== undefined && looks < maxLooks; looks++) {
    const primaries = (await table.primaries(signal).catch(ignoring(InfrastructureError))) ?? [];
    if (primaries.length > 0) return primaries;
  }
  return [];
}
