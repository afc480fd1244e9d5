import { posix } from 'node:path';
import { hostHeaderOf, httpRequestProgram } from '../../run/writers/client-program.ts';
import { HostError, TimeoutError, ignoring, inQuotes } from '../../util/errors.ts';
import { guestProgram, perlCommand } from '../../util/programs/guest-program.ts';
import { shellQuote } from '../../util/programs/shell-quote.ts';
import { printable } from '../../util/text/printable.ts';
import { requestTimeoutMs, type AddressTarget, type FolderTarget, type Target } from '../targets.ts';
import { clientMachine, type ClientMachine } from './client-machine.ts';
import type { Keeper } from './keeper.ts';
import { isOnNetwork, mountOf, parseMount, serverAddressOf, type Mount } from './mounts.ts';

/** A client that is ready to write, or to connect. */
export interface Client {
  name: string;
  target: Target;
  keeper: Keeper;
  machine: ClientMachine;
  /** The IPv4 address of the service, if the client knows it. */
  serviceAddress: string | undefined;
  /** The address from which the client reaches the service, if that is known. */
  ownAddress: string | undefined;
  /** Undefined if the client only connects. */
  folder: OwnFolder | undefined;
}

/** The new folder below a target into which a client writes. */
export interface OwnFolder {
  /** The target's path. */
  parent: string;
  /** The target's device and inode, which change if it is unmounted. */
  parentIdentity: string;
  name: string;
  mount: Mount;
  /** False if the file system refuses O_DIRECT. */
  isDirect: boolean;
  bootId: string;
  user: string;
}

export type WritingClient = Client & { folder: OwnFolder };

export const isWriting = (client: Client): client is WritingClient => client.folder !== undefined;

/** Returns the path at which `reader` sees a file in the folder of `owner`. */
export function pathOn(reader: WritingClient, owner: WritingClient, file = ''): string {
  return posix.join(reader.folder.parent, owner.folder.name, file);
}

const timeoutMs = 30_000;

export const clientScript = (file: string, ...args: (string | number)[]): string =>
  `exec ${perlCommand(guestProgram(new URL(file, import.meta.url)), ...args)}`;

/**
 * Shows that a client can use its target.
 * @param folderName the name of the folder to create, if the target is a folder
 * @throws HostError if it cannot
 */
export async function prepareClient(
  target: Target,
  keeper: Keeper,
  folderName: string,
  signal: AbortSignal,
): Promise<Client> {
  const machine = clientMachine(target.client, keeper);
  const client = { name: target.client, target, keeper, machine };
  const folder =
    target.kind === 'folder'
      ? await createFolder(target, folderName, { keeper, machine }, signal)
      : undefined;
  const serviceAddress =
    target.kind === 'address'
      ? await tryAddress(target, machine, signal)
      : folder && serverAddressOf(folder.mount);
  const ownAddress =
    serviceAddress === undefined ? undefined : await sourceAddress(serviceAddress, machine, signal);
  return { ...client, serviceAddress, ownAddress, folder };
}

async function sourceAddress(
  to: string,
  machine: ClientMachine,
  signal: AbortSignal,
): Promise<string | undefined> {
  const command = `PATH="$PATH:/usr/sbin:/sbin" ip -o route get ${shellQuote(to)}`;
  const { stdout } = await machine.exec(command, { timeoutMs, signal, allowFailure: true });
  return / src (\d+(?:\.\d+){3})/.exec(stdout)?.[1];
}

async function tryAddress(
  target: AddressTarget,
  machine: ClientMachine,
  signal: AbortSignal,
): Promise<string> {
  const { host, port, destination = 'this machine' } = target;
  const program = guestProgram(new URL('try-address.pl', import.meta.url));
  const request = target.protocol === 'http' ? [hostHeaderOf(host, port), requestTimeoutMs] : [];
  const command = `exec ${perlCommand(`${httpRequestProgram()}\n${program}`, host, port, ...request)}`;
  const result = await machine.exec(command, { timeoutMs, signal, allowFailure: true });
  if (result.status === 0) return result.stdout.trim();
  const action = result.status === 2 ? 'get / from' : 'connect to';
  throw new HostError(
    `${destination} cannot ${action} ${host}:${port}: ${printable(result.stderr.trim())}`,
    'the service must work before the measurement begins',
  );
}

async function createFolder(
  { path, destination = 'this machine' }: FolderTarget,
  name: string,
  { keeper, machine }: Pick<Client, 'keeper' | 'machine'>,
  signal: AbortSignal,
): Promise<OwnFolder> {
  const result = await machine
    .exec(clientScript('prepare-folder.pl', path, name), { timeoutMs, signal, allowFailure: true })
    .catch(ignoring(TimeoutError));
  const failure = `cannot write below ${inQuotes(path)} on ${destination}`;
  if (result === null)
    throw new HostError(
      `${failure}: no answer within ${timeoutMs / 1000} s`,
      'the storage must work before the measurement begins',
    );
  if (result.status !== 0)
    throw new HostError(
      `${failure}: ${printable(result.stderr.trim())}`,
      'name a folder on the mounted storage in which this user may create a folder',
    );
  const lines = result.stdout.split('\n');
  const valuesOf = (fact: string): string[] =>
    lines.filter((line) => line.startsWith(`${fact} `)).map((line) => line.slice(fact.length + 1));
  const valueOf = (fact: string): string => valuesOf(fact)[0] ?? '';
  const mounts = valuesOf('mount').flatMap((line) => parseMount(line) ?? []);
  const mount = mountOf(valueOf('path'), mounts);
  if (mount === undefined)
    throw new HostError(
      `${destination} does not show on which file system ${inQuotes(path)} is`,
      'mount /proc there',
    );
  if (isOnNetwork(mount) && mountOf(keeper.folder, mounts) === mount)
    throw new HostError(
      `the temporary folder of ${destination} is on the storage that is measured: ${printable(keeper.folder)}`,
      'set TMPDIR there to a local folder',
    );
  const isDirect = valueOf('direct') === '1';
  return {
    parent: path,
    parentIdentity: valueOf('identity'),
    name,
    mount,
    isDirect,
    bootId: valueOf('boot'),
    user: valueOf('user'),
  };
}
