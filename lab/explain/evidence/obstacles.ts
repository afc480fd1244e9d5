import type { Inspection, OutageInspection } from '../../results/cluster/inspection.ts';
import { mayBlock } from './firewall.ts';
import { addressesOf, differencesAt, isOnEveryServer, type Difference } from './inspections.ts';
import type { Stall } from './stall.ts';
import { isReplicatedDevice } from '../../software/replications.ts';

/** Returns the mount points of the file systems that move with a service. */
export function serviceMountPoints(healthy?: Inspection | null): string[] {
  if (!healthy) return [];
  return Object.values(healthy.machines)
    .flatMap(({ mount = [] }) => mount)
    .filter((line) => isReplicatedDevice(line) || !isOnEveryServer(line, 'mount', healthy))
    .map((line) => line.split(' ')[1] ?? '')
    .filter((path) => !/^\/(?:boot\b.*)?$/.test(path));
}

export const isReadOnly = (options: string): boolean => /(?:^|,)(?:emergency_)?ro(?:,|$)/.test(options);

interface Situation {
  stall: Stall;
  inspection: OutageInspection;
  /** The server that should serve. */
  server: string;
}

/**
 * Returns a clause for each difference from the healthy cluster that stands in the way of the service's own
 * address, port or disk. Unlike a rule, it does not ask whether the client fails in a way that fits.
 */
export function obstaclesIn(situation: Situation): string[] {
  return differencesAt(situation.inspection, situation.stall)
    .filter(({ change }) => change === 'added')
    .flatMap(
      (each) => atAddress(each, situation) ?? atPort(each, situation) ?? atDisk(each, situation) ?? [],
    );
}

function atAddress({ machine, topic, line }: Difference, situation: Situation): string | undefined {
  const { stall, inspection, server } = situation;
  const addresses = stall.service?.addresses ?? [];
  const answers = inspection.machines[server];
  const own = answers?.address?.find((each) => addresses.includes(each.replace(/\/.*/, '')));
  if (own === undefined) return undefined;
  if (machine !== server) {
    const [address = ''] = topic === 'address' ? addressesOf({ address: [line] }) : [];
    return addresses.includes(address) ? `${machine} has the address ${address} too` : undefined;
  }
  const device = own.split(' ').at(-1) ?? '';
  if (topic === 'link' && line.startsWith(`${device} down `))
    return `${device} on ${server}, which has the service address, is down`;
  const port = stall.service?.port ?? null;
  const request = {
    direction: 'input',
    protocols: ['tcp', '6'],
    sources: [stall.cluster.clientAddresses[stall.client] ?? ''],
    destinations: addresses,
    destinationPorts: port === null ? undefined : [port],
  } as const;
  return topic === 'firewall' && mayBlock(line, request)
    ? `${server} has a new firewall rule (${line})`
    : undefined;
}

function atPort({ machine, topic, line }: Difference, { stall, server }: Situation): string | undefined {
  const [socket = '', ...program] = line.split(' ');
  if (machine !== server || topic !== 'listening' || !socket.endsWith(`:${stall.service?.port}`))
    return undefined;
  const healthy = Object.values(stall.inspections?.healthy?.machines ?? {}).flatMap(
    ({ listening = [] }) => listening,
  );
  const usual = healthy.find((each) => each.includes(`:${stall.service?.port} `));
  const [usualSocket, ...usualProgram] = usual?.split(' ') ?? [];
  if (usual === undefined) return undefined;
  if (program.join() !== usualProgram.join())
    return `${program.join(' ')} on ${server} listens on ${socket} instead of ${usualProgram.join(' ')}`;
  return /^(?:127\.|\[::1\])/.test(socket)
    ? `${program.join(' ')} on ${server} listens on ${socket} instead of ${usualSocket}`
    : undefined;
}

function atDisk({ machine, topic, line }: Difference, { stall, server }: Situation): string | undefined {
  const mountPoints = serviceMountPoints(stall.inspections?.healthy);
  const [, path = '', , options = ''] = line.split(' ');
  if (machine !== server) return undefined;
  if (topic === 'full' && mountPoints.includes(line)) return `${line} on ${server} is full`;
  return topic === 'mount' && mountPoints.includes(path) && isReadOnly(options)
    ? `${server} has mounted ${path} read-only`
    : undefined;
}
