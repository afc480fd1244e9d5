import { posix } from 'node:path';
import { isBelow } from '../../lab/own-cluster/resources.ts';
import { valueOf } from '../../lab/own-cluster/source.ts';
import type { WriterData } from '../../lab/probe.ts';
import type { ReadBackResult } from '../../lab/stack.ts';
import { shellQuote } from '../../lab/util/shell-quote.ts';
import { compareReplicas } from '../parts/cluster/compare-replicas.ts';
import { withoutReplicas } from '../parts/cluster/read-back.ts';
import { readReplicas } from '../parts/cluster/replicas.ts';
import type { Reachable } from '../parts/cluster/servers.ts';
import type { Design } from './design.ts';
import { active, replicated } from './state.ts';
import { backingDisk, imageOf } from './storage-steps.ts';
import type { Storage } from './storage.ts';

/** Reads the records of each client by the other one through the service, and from both replicas. Then DRBD compares the replicas. */
export async function readBack(
  design: Design,
  lab: Reachable,
  writers: readonly WriterData[],
  signal: AbortSignal,
): Promise<ReadBackResult> {
  const { records, clients } = design.usage;
  const byClients: ReadBackResult['texts'] = [];
  for (const writer of writers) {
    const reader = clients.find(({ name }) => name !== writer.client)?.name;
    if (records === undefined || reader === undefined) continue;
    const { stdout } = await lab
      .machine(reader)
      .exec(`set -e; ${records.read(writer)}`, { timeoutMs: 180_000, signal });
    byClients.push({ client: writer.client, reader: `client ${reader}`, text: `${stdout}\n` });
  }
  const servers = await active(design, lab);
  const [server, ...more] = servers;
  if (server === undefined || more.length > 0) return withoutReplicas(byClients, servers);
  const { texts, unread } = await fromReplicas(design, lab, server, writers, signal);
  return { texts: [...byClients, ...texts], unread, replicas: await compareAll(design, lab, server, signal) };
}

async function fromReplicas(
  { usage: { records }, storage }: Design,
  lab: Reachable,
  server: string,
  writers: readonly WriterData[],
  signal: AbortSignal,
): ReturnType<typeof readReplicas> {
  if (records === undefined) return { texts: [], unread: [] };
  const { mount, path } = mountOf(storage.mounts, records.path);
  const device = storage.devices.find((each) => each.path === (mount?.device ?? path));
  if (device === undefined) return { texts: [], unread: [`${path} is not on a replicated disk`] };
  const table =
    device.logical && (await lab.machine(server).exec(`dmsetup table ${device.path}`, { signal })).stdout;
  const volume = {
    minor: device.minor,
    dataImage: imageOf(backingDisk(device.minor)),
    // A logical volume is one piece: "0 <length> linear <device> <offset>", in sectors.
    dataOffsetMib: Number(table?.split(' ')[4] ?? 0) / 2048,
    ...(mount && {
      mountPoint: mount.directory,
      // XFS refuses a second file system with the same UUID.
      copyMount: mount.type === 'xfs' ? '-t xfs -o nouuid' : `-t ${mount.type}`,
    }),
  };
  const place =
    mount === undefined ? '$snapshot' : `"$PWD"/${shellQuote(posix.relative(mount.directory, path))}`;
  return await readReplicas(lab, server, volume, writers, records.fromReplica(place, writers), signal);
}

/** Returns the file system with a path, and the path on it, which differs behind a bind mount. */
export function mountOf(
  mounts: Storage['mounts'],
  path: string,
): { mount: Storage['mounts'][number] | undefined; path: string } {
  const [mount] = mounts
    .filter(({ directory }) => isBelow(path, directory))
    .sort((a, b) => b.directory.length - a.directory.length);
  if (mount?.type !== 'none') return { mount, path };
  const others = mounts.filter((each) => each !== mount);
  return mountOf(others, posix.join(mount.device, posix.relative(mount.directory, path)));
}

/** Returns the result for the first volume that is not identical, or for the last one. */
async function compareAll(
  design: Design,
  lab: Reachable,
  server: string,
  signal: AbortSignal,
): Promise<ReadBackResult['replicas']> {
  const { problem } = await replicated(design, lab);
  if (problem !== undefined) return { notCompared: problem };
  let replicas: ReadBackResult['replicas'] = null;
  for (const { name, options, hosts } of design.storage.resources)
    for (const { number, minor } of hosts[0]?.volumes ?? []) {
      if (valueOf(options, 'verify-alg') === undefined)
        await lab
          .machine(server)
          .exec(`drbdadm net-options --verify-alg=crc32c ${name}`, { allowFailure: true, signal });
      replicas = await compareReplicas(lab, server, { resource: `${name}/${number}`, minor }, signal);
      if (replicas === null || !('identical' in replicas) || !replicas.identical) return replicas;
    }
  return replicas;
}
