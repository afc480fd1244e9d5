import { clientsOf, type Topology } from '../../lab/machines/topology.ts';
import type { Platform } from '../../lab/machines/platforms/platform.ts';
import type { MeasuredService, Monitor, Secrets, Settings, Stack } from '../../lab/stack.ts';
import { addressAsReplica } from '../../lab/stack/address-watch.ts';
import { drbdEvents } from '../../lab/software/drbd/log.ts';
import { common } from '../parts/cluster/machines.ts';
import { mountEvents } from '../../lab/software/linux/mount-events.ts';
import { parseKernelLine } from '../../lab/software/linux/log.ts';
import { followLogs } from '../parts/guest/logging.ts';
import { systemOf, versionsOf } from '../parts/guest/system.ts';
import type { ClusterModel, Reachable, ServiceModel } from './cluster-model.ts';
import { targetsOf } from './fault-targets.ts';
import { healthOf, activeServers, redundant, serverNames, withOnlyClientsOf } from './server-state.ts';
import { completePlan, withReservedSpace, type PlanContent } from './plan.ts';
import { readBack } from './read-back.ts';
import { takeoverBudget, takeoverPhases, takeoverTiming, timeoutsOf, waitsOf } from './takeover.ts';

export interface StackDescription extends Pick<
  Stack,
  'name' | 'title' | 'settings' | 'recommended' | 'validate' | 'needs' | 'twin'
> {
  secretNames?: readonly string[];
  /** The machines and networks. Settings may add cables, but no machines. */
  topology: (settings?: Settings) => Topology;
  /** The guest operating system (default: chosen by the setting `system`). */
  platform?: Platform;
  plan: (settings: Settings, secrets: Secrets) => PlanContent;
  cluster: (settings: Settings) => ClusterModel;
}

/**
 * Builds a stack from a description. Its health, state, phases, budgets, read-back and fault targets are
 * derived from `cluster`.
 */
export function stackOf({ topology, platform, plan, cluster, ...described }: StackDescription): Stack {
  const defaultModel = cluster(
    Object.fromEntries(described.settings.map(({ name, defaults }) => [name, defaults.current])),
  );
  const { manager, volumes, services, packages = [], files = [] } = defaultModel;
  const [{ addresses, network, tcpPort, path, preferred }] = services;
  const furtherAddresses = services.flatMap((each) => each.addresses).slice(1);
  const drbdFiles = new Set(volumes.map(({ resource }) => `/etc/drbd.d/${resource}.res`));
  const logFiles = ['/var/log/syslog', common.kernelLog, ...manager.files, ...drbdFiles, ...files];
  return {
    secretNames: [],
    ...described,
    topology,
    platform: (settings) => platform ?? systemOf(settings),
    plan: (settings, secrets) => {
      const head = { stack: described.name, edition: 'current', settings } as const;
      return withReservedSpace(completePlan(plan(settings, secrets), topology(settings), head), logFiles);
    },
    faultTargets: (settings) => targetsOf(cluster(settings)),
    service: () => ({
      address: addresses[0],
      ...(furtherAddresses.length > 0 && { furtherAddresses }),
      network,
      tcpPort,
      path,
    }),
    preferredActive: () => preferred,
    health: (lab, settings, options) => healthOf(cluster(settings), lab, options),
    active: (lab) => activeServers(lab, services[0]),
    redundant: (lab) => redundant(lab, defaultModel),
    monitors: (lab, settings) => monitorsOf(cluster(settings), lab),
    services: (settings) => measuredServices(cluster(settings)),
    manager: (settings) => cluster(settings).manager,
    phases: (takeover, settings) => takeoverPhases(cluster(settings), takeover),
    budget: (takeover, settings) => takeoverBudget(cluster(settings), takeover),
    timing: (takeover, settings) => takeoverTiming(cluster(settings), takeover),
    timeouts: (settings) => timeoutsOf(cluster(settings)),
    waits: (settings) => waitsOf(cluster(settings)),
    readBack: (lab, writers, settings, signal) => readBack(cluster(settings), lab, writers, signal),
    versionsCommand: versionsOf([
      ...new Set([
        ...manager.packages,
        'drbd-utils',
        ...services.flatMap((each) => each.packages),
        ...packages,
      ]),
      'chrony',
      'rsyslog',
    ]),
    logFiles,
  };
}

function measuredServices(model: ClusterModel): ReturnType<Stack['services']> {
  const [first, ...others] = model.services;
  return [measuredService(first, model), ...others.map((service) => measuredService(service, model))];
}

function measuredService(service: ServiceModel, model: ClusterModel): MeasuredService {
  return {
    title: service.title,
    address: service.addresses[0],
    tcpPort: service.tcpPort,
    subjects: model.volumes
      .filter(({ minor }) => service.minors.includes(minor))
      .flatMap(({ resource, minor }) => [resource, `drbd${minor}`])
      .concat(service.addresses, service.mountPoint, service.path),
    clients: service.clientNames ?? [],
    workload: service.clients.workload,
    budget: (takeover) => takeoverBudget(model, takeover, service),
  };
}

/**
 * Follows DRBD, the kernel and the manager on each server, and whatever the services and their clients
 * report.
 */
function monitorsOf(
  { manager, volumes, sharedDisk, services, monitors = [] }: ClusterModel,
  lab: Reachable,
): Monitor[] {
  const parse: Monitor['parse'] = (line) => parseKernelLine(line) ?? manager.parse(line);
  const servers = serverNames(lab);
  return [
    ...services.flatMap((service) =>
      serverNames(lab, service).flatMap((name) => service.monitors?.(name) ?? []),
    ),
    ...servers.flatMap((name) => [
      ...(volumes.some((volume) => serverNames(lab, volume).includes(name)) ? [drbdEvents(name)] : []),
      ...(sharedDisk === undefined ? [] : [mountEvents(name, sharedDisk.mountPoints)]),
      // Without any storage, acquiring the service address counts as a promotion.
      ...(volumes.length === 0 && sharedDisk === undefined
        ? [addressAsReplica(name, services[0].addresses[0])]
        : []),
      followLogs(name, [...manager.logs, common.kernelLog], parse),
    ]),
    ...services.flatMap((service) =>
      clientsOf(withOnlyClientsOf(service, lab).topology).flatMap(
        ({ name }) => service.clients.monitors?.(name) ?? [],
      ),
    ),
    ...monitors,
  ];
}
