import type { Topology } from '../../lab/machines/topology.ts';
import type { Settings } from '../../lab/stack.ts';
import { fourMachines } from '../parts/cluster/machines.ts';
import { withSerialLine } from '../parts/heartbeat/heartbeat-media.ts';
import { howtoLayout } from '../parts/heartbeat/nfs-howto.ts';

export function topology(settings?: Settings): Topology {
  return withSerialLine(fourMachines('heartbeat, replication and NFS'), settings);
}

/** Names and paths of the current edition. */
export const layout = {
  ...howtoLayout,
  clientMountPoint: '/data',
} as const;
