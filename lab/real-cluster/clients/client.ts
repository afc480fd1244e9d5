import { posix } from 'node:path';
import type { Target } from '../kinds/target.ts';
import type { ClientMachine } from './client-machine.ts';
import type { Keeper } from './keeper.ts';
import type { OwnFolder, Usage } from './usage.ts';

/** A client that is ready to use its target. */
export interface Client extends Usage {
  name: string;
  target: Target;
  keeper: Keeper;
  machine: ClientMachine;
  /** The address of the service, if it has one that lab can follow on the servers. That is only IPv4. */
  serviceAddress: string | undefined;
  /** The address from which the client reaches the service, if that is known. */
  ownAddress: string | undefined;
}

export type WritingClient = Client & { folder: OwnFolder };

export const isWriting = (client: Client): client is WritingClient => client.folder !== undefined;

/** Returns the path at which `reader` sees a file in the folder of `owner`. */
export function pathOn(reader: WritingClient, owner: WritingClient, file = ''): string {
  return posix.join(reader.folder.parent, owner.folder.name, file);
}

export const recordsFile = 'records';
