import { clientsOf } from '../../lab/machines/topology.ts';
import type { WriterData } from '../../lab/probe.ts';
import { clientReader } from '../../lab/results/clients/missing-writes.ts';
import type { ReadBackResult } from '../../lab/stack.ts';
import { shellQuote } from '../../lab/util/programs/shell-quote.ts';
import type { Clients, ClusterModel, Reachable, ServiceModel, Volume } from './cluster-model.ts';
import { compareReplicas } from './compare-replicas.ts';
import { parseEncoded, type FileContents } from './replicas.ts';
import { activeServers, serverNames, withOnlyClientsOf } from './server-state.ts';

/**
 * Reads back what each client wrote, both from the other clients and directly from every replica. Then
 * compares the replicas block by block. The writers must have stopped.
 * @throws InfrastructureError if a client's command fails
 */
export async function readBack(
  { volumes, services }: ClusterModel,
  lab: Reachable,
  writers: readonly WriterData[],
  signal: AbortSignal,
): Promise<ReadBackResult> {
  const all: ReadBackResult[] = [];
  const compared: ReadBackResult['replicas'][] = [];
  for (const service of services) {
    // Volumes that no service uses are compared together with the volumes of the first service.
    const serviceVolumes = volumes.filter(
      ({ minor }) => (services.find(({ minors }) => minors.includes(minor)) ?? services[0]) === service,
    );
    const result = await readService(service, serviceVolumes, lab, writers, signal);
    all.push(result);
    if (serviceVolumes.length > 0) compared.push(result.replicas);
  }
  const readErrors = all.flatMap((each) => each.unread ?? []);
  return {
    texts: all.flatMap(({ texts }) => texts),
    ...(all.some((each) => 'unread' in each) && { unread: readErrors }),
    replicas: worstOf(compared),
  };
}

/** A mismatch is worse than "not compared", which is worse than a match. */
function worstOf(compared: readonly ReadBackResult['replicas'][]): ReadBackResult['replicas'] {
  const [worst = compared[0] ?? null] = [
    ...compared.filter((each) => each !== null && 'identical' in each && !each.identical),
    ...compared.filter((each) => each === null || !('identical' in each)),
  ];
  return worst;
}

async function readService(
  service: ServiceModel,
  volumes: readonly Volume[],
  wholeLab: Reachable,
  allWriters: readonly WriterData[],
  signal: AbortSignal,
): Promise<ReadBackResult> {
  const lab = withOnlyClientsOf(service, wholeLab);
  const writers = allWriters.filter(({ client }) => service.clientNames?.includes(client) ?? true);
  const notRead = 'the replicas were not read, because';
  const [server, ...more] = await activeServers(lab, service);
  if (server === undefined) return { texts: [], unread: [`${notRead} no server is active`], replicas: null };
  const read = async (): Promise<ReadBackResult> => {
    const byClients = await readByClients(service.clients, lab, writers, signal);
    const contents = byClients.filter((each) => typeof each !== 'string').flat();
    const readErrors = byClients.filter((each) => typeof each === 'string');
    // With two active servers, report the replicas as unread: the clients may have read the side that will be
    // discarded.
    if (more.length > 0)
      return {
        texts: contents,
        unread: [`${notRead} several servers are active`, ...readErrors],
        replicas: null,
      };
    const fromReplicas = await service.readRecordsOnServers?.(lab, server, writers, signal);
    return {
      ...fromReplicas,
      ...(readErrors.length > 0 && { unread: [...readErrors, ...(fromReplicas?.unread ?? [])] }),
      texts: [...contents, ...(fromReplicas?.texts ?? [])],
      replicas: await compareAll(volumes, lab, server, signal),
    };
  };
  return await (service.clients.whileReading?.(lab, signal, read) ?? read());
}

/**
 * Returns, for each client, what it read or why it could not. A read error such as ESTALE does not mean that
 * data was lost.
 */
async function readByClients(
  { read }: Clients,
  lab: Reachable,
  writers: readonly WriterData[],
  signal: AbortSignal,
): Promise<(FileContents | string)[]> {
  if (read === undefined) return [];
  const options = { timeoutMs: 180_000, signal };
  return await Promise.all(
    clientsOf(lab.topology).map(async ({ name }, reader) => {
      const others = writers.filter(({ client }) => client !== name || writers.length === 1);
      const machine = lab.machine(name);
      const { stdout, stderr } = await machine.exec(read(others, reader), options);
      // The read command prints `-` both for a missing file and for an unreadable one. Run `cat` to find out
      // which it is.
      const unopened = others
        .filter((_, n) => stdout.split('\n')[n] === '-')
        .map(({ path }) => shellQuote(path));
      const retry = `for file in ${unopened.join(' ')}; do LC_ALL=C cat "$file" >/dev/null && echo "cat: $file could be opened only at the second attempt" >&2; done; :`;
      const errors = stderr + (unopened.length > 0 ? (await machine.exec(retry, options)).stderr : '');
      const error = /^(?:base64|cat): (?!.*No such file)(.+)/m.exec(errors)?.[1];
      return error
        ? `${name} could not read the data: ${error}`
        : parseEncoded(stdout, clientReader(name), others);
    }),
  );
}

/** Compares the replicas of each volume, and returns the worst result. */
async function compareAll(
  volumes: readonly Volume[],
  lab: Reachable,
  active: string,
  signal: AbortSignal,
): Promise<ReadBackResult['replicas']> {
  const compared: ReadBackResult['replicas'][] = [];
  for (const volume of volumes) {
    const servers = serverNames(lab, volume);
    const server = servers.includes(active) ? active : (servers[0] ?? active);
    compared.push(await compareReplicas(lab, server, volume, signal));
  }
  return worstOf(compared);
}
