import type { Resource } from '../../lab/own-cluster/cluster.ts';
import { kindOf, type ResourceKind } from '../../lab/own-cluster/resources.ts';
import { placeText, valueOf } from '../../lab/own-cluster/source.ts';
import type { PhaseName } from '../../lab/results/phases.ts';
import type { PhaseMarker, Settings } from '../../lab/stack.ts';
import type { Daemon } from '../../lab/stack/fault-targets.ts';
import { phase } from '../../lab/stack/phase-marker.ts';
import { numberSetting } from '../../lab/stack/settings.ts';
import type { ClusterModel, Manager, ServiceModel, Volume } from '../model/cluster-model.ts';
import { addressPart, mountPart, portPart } from '../model/parts.ts';
import { drbdDefaultResyncMib } from '../parts/cluster/drbd.ts';
import { mountDaemon } from '../parts/nfs/service.ts';
import type { Design } from './design.ts';
import { foldersOf, type Layout } from './layout.ts';
import type { ManagerDesign } from './manager.ts';
import { serverNamed } from './servers.ts';
import type { UsedService } from './services/choose.ts';
import { storageHelper } from './shared-disks.ts';
import { backingDisk, minorsOf, replicatedFor } from './storage.ts';
import { storedRecords } from './stored-records.ts';

export function modelOf(design: Design, settings: Settings): ClusterModel {
  const { manager, storage } = design;
  const [first, ...further] = design.used;
  const isShared = storage.resources.length === 0 && storage.devices.length > 0;
  const helper = isShared ? storageHelper(design) : undefined;
  const mountPoints = design.used.flatMap(({ layout }) => foldersOf(layout));
  return {
    manager: managerOf(design, settings),
    volumes: volumesOf(design, settings),
    sharedDisk: helper === undefined ? undefined : { node: helper, dataDisk: backingDisk(0), mountPoints },
    services: [
      serviceOf(first, design, settings),
      ...further.map((each) => serviceOf(each, design, settings)),
    ],
    ...(manager.health && { health: manager.health }),
  };
}

/** Returns the model of the manager, with the server names in its events translated to the names that the lab uses. */
function managerOf({ manager, servers, topology }: Design, settings: Settings): Manager {
  const model = manager.model(settings);
  return {
    ...model,
    networks: { ...model.networks, ...(topology.serialLines && { serialLine: true }) },
    parse: (line) => {
      const event = model.parse(line);
      const server =
        event?.kind.startsWith('resource-') === true ? undefined : serverNamed(servers, event?.subject);
      return event === undefined || server === undefined ? event : { ...event, subject: server.node };
    },
  };
}

function volumesOf({ storage, networks }: Design, settings: Settings): Volume[] {
  const drbd = (name: string, otherwise: number): number => Number(settings[`drbd.${name}`] ?? otherwise);
  return storage.resources.flatMap(({ name, options, hosts }) =>
    hosts.slice(0, 1).flatMap(({ address, port, volumes }) =>
      volumes.map(({ number, minor }) => ({
        resource: name,
        number,
        minor,
        servers: storage.holders.map(({ node }) => node),
        network:
          networks.all.find(({ addresses, aliases }) => [...addresses, ...aliases.flat()].includes(address))
            ?.name ?? 'cluster',
        drbdPort: port,
        dataDisk: backingDisk(minor),
        // ping-timeout is in tenths of a second.
        silenceMs: 1000 * drbd('ping-int', 10) + 100 * drbd('ping-timeout', 5),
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
  { layout, usage }: UsedService,
  { manager, used }: Design,
  settings: Settings,
): ServiceModel {
  const { networks, storage, group } = layout;
  const folders = foldersOf(layout);
  const isAmbiguous = used.filter((each) => each.usage.title === usage.title).length > 1;
  return {
    title: isAmbiguous ? `${usage.title} at ${networks.service}` : usage.title,
    servers: storage.holders.map(({ node }) => node),
    clientNames: usage.clients.map(({ name }) => name),
    addresses: [networks.service],
    network: 'cluster',
    tcpPort: usage.port,
    path: '/',
    preferred: manager.preferred.node,
    minors: replicatedFor(storage, group).flatMap(minorsOf),
    mountPoint: folders[0] ?? '',
    parts: [addressPart(networks.service), ...folders.map((each) => mountPart(each)), portPart(usage.port)],
    monitors: usage.monitors?.(settings),
    packages: [],
    daemons: [
      ...(group.some((each) => ['nfs', 'export'].includes(kindOf(each))) ? [mountDaemon] : []),
      ...group
        .filter(({ agent }) => !agent.startsWith('ocf:'))
        .flatMap((each) => daemonsOfUnits[kindOf(each)] ?? []),
    ],
    starts: (on) => startsOf(layout, manager, on),
    clients: usage.model(settings),
    stored: usage.records && storedRecords(layout, usage.records),
  };
}

const phaseOfKind: Partial<Record<ResourceKind, PhaseName>> = {
  drbd: 'promote',
  volumes: 'mount',
  filesystem: 'mount',
  nfs: 'serve',
  samba: 'serve',
  apache: 'serve',
  nginx: 'serve',
  target: 'serve',
  export: 'export',
  lun: 'lun',
  mariadb: 'database',
  postgresql: 'database',
};

/** Each phase ends with the last resource that starts in it. A resource without a phase counts towards the next phase. */
function startsOf({ group, address, offer }: Layout, manager: ManagerDesign, on: string): PhaseMarker[] {
  const nameOf = (resource: Resource): PhaseName | undefined => {
    if (resource === address) return 'address';
    if (offer.use === 'records' && resource === offer.resource) return 'serve';
    if (kindOf(resource) === 'portblock')
      return valueOf(resource.params, 'action') === 'unblock' ? 'unblock' : undefined;
    return kindOf(resource) === 'other' ? 'other-resources' : phaseOfKind[kindOf(resource)];
  };
  return group.flatMap((resource) => {
    const name = nameOf(resource);
    if (name === undefined || group.findLast((each) => nameOf(each) === name) !== resource) return [];
    return phase(name, {
      on,
      ends: manager.started(resource),
      // A command in a script of keepalived has no agent that could be named.
      governedBy: `${resource.agent.startsWith('script:') ? resource.id : resource.type} (${placeText(resource.at)})`,
    });
  });
}
