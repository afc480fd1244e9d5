import { isIPv4 } from 'node:net';
import {
  isUnknownStorage,
  managesStorage,
  selfReplicating,
} from '../../../lab/own-cluster/audit/data/keeps-data.ts';
import type { Configuration } from '../../../lab/own-cluster/cluster.ts';
import { quorumDeviceOf, sbdOf } from '../../../lab/own-cluster/fencing.ts';
import { usesDrbd } from '../../../lab/own-cluster/audit/coverage.ts';
import { deviceOf } from '../../../lab/own-cluster/audit/data/devices.ts';
import { allMountsOf, kindOf, resourcesOf, type ResourceKind } from '../../../lab/own-cluster/resources.ts';
import { optionOf } from '../../../lab/own-cluster/source.ts';
import { resolved } from '../basics/hosts-file.ts';
import { NoTwinError, plainWord, type Input } from '../basics/input.ts';
import { isWithin } from '../basics/ipv4.ts';
import { lunsOf } from './iscsi-luns.ts';
import type { Servers } from './servers.ts';
import type { Network } from './network.ts';

/**
 * A machine that is neither server nor client. It has the same network cards as a server, so that both can be
 * cloned from the same booted machine.
 */
export interface Helper {
  job: 'quorum' | 'storage';
  name: string;
  /** One address for each network. */
  addresses: string[];
  /** The network over which the servers reach the helper. */
  network: string;
  /**
   * Set if the user's files give the helper an address behind a router. The servers reach that address
   * through the first network.
   */
  routed?: string;
}

/** Returns whether the file systems and LUNs are on shared disks, which is assumed if no file mentions DRBD. */
export function hasSharedData(configuration: Configuration): boolean {
  if (configuration.drbd !== undefined || usesDrbd(configuration)) return false;
  const devices = [
    ...allMountsOf(configuration).map((each) => deviceOf(each) ?? ''),
    ...lunsOf({ configuration }).map(({ path }) => path),
  ];
  return devices.length > 0 && !devices.some((device) => device.includes('drbd'));
}

/**
 * Returns whether none of the cluster's resources needs a disk. Returns false if keepalived.conf names a
 * script (other than a health check) that the user did not provide, because that script might mount a disk.
 */
export function keepsNoData(configuration: Configuration): boolean {
  const { drbd, keepalived } = configuration;
  const checks = keepalived?.checks.map(({ options }) => optionOf(options, 'script')?.at) ?? [];
  return (
    drbd === undefined &&
    resourcesOf(configuration).every(
      (each) => disklessKinds.includes(kindOf(each)) && !isUnknownStorage(each) && !managesStorage(each),
    ) &&
    selfReplicating(configuration).length === 0 &&
    (keepalived?.scripts ?? []).every(({ at, source }) => source !== undefined || checks.includes(at))
  );
}

const disklessKinds: readonly ResourceKind[] = [
  'address',
  'apache',
  'nginx',
  'ping',
  'portblock',
  'fence',
  'other',
];

export function hasStorageHelper(configuration: Configuration): boolean {
  return hasSharedData(configuration) || (sbdOf(configuration)?.disks.length ?? 0) > 0;
}

/**
 * Returns the helper machines that the twin needs: a quorum device, a storage server, both or neither.
 * @param hosts the map of host names to addresses; the name of the quorum device is added to it
 * @param take reserves and returns a free address in a network
 */
export function helpersOf(
  input: Input,
  servers: Servers,
  networks: readonly Network[],
  hosts: Map<string, string>,
  take: (base: string, prefix: number) => string,
): Helper[] {
  const helper = (job: Helper['job'], network: Network | undefined, ownAddress?: string): Helper => ({
    job,
    name: servers.some(({ node }) => node === job) ? `lab-${job}` : job,
    addresses: networks.map(
      (each) => (each === network ? ownAddress : undefined) ?? take(each.addresses[0] ?? '', each.prefix),
    ),
    network: network?.name ?? 'cluster',
  });
  const storage = hasStorageHelper(input.configuration) ? [helper('storage', networks.at(-1))] : [];
  const device = quorumDeviceOf(input.configuration);
  if (device === undefined) return storage;
  if (device.host === undefined)
    throw new NoTwinError(
      device.at,
      'the quorum device has no host',
      "twins support only quorum devices with 'model: net'; add net { host: <address> } to the device section",
    );
  const address = resolved(input, device.host.value);
  if (address.includes(':'))
    throw new NoTwinError(device.host.at, `'${address}' is not an IPv4 address`, 'twins have only IPv4');
  const network = isIPv4(address) ? networks.find((each) => isWithin(each, address)) : undefined;
  const quorum = {
    ...helper('quorum', network, address),
    ...(isIPv4(address) && network === undefined && { routed: address }),
  };
  if (!isIPv4(device.host.value))
    hosts.set(
      plainWord(device.host.value, 'the name', device.host.at),
      isIPv4(address) ? address : (quorum.addresses[0] ?? ''),
    );
  return [quorum, ...storage];
}
