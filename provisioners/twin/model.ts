import type { Resource } from '../../lab/own-cluster/cluster.ts';
import { kindOf, type ResourceKind } from '../../lab/own-cluster/resources.ts';
import { placeText, valueOf } from '../../lab/own-cluster/source.ts';
import type { PhaseName } from '../../lab/results/phases.ts';
import type { PhaseMarker, Settings } from '../../lab/stack.ts';
import type { Daemon } from '../../lab/stack/fault-targets.ts';
import { phase } from '../../lab/stack/phase-marker.ts';
import { numberSetting } from '../../lab/stack/settings.ts';
import type { ClusterModel, Manager, Service, Volume } from '../model/cluster-model.ts';
import { addressPart, mountPart, portPart } from '../model/parts.ts';
import { slowestResyncMib } from '../parts/cluster/drbd.ts';
import { mountDaemon } from '../parts/nfs/service.ts';
import type { Design } from './design.ts';
import { serverNamed } from './servers.ts';
import { backingDisk } from './storage-steps.ts';
import { minorsOf } from './storage.ts';
import { storedRecords } from './stored-records.ts';

/** Describes the twin as a cluster. */
export function modelOf(design: Design, settings: Settings): ClusterModel {
  const [first, ...further] = volumesOf(design, settings);
  if (first === undefined) throw new TypeError('a twin has a DRBD device');
  return {
    manager: managerOf(design, settings),
    volumes: [first, ...further],
    services: [serviceOf(design, settings)],
  };
}

/** Events name the servers as the lab does. */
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
        network:
          networks.all.find(({ addresses, aliases }) => [...addresses, ...aliases.flat()].includes(address))
            ?.name ?? 'cluster',
        drbdPort: port,
        dataDisk: backingDisk(minor),
        // ping-timeout is in tenths of a second.
        silenceMs: 1000 * drbd('ping-int', 10) + 100 * drbd('ping-timeout', 5),
        resyncSeconds: numberSetting(settings, 'drbd.size') / slowestResyncMib,
        lacksVerifyAlg: valueOf(options, 'verify-alg') === undefined,
      })),
    ),
  );
}

const daemonsOfUnits: Partial<Record<ResourceKind, Daemon>> = {
  apache: { process: 'apache2', service: 'apache2' },
  target: { process: 'tgtd', service: 'tgt' },
};

function serviceOf(design: Design, settings: Settings): Service {
  const { manager, networks, storage, group, usage } = design;
  const folders = storage.mounts
    .filter(({ resource }) => group.includes(resource))
    .map(({ directory }) => directory);
  return {
    title: usage.title,
    addresses: [networks.service],
    network: 'cluster',
    tcpPort: usage.port,
    path: '/',
    preferred: manager.preferred.node,
    minors: minorsOf(storage.resources[0]),
    mountPoint: folders[0] ?? '',
    parts: [
      addressPart(networks.service),
      ...folders.map((each) => mountPart(each.replace(/\/$/, ''))),
      portPart(usage.port),
    ],
    monitors: usage.monitors?.(settings),
    packages: [],
    daemons: [
      ...(group.some((each) => ['nfs', 'export'].includes(kindOf(each))) ? [mountDaemon] : []),
      ...group
        .filter(({ agent }) => !agent.startsWith('ocf:'))
        .flatMap((each) => daemonsOfUnits[kindOf(each)] ?? []),
    ],
    starts: (on) => startsOf(design, on),
    clients: usage.model(settings),
    stored: usage.records && storedRecords(storage, usage.records),
  };
}

const phaseOfKind: Partial<Record<ResourceKind, PhaseName>> = {
  drbd: 'promote',
  volumes: 'mount',
  filesystem: 'mount',
  nfs: 'serve',
  apache: 'serve',
  nginx: 'serve',
  target: 'serve',
  export: 'export',
  lun: 'lun',
  mariadb: 'database',
  postgresql: 'database',
};

/** Each phase ends with the last resource that starts in it. A resource without a phase counts for the next one. */
function startsOf({ group, address, manager }: Design, on: string): PhaseMarker[] {
  const nameOf = (resource: Resource): PhaseName | undefined => {
    if (resource === address) return 'address';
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
      governedBy: `${resource.type} (${placeText(resource.at)})`,
    });
  });
}
