import { basename } from 'node:path/posix';
import type { PlanStep } from '../../../lab/stack/plans/plan.ts';
import type { WriterData } from '../../../lab/probe.ts';
import type { Setting, Settings } from '../../../lab/stack.ts';
import type { Clients, HealthCheck, ServiceModel } from '../../model/cluster-model.ts';
import { printEncoded } from '../../model/replicas.ts';
import { onEachClient } from '../../parts/cluster/clients.ts';
import type { Client } from '../basics/client.ts';

/** The folder below each export or mount point in which the writers keep their files. */
export const recordsFolder = 'lab';

/** What the servers need before a kind of service can start. */
export interface Preparation {
  steps: PlanStep[];
  /**
   * Commands that create the service's initial data. They run on the first server while its file systems are
   * mounted.
   */
  initialData: string[];
}

/** Where the servers store the data that the clients write. A record is the data of one write. */
export interface Records {
  /** A folder, a file or a device. */
  path: string;
  /**
   * Returns a command for a server that prints each writer's records as a line of base64.
   * @param place a shell word that expands to the location of `path` in a snapshot of the replica
   */
  fromReplica(place: string, writers: readonly WriterData[]): string;
}

/** Describes records that are stored in `folder`, in one file per writer. */
export function recordsIn(folder: string): Records {
  return {
    path: folder,
    fromReplica: (place, writers) =>
      `cd ${place}; ${printEncoded(writers.map(({ path }) => basename(path)))}`,
  };
}

/** How the clients use the measured service. Commands run on a client. */
export interface ClientSetup {
  title: string;
  port: number;
  clients: Client[];
  settings: Setting[];
  validate?: (settings: Settings) => string[];
  preparation?: Preparation;
  /** The steps on the clients after the service has started. */
  steps?(settings: Settings): PlanStep[];
  model(settings: Settings): Clients;
  monitors?: (settings: Settings) => ServiceModel['monitors'];
  /** Absent if the clients write nothing. */
  records?: Records;
}

/** Returns a health check that runs `probe` on each client. The command must succeed if the service works. */
export function clientsCanUse(probe: (client: string) => string): HealthCheck {
  return async (lab, { thorough, signal }) =>
    thorough ? await onEachClient(lab, ['can use the service', 'cannot use the service'], probe, signal) : [];
}

/**
 * Returns a script that prints the output of a command for each writer as a line of base64. It fails if any
 * command fails.
 */
export function printEach(writers: readonly WriterData[], command: (writer: WriterData) => string): string {
  const lines = writers.map(
    (writer) => `found=$(set -e; ${command(writer)}); echo "$found" | base64 -w0; echo`,
  );
  return ['set -e', ...lines].join('\n');
}
