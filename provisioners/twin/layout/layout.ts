import type { Resource } from '../../../lab/own-cluster/model/resource.ts';
import { kindOf, movingWith, resourcesOf } from '../../../lab/own-cluster/resources.ts';
import { valueOf } from '../../../lab/own-cluster/source.ts';
import { NoTwinError, type Input } from '../basics/input.ts';
import { isWithin } from '../basics/ipv4.ts';
import { networksOf, type Networks } from './networks.ts';
import type { Servers } from './servers.ts';
import type { ChosenSystems } from './systems.ts';
import { serviceTypeOf, type ServiceType } from './service-type.ts';
import { storageOf, type Storage } from './storage.ts';
import { disagreementsOf } from '../../../lab/own-cluster/patch/edits/tunables.ts';

/** A group of resources that moves between the servers as a unit. */
export interface TwinService {
  /** The resource with the address that the clients use. */
  address: Resource;
  /** The resources that move with the address, in start order. */
  group: Resource[];
  serviceType: ServiceType;
}

/**
 * A twin's servers, networks, disks and services. `address` and `group` belong to the main service, unless
 * `layoutFor` chose another.
 */
export interface Layout extends Input, ChosenSystems, TwinService {
  servers: Servers;
  /** The names of the servers in the lab. */
  nodes: string[];
  /** The main service, and up to three others that have data and that the clients can reach. */
  services: TwinService[];
  networks: Networks;
  storage: Storage;
  /** The settings on which the files disagree. Each server or resource keeps its own value. */
  disagreements: string[];
}

/** The number of services is limited, because each additional service needs its own client machine. */
const maxServices = 4;

export function layoutOf(input: Input, servers: Servers, systems: ChosenSystems): Layout {
  const { configuration, addCaveat } = input;
  const address = serviceAddress(input);
  const group = movingWith(configuration, address);
  const first = { address, group, serviceType: serviceTypeOf(input, group, input.options, 0) };
  const networks = networksOf(input, servers, address);
  const services = [first];
  for (const other of resourcesOf(configuration, 'address')) {
    const ip = ipOf(other);
    if (ip === '' || ip === ipOf(address)) continue;
    const members = movingWith(configuration, other);
    const isUsable = hasData(members) && !services.some((each) => each.group.includes(other));
    if (isUsable && services.length < maxServices && isWithin(networks.all[0], ip))
      services.push({
        address: other,
        group: members,
        serviceType: serviceTypeOf(input, members, {}, services.length),
      });
    else addCaveat(other.at, `${ip} is not tested. To test it, set twin.address to ${ip} in lab.yaml.`);
  }
  const storage = storageOf(input, servers, networks, group);
  const nodes = servers.map(({ node }) => node);
  const disagreements = disagreementsOf(
    configuration,
    servers.map((each) => each.configuration),
  );
  return { ...input, ...systems, ...first, servers, nodes, services, networks, storage, disagreements };
}

/** Returns a copy of the layout that describes `service` instead of the first service. */
export function layoutFor(layout: Layout, service: TwinService): Layout {
  return {
    ...layout,
    ...service,
    options: {},
    networks: { ...layout.networks, service: ipOf(service.address) },
  };
}

export function mountPointsOf({ storage, group }: Layout): string[] {
  return storage.mounts
    .filter(({ resource }) => group.includes(resource))
    .map(({ directory }) => directory.replace(/(?<=.)\/$/, ''));
}

export const ipOf = ({ params }: Resource): string => valueOf(params, 'ip') ?? '';

function hasData(group: readonly Resource[]): boolean {
  return group.some((each) => ['drbd', 'filesystem', 'lun'].includes(kindOf(each)));
}

function serviceAddress({ configuration, options, mainFile }: Input): Resource {
  // Prefer IPaddr and IPaddr2, because a cloud agent often only routes an address that IPaddr2 configures.
  const ipaddrRank = ({ type }: Resource): number => Number(type.startsWith('IPaddr'));
  const all = resourcesOf(configuration, 'address').toSorted((a, b) => ipaddrRank(b) - ipaddrRank(a));
  const chosen =
    options.address === undefined
      ? (all.find((each) => ipOf(each) !== '' && hasData(movingWith(configuration, each))) ?? all[0])
      : all.find((each) => ipOf(each) === options.address);
  if (chosen !== undefined) return chosen;
  const found = resourcesOf(configuration).map(({ id }) => id);
  throw new NoTwinError(
    mainFile,
    `the service address ${options.address === undefined ? '' : `${options.address} `}is missing; the resources are: ${found.join(', ') || 'none'}`,
    all.length === 0
      ? 'provide the complete configuration, or set twin.address in lab.yaml'
      : `set twin.address to ${all.map(ipOf).join(' or ')}`,
  );
}
