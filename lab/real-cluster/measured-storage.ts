import { lookup } from 'node:dns/promises';
import { existsSync, readFileSync } from 'node:fs';
import { networkInterfaces, tmpdir } from 'node:os';
import { setTimeout as pause } from 'node:timers/promises';
import { unlessThrows } from '../util/errors.ts';
import { isNfs, isOnNetwork, type Mount } from './clients/mounts.ts';
import type { Client } from './clients/client.ts';
import { hostsOfMount, isWithin, storageOf, type Storage } from './local-storage.ts';
import type { Server } from './targets.ts';

export interface Measured {
  clients: readonly Pick<Client, 'target' | 'serviceAddress' | 'folder'>[];
  servers: readonly Server[];
}

/** Returns the target or the server with which a folder of this computer would fail, if there is one. */
export async function measuredWith(
  storage: Storage,
  { clients, servers }: Measured,
): Promise<string | undefined> {
  for (const client of clients) {
    const { target, folder, serviceAddress } = client;
    const hosts = [serviceAddress ?? [], folder === undefined ? [] : hostsOfMount(folder.mount)].flat();
    if (await haveCommonHost(storage.hosts, hosts)) return target.text;
    if (folder !== undefined && isSameClusterDisk(storage, folder.mount)) return target.text;
    const path = pathOnThisComputer(client);
    if (path !== undefined && (await sharesFileSystem(storage, await storageOf(path)))) return target.text;
  }
  for (const { destination } of servers)
    if (await haveCommonHost(storage.hosts, [destination.replace(/^.*@/, '').toLowerCase()]))
      return destination;
  return undefined;
}

/** Returns the folder of a target if this computer is its client, or its NFS server. */
function pathOnThisComputer({
  target,
  folder,
  serviceAddress,
}: Measured['clients'][number]): string | undefined {
  if (folder === undefined) return undefined;
  const bootId = unlessThrows(() => readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim());
  const isClient = target.destination === undefined || folder.bootId === bootId;
  if (isClient && existsSync(folder.parent)) return folder.parent;
  const addresses = Object.values(unlessThrows(networkInterfaces) ?? {}).flatMap((each) => each ?? []);
  const isServer = isNfs(folder.mount) && addresses.some(({ address }) => address === serviceAddress);
  return isServer ? /:(\/.+)/.exec(folder.mount.source)?.[1] : undefined;
}

async function sharesFileSystem(storage: Storage, target: Storage): Promise<boolean> {
  if (isWithin(storage.path, target.path)) return true;
  const own = storage.fileSystem;
  const measured = target.fileSystem;
  if (own === undefined || own.device !== measured?.device) return false;
  if (isOnNetwork(measured.mount) || isWithin(own.innerPath, measured.innerPath)) return true;
  // The disks of the system itself are not a cluster's storage, so only the target's folder counts there.
  const ofSystem = await Promise.all(['/', '/tmp', tmpdir()].map(storageOf));
  return ofSystem.every(({ fileSystem }) => fileSystem?.device !== own.device);
}

/** A cluster file system such as GFS2 names no server, and its device may have another name on each node. */
function isSameClusterDisk({ fileSystem, hosts }: Storage, mount: Mount): boolean {
  return isOnNetwork(mount) && hosts.length === 0 && fileSystem?.mount.type === mount.type;
}

async function haveCommonHost(some: readonly string[], others: readonly string[]): Promise<boolean> {
  if (some.length === 0) return false;
  if (some.some((host) => others.includes(host))) return true;
  const [ours, theirs] = await Promise.all([addressesOf(some), addressesOf(others)]);
  return ours.some((address) => theirs.includes(address));
}

const lookupTimeoutMs = 3000;

async function addressesOf(hosts: readonly string[]): Promise<string[]> {
  const lookups = hosts.map((host) =>
    Promise.race([lookup(host, { all: true }).catch(() => []), pause(lookupTimeoutMs, [], { ref: false })]),
  );
  return (await Promise.all(lookups)).flat().map(({ address }) => address);
}
