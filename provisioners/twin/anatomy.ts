import { kindOf, type ResourceKind } from '../../lab/own-cluster/resources.ts';
import type { Settings } from '../../lab/stack.ts';
import type { Anatomy, Daemon } from '../../lab/stack/fault-targets.ts';
import { drbdAnatomy, mountDaemon, mountsAgain } from '../parts/heartbeat/anatomy.ts';
import type { Design } from './design.ts';
import { backingDisk } from './storage-steps.ts';
import { minorsOf } from './storage.ts';

const daemonsOfUnits: Partial<Record<ResourceKind, Daemon>> = {
  apache: { process: 'apache2', service: 'apache2' },
  target: { process: 'tgtd', service: 'tgt' },
};

/** Returns what faults and operators act on. */
export function anatomyOf(
  { manager, networks, storage, topology, group, usage }: Design,
  settings: Settings,
): Anatomy {
  const [resource] = storage.resources;
  const [host] = resource.hosts;
  const own = manager.anatomy(settings);
  const { attach } = usage;
  const drbd = (name: string, otherwise: number): number => Number(settings[`drbd.${name}`] ?? otherwise);
  return {
    ...own,
    daemons: [
      ...own.daemons,
      ...(group.some((each) => ['nfs', 'export'].includes(kindOf(each))) ? [mountDaemon] : []),
      ...group
        .filter(({ agent }) => !agent.startsWith('ocf:'))
        .flatMap((each) => daemonsOfUnits[kindOf(each)] ?? []),
    ],
    networks: {
      service: 'cluster',
      replication:
        networks.all.find(({ addresses, aliases }) =>
          [...addresses, ...aliases.flat()].includes(host?.address ?? ''),
        )?.name ?? 'cluster',
      heartbeat: networks.all.filter(({ uses }) => uses.includes('heartbeat')).map(({ name }) => name),
      ...(topology.serialLines === undefined ? {} : { serialLine: true }),
    },
    replication: {
      ...drbdAnatomy({
        resource: resource.name,
        drbdPort: host?.port ?? 0,
        mountPoint: storage.mounts.find((mount) => group.includes(mount.resource))?.directory ?? '',
        dataDisk: backingDisk(minorsOf(resource)[0] ?? 0),
      }),
      // ping-timeout is in tenths of a second.
      silenceMs: 1000 * drbd('ping-int', 10) + 100 * drbd('ping-timeout', 5),
    },
    ...(attach === undefined ? {} : { clientReturns: mountsAgain((client) => attach(client, settings)) }),
  };
}
