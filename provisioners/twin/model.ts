import type { Resource } from '../../lab/own-cluster/model/resource.ts';
import { kindOf, isBelow, type ResourceKind } from '../../lab/own-cluster/resources.ts';
import { placeText, valueOf } from '../../lab/own-cluster/source.ts';
import type { PhaseName } from '../../lab/results/phases.ts';
import type { PhaseMarker, Settings } from '../../lab/stack.ts';
import type { Daemon, FaultTargets } from '../../lab/stack/fault-targets.ts';
import { phase } from '../../lab/stack/phase-marker.ts';
import { numberSetting } from '../../lab/stack/settings.ts';
import type { ClusterModel, Manager, ServiceModel, Volume, ReplicaReader } from '../model/cluster-model.ts';
import { addressPart, mountPart, portPart } from '../model/parts.ts';
import { mountDaemon } from '../parts/nfs/service.ts';
import type { Design, TestedService } from './design.ts';
import { withSlowBoot } from './fencing/slow-boot.ts';
import { mountPointsOf, type Layout } from './layout/layout.ts';
import type { ManagerDesign } from './layout/manager-design.ts';
import { serverNamed } from './layout/servers.ts';
import { storageHelper } from './storage/shared-disks.ts';
import { backingDisk, minorsOf, drbdResourcesFor, imageOf, type Storage } from './layout/storage.ts';
import { posix } from 'node:path';
import { shellQuote } from '../../lab/util/programs/shell-quote.ts';
import { replicaReader } from '../model/replicas.ts';
import type { Records } from './services/service.ts';
import { drbdDefaultResyncMib } from '../../lab/software/drbd/timers.ts';
import { programOf } from './basics/known-service.ts';

export function modelOf(design: Design, settings: Settings): ClusterModel {
  const { manager, storage } = design;
  const [first, ...others] = design.testedServices;
  const isShared = storage.resources.length === 0 && storage.devices.length > 0;
  const helper = isShared ? storageHelper(design) : undefined;
  const mountPoints = design.testedServices.flatMap(({ layout }) => mountPointsOf(layout));
  const service = (tested: TestedService): ServiceModel => serviceOf(tested, design, settings);
  return {
    manager: managerOf(design, settings),
    volumes: volumesOf(design, settings),
    sharedDisk: helper === undefined ? undefined : { node: helper, dataDisk: backingDisk(0), mountPoints },
    services: [service(first), ...others.map(service)],
    ...(manager.health && { health: manager.health }),
  };
}

/**
 * Returns the model of the manager, with the server names in its events translated to the names that the lab
 * uses.
 */
function managerOf(design: Design, settings: Settings): Manager {
  const { manager, servers, topology } = design;
  const midUpgrade = midUpgradeOf(design);
  const model = withSlowBoot(manager.model(settings), settings);
  return {
    ...model,
    targets: { ...model.targets, ...(midUpgrade && { midUpgrade }) },
    networks: { ...model.networks, ...(topology.serialLines && { serialLine: true }) },
    parse: (line) => {
      const event = model.parse(line);
      // The subject of a resource event is a resource, even if a server has the same name.
      const server =
        event?.kind.startsWith('resource-') === true ? undefined : serverNamed(servers, event?.subject);
      return event === undefined || server === undefined ? event : { ...event, subject: server.node };
    },
  };
}

/** Returns an older and a newer server that can run the service, if there are both. One is the preferred server. */
function midUpgradeOf({ systemGroups, storage, manager }: Design): FaultTargets['midUpgrade'] {
  const candidates = [manager.preferred, ...storage.dataServers];
  const [older, newer] = systemGroups.map(({ servers }) => candidates.find((each) => servers.includes(each)));
  return older && newer && { older: older.node, newer: newer.node };
}

function volumesOf({ storage, networks, disagreements }: Design, settings: Settings): Volume[] {
  const drbd = (name: string, otherwise: number): number => Number(settings[`drbd.${name}`] ?? otherwise);
  return storage.resources.flatMap(({ name, options, hosts }) =>
    hosts.slice(0, 1).flatMap(({ address, port, volumes }) =>
      volumes.map(({ number, minor }) => ({
        resource: name,
        number,
        minor,
        servers: storage.dataServers.map(({ node }) => node),
        network:
          networks.all.find(({ addresses, aliases }) => [...addresses, ...aliases.flat()].includes(address))
            ?.name ?? 'cluster',
        drbdPort: port,
        dataDisk: backingDisk(minor),
        // ping-timeout is in tenths of a second.
        silenceMs: 1000 * drbd('ping-int', 10) + 100 * drbd('ping-timeout', 5),
        waitsForFencing:
          settings['drbd.fencing'] === 'resource-and-stonith' || disagreements.includes('drbd.fencing'),
        resyncSeconds: numberSetting(settings, 'drbd.size') / drbdDefaultResyncMib,
        lacksVerifyAlg: valueOf(options, 'verify-alg') === undefined,
      })),
    ),
  );
}

const daemonsOfUnits: Partial<Record<ResourceKind, Daemon>> = {
  samba: { process: 'smbd', service: 'smbd' },
  apache: { process: 'apache2', service: 'apache2' },
  target: { process: 'tgtd', service: 'tgt' },
};

function serviceOf(
  { layout, clientSetup }: TestedService,
  { manager, testedServices }: Design,
  settings: Settings,
): ServiceModel {
  const { networks, storage, group } = layout;
  const folders = mountPointsOf(layout);
  const isAmbiguous =
    testedServices.filter((each) => each.clientSetup.title === clientSetup.title).length > 1;
  return {
    title: isAmbiguous ? `${clientSetup.title} at ${networks.service}` : clientSetup.title,
    servers: storage.dataServers.map(({ node }) => node),
    clientNames: clientSetup.clients.map(({ name }) => name),
    addresses: [networks.service],
    network: 'cluster',
    tcpPort: clientSetup.port,
    path: '/',
    preferred: manager.preferred.node,
    minors: drbdResourcesFor(storage, group).flatMap(minorsOf),
    mountPoint: folders[0] ?? '',
    parts: [
      addressPart(networks.service),
      ...folders.map((each) => mountPart(each)),
      portPart(clientSetup.port),
    ],
    monitors: clientSetup.monitors?.(settings),
    packages: [],
    daemons: [
      ...(group.some((each) => ['nfs', 'export'].includes(kindOf(each))) ? [mountDaemon] : []),
      ...group
        .filter(({ agent }) => !agent.startsWith('ocf:'))
        .flatMap((each) => daemonsOfUnits[kindOf(each)] ?? []),
    ],
    starts: (on) => startsOf(layout, manager, on),
    clients: clientSetup.model(settings),
    readRecordsOnServers: clientSetup.records && storedRecords(layout, clientSetup.records),
  };
}

const phaseOfKind: Partial<Record<ResourceKind, PhaseName>> = {
  drbd: 'promote',
  volumes: 'mount',
  filesystem: 'mount',
};

/**
 * Returns the startup phases. Each ends once its last resource has started. Unmapped resources count towards
 * the next phase.
 */
function startsOf(layout: Layout, manager: ManagerDesign, on: string): PhaseMarker[] {
  const { group, address, serviceType } = layout;
  const nameOf = (resource: Resource): PhaseName | undefined => {
    if (resource === address) return 'address';
    if (serviceType.protocol === 'records' && resource === serviceType.resource) return 'serve';
    if (kindOf(resource) === 'portblock')
      return valueOf(resource.params, 'action') === 'unblock' ? 'unblock' : undefined;
    if (kindOf(resource) === 'other') return 'other-resources';
    return programOf(layout, resource)?.phase ?? phaseOfKind[kindOf(resource)];
  };
  return group.flatMap((resource) => {
    const name = nameOf(resource);
    if (name === undefined || group.findLast((each) => nameOf(each) === name) !== resource) return [];
    return phase(name, {
      on,
      ends: manager.started(resource),
      // A command in a keepalived script has no resource agent, so show its id instead.
      governedBy: `${resource.agent.startsWith('script:') ? resource.id : resource.type} (${placeText(resource.at)})`,
    });
  });
}

/**
 * Returns a function that reads the writers' data from the replicas or the shared disk, resolving the user's
 * mounts and LVs.
 */
function storedRecords(layout: Layout, records: Records): ReplicaReader {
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
      // A logical volume has a single segment, so its table is "0 <length> linear <device> <offset>", in
      // sectors.
      dataOffsetMib: Number(table?.split(' ')[4] ?? 0) / 2048,
      ...(mount && {
        mountPoint: mount.directory,
        // XFS refuses a second file system with the same UUID.
        snapshotMountOptions: mount.type === 'xfs' ? '-t xfs -o nouuid' : `-t ${mount.type}`,
      }),
    };
    // The script's working directory is the mounted snapshot. For a raw device, it reads the snapshot's block
    // device, `$snapshot`.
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
