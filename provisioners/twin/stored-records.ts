import { posix } from 'node:path';
import { isBelow } from '../../lab/own-cluster/resources.ts';
import { shellQuote } from '../../lab/util/shell-quote.ts';
import type { Stored } from '../model/cluster-model.ts';
import { replicaReader } from '../model/replicas.ts';
import type { Layout } from './layout.ts';
import type { Records } from './services/service.ts';
import { storageHelper } from './shared-disks.ts';
import { backingDisk, imageOf, type Storage } from './storage.ts';

/** Returns a function that reads the writers' data from the replicas or the shared disk, resolving the user's mounts and LVs. */
export function storedRecords(layout: Layout, records: Records): Stored {
  const { storage } = layout;
  return async (lab, active, writers, signal) => {
    const { mount, path } = mountOf(storage.mounts, records.path);
    const device = storage.devices.find((each) => each.path === (mount?.device ?? path));
    if (device === undefined) return { texts: [], unread: [`${path} is not on a replicated disk`] };
    const table =
      device.logical && (await lab.machine(active).exec(`dmsetup table ${device.path}`, { signal })).stdout;
    const replica = {
      // Without DRBD, the disk is shared, and is read on the machine that provides it.
      ...(storage.resources.length === 0
        ? { servers: [storageHelper(layout) ?? ''] }
        : { minor: device.minor, servers: storage.dataServers.map(({ node }) => node) }),
      dataImage: imageOf(backingDisk(device.minor)),
      // A logical volume has a single segment, so its table is "0 <length> linear <device> <offset>", in sectors.
      dataOffsetMib: Number(table?.split(' ')[4] ?? 0) / 2048,
      ...(mount && {
        mountPoint: mount.directory,
        // XFS refuses a second file system with the same UUID.
        snapshotMountOptions: mount.type === 'xfs' ? '-t xfs -o nouuid' : `-t ${mount.type}`,
      }),
    };
    // The script's working directory is the mounted snapshot. For a raw device, it reads the snapshot's block device, `$snapshot`.
    const pathInSnapshot =
      mount === undefined ? '$snapshot' : `"$PWD"/${shellQuote(posix.relative(mount.directory, path))}`;
    const read = replicaReader(replica, () => records.fromReplica(pathInSnapshot, writers));
    return await read(lab, active, writers, signal);
  };
}

/** Returns the mount that contains a path, and the path with any bind mounts resolved. */
export function mountOf(
  mounts: Storage['mounts'],
  path: string,
): { mount: Storage['mounts'][number] | undefined; path: string } {
  const [mount] = mounts
    .filter(({ directory }) => isBelow(path, directory))
    .sort((a, b) => b.directory.length - a.directory.length);
  const isBindMount = mount?.type === 'none';
  if (!isBindMount) return { mount, path };
  const others = mounts.filter((each) => each !== mount);
  return mountOf(others, posix.join(mount.device, posix.relative(mount.directory, path)));
}
