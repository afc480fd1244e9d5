import type { WriterData } from '../../../lab/probe.ts';
import type { ReadBackResult } from '../../../lab/stack.ts';
import { clientsOf } from '../../../lab/machines/topology.ts';
import { compareReplicas } from './compare-replicas.ts';
import { parseEncoded, printEncoded, readReplicas } from './replicas.ts';
import type { ReplicatedFileSystem } from './replicas.ts';
import type { Reachable } from './servers.ts';

/** A replicated file system with the writers' files. */
export interface Replicated extends ReplicatedFileSystem {
  /** A path as the clients see it -> the same file in the server's file system. */
  onServer: (clientPath: string) => string;
}

/**
 * Reads the writers' files from every place that must hold them: by the other clients through NFS with an empty cache, and from
 * both replicas. The writers must have stopped.
 * @param active the servers that hold the service
 * @throws RigError when a client cannot read
 */
export async function readBack(
  lab: Reachable,
  active: readonly string[],
  writers: readonly WriterData[],
  replicated: Replicated,
  signal: AbortSignal,
): Promise<ReadBackResult> {
  const byClients = await Promise.all(
    clientsOf(lab.topology).map(async ({ name }) => {
      const others = writers.filter((writer) => writer.client !== name || writers.length === 1);
      const command = `sync; echo 3 > /proc/sys/vm/drop_caches; ${printEncoded(others.map(({ path }) => path))}`;
      const { stdout } = await lab.machine(name).exec(command, { timeoutMs: 180_000, signal });
      return parseEncoded(stdout, `client ${name}`, others);
    }),
  );
  const script = printFromReplica(writers, replicated);
  return await withReplicas(byClients.flat(), { lab, active, writers, replicated, script, signal });
}

/** Returns the script that prints the writers' files from a replica. */
export function printFromReplica(
  writers: readonly WriterData[],
  { onServer, mountPoint }: Replicated,
): string {
  return printEncoded(writers.map(({ path }) => `.${onServer(path).slice(mountPoint.length)}`));
}

export interface ReplicaRequest {
  lab: Reachable;
  /** The servers that hold the service: with none or several, no replica is the current one. */
  active: readonly string[];
  writers: readonly WriterData[];
  replicated: ReplicatedFileSystem;
  /** Prints a line of base64 for each writer, from the root of a replica. */
  script: string;
  signal: AbortSignal;
}

/** Adds what both replicas hold to what the clients have read, and has DRBD compare the replicas block by block. */
export async function withReplicas(
  byClients: ReadBackResult['texts'],
  { lab, active, writers, replicated, script, signal }: ReplicaRequest,
): Promise<ReadBackResult> {
  const [server, ...more] = active;
  if (server === undefined || more.length > 0) return withoutReplicas(byClients, active);
  const { texts, unread } = await readReplicas(lab, server, replicated, writers, script, signal);
  return {
    texts: [...byClients, ...texts],
    unread,
    replicas: await compareReplicas(lab, server, replicated, signal),
  };
}

/** Without a single active server, what the clients have read proves nothing: one side of a split brain will be discarded. */
export function withoutReplicas(texts: ReadBackResult['texts'], active: readonly string[]): ReadBackResult {
  const why = `${active.length === 0 ? 'no server is' : 'both servers are'} active`;
  return { texts, unread: [`the replicas were not read, because ${why}`], replicas: null };
}
