import type { Cluster, Resource } from '../../lab/own-cluster/cluster.ts';
import { kindOf, movingWith, resourcesOf } from '../../lab/own-cluster/resources.ts';
import { valueOf } from '../../lab/own-cluster/source.ts';
import { NoTwinError, type Input } from './input.ts';
import { networksOf, type Networks } from './networks.ts';
import { serversOf, type Servers } from './servers.ts';
import { storageOf, type Storage } from './storage.ts';

/** The servers, networks and disks of a twin. */
export interface Layout extends Input {
  servers: Servers;
  /** Their names in the lab. */
  nodes: string[];
  /** The resource with the address that the clients use. */
  address: Resource;
  /** What moves with it, in the order of the start. */
  group: Resource[];
  networks: Networks;
  storage: Storage;
}

export function layoutOf(cluster: Cluster, input: Input): Layout {
  const servers = serversOf(cluster, input);
  const address = serviceAddress(input);
  const group = movingWith(input.configuration, address);
  const networks = networksOf(input, servers, address);
  const storage = storageOf(input, servers, networks, group);
  return { ...input, servers, nodes: servers.map(({ node }) => node), address, group, networks, storage };
}

function serviceAddress({ configuration, options, start, standIn }: Input): Resource {
  const ipOf = ({ params }: Resource): string => valueOf(params, 'ip') ?? '';
  const all = resourcesOf(configuration, 'address');
  const real = all.filter((each) => ipOf(each) !== '');
  const hasData = (address: Resource): boolean =>
    movingWith(configuration, address).some((each) => ['drbd', 'filesystem', 'lun'].includes(kindOf(each)));
  const chosen =
    options.address === undefined
      ? (real.find(hasData) ?? all[0])
      : all.find((each) => ipOf(each) === options.address);
  if (chosen === undefined)
    throw new NoTwinError(
      start,
      `the service address ${options.address === undefined ? '' : `${options.address} `}is missing; found ${
        resourcesOf(configuration)
          .map(({ id }) => id)
          .join(', ') || 'no resource'
      }`,
      'give the whole configuration, with its IPaddr2 or IPaddr',
    );
  if (real.length > 1 && options.address === undefined)
    standIn(
      chosen.at,
      `The clients use only ${ipOf(chosen)}; twin.address in lab.yaml chooses another address.`,
    );
  return chosen;
}
