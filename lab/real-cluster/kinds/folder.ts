import { posix, resolve } from 'node:path';
import { clientProgram } from '../../run/writers/client-program.ts';
import { allocatedSectors } from '../../run/writers/start-writer.ts';
import { HostError, TimeoutError, UsageError, ignoring, inQuotes } from '../../util/errors.ts';
import { guestProgram, perlCommand } from '../../util/programs/guest-program.ts';
import { printable } from '../../util/text/printable.ts';
import { clientScript, preparationMs } from '../clients/client-machine.ts';
import { recordsFile } from '../clients/client.ts';
import { isOnNetwork, mountOf, parseMount, serverAddressOf, workloadOn } from '../clients/mounts.ts';
import type { Creation, OnClient, OwnFolder, Usage } from '../clients/usage.ts';
import type { Place } from './target.ts';

export const targetForms =
  'write /path, host:/path, or a URL such as https://host/health or postgres://user@host/database';

/** @throws UsageError */
export function parseFolder(place: string, destination: string | undefined, cwd: string): Place {
  if (destination === undefined) return folderAt(resolve(cwd, place));
  if (place.startsWith('/')) return folderAt(place.replace(/(?<=.)\/+$/, ''));
  throw new UsageError(`${inQuotes(`${destination}:${place}`)} has no absolute path`, targetForms);
}

export function folderAt(path: string): Place {
  return {
    writesData: true,
    reach: { folder: path },
    prepare: (client, signal) => prepareFolder(path, client, signal),
  };
}

/** @param parentIdentity the device and inode of its parent; empty if they are not known */
export function folderCreation(path: string, where: string, parentIdentity = ''): Creation {
  return {
    title: `the folder ${path} on ${where}`,
    removal: clientScript('remove-folder.pl', path, parentIdentity),
  };
}

/** Creates a new folder below the target, and tries a write in it. @throws HostError if it cannot */
async function prepareFolder(path: string, site: OnClient, signal: AbortSignal): Promise<Usage> {
  const ownPath = posix.join(path, site.folderName);
  site.removeAtEnd(folderCreation(ownPath, site.where));
  const folder = await createFolder(path, site, signal);
  const { mount, isDirect, parentIdentity } = folder;
  site.removeAtEnd(folderCreation(ownPath, site.where, parentIdentity));
  const workload = workloadOn(mount);
  return {
    workload,
    endpoints: [],
    address: serverAddressOf(mount),
    folder,
    program: {
      program: clientProgram('file-writer', { isDirect, skipsMissed: true }),
      path: posix.join(ownPath, recordsFile),
      extraArguments: [workload === 'block-append' ? allocatedSectors : 0],
    },
  };
}

async function createFolder(
  path: string,
  { keeper, machine, where, folderName: name }: OnClient,
  signal: AbortSignal,
): Promise<OwnFolder> {
  const command = perlCommand(guestProgram(new URL('prepare-folder.pl', import.meta.url)), path, name);
  const result = await machine
    .exec(`exec ${command}`, { timeoutMs: preparationMs, signal, allowFailure: true })
    .catch(ignoring(TimeoutError));
  const failure = `cannot write below ${inQuotes(path)} on ${where}`;
  if (result === null)
    throw new HostError(
      `${failure}: no answer within ${preparationMs / 1000} s`,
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
      `${where} does not show on which file system ${inQuotes(path)} is`,
      'mount /proc there',
    );
  if (isOnNetwork(mount) && mountOf(keeper.folder, mounts) === mount)
    throw new HostError(
      `the temporary folder of ${where} is on the storage that is measured: ${printable(keeper.folder)}`,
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
