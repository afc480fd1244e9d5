import { audit } from '../../lab/own-cluster/audit/audit.ts';
import { differentSecrets } from '../../lab/own-cluster/audit/servers-differ.ts';
import { isGap, keepsFromStarting } from '../../lab/own-cluster/audit/finding.ts';
import type { Topology } from '../../lab/machines/topology.ts';
import type { OwnCluster } from '../../lab/own-cluster/cluster.ts';
import { collectHint } from '../../lab/own-cluster/input/no-configuration.ts';
import { memoised } from '../../lab/util/memoised.ts';
import {
  exportsWithClientList,
  managerOf,
  isPromotable,
  resourcesOf,
} from '../../lab/own-cluster/resources.ts';
import { valueOf, firstLineOf } from '../../lab/own-cluster/source.ts';
import type { TwinOptions } from '../../lab/own-cluster/twin-options.ts';
import { isUnknownStorage, selfReplicating } from '../../lab/own-cluster/audit/data/keeps-data.ts';
import { clusterFileSystems } from '../../lab/own-cluster/audit/storage.ts';
import { withAddressAndExport } from './layout/address-and-export.ts';
import type { Client } from './basics/client.ts';
import { heartbeatManager } from './heartbeat/manager.ts';
import { NoTwinError, type Input } from './basics/input.ts';
import { keepalivedManager } from './keepalived/manager.ts';
import { layoutOf, layoutFor, type Layout } from './layout/layout.ts';
import { topologyOf, clientsOf } from './machines/machines.ts';
import type { ManagerDesign } from './layout/manager-design.ts';
import { pacemakerManager } from './pacemaker/manager.ts';
import {
  ensureStorageIsKnown,
  ensureStorageScriptsRun,
  withoutUnusedDrbd,
} from './layout/storage-scripts.ts';
import { ensureSystemsCanMix } from './layout/mixed-limits.ts';
import { serversOf } from './layout/servers.ts';
import { chooseSystems, isMixed } from './layout/systems.ts';
import { addSystemCaveats } from './machines/system-caveats.ts';
import { reportUnusedOptions } from './layout/unused-options.ts';
import { ensureNotKinder, reportUnservedExports } from './layout/kinder.ts';
import { keepsNoData } from './layout/helpers.ts';
import { recordClientSetup, standInClientSetup, connectionClientSetup } from './services/request-clients.ts';
import type { ClientSetup } from './services/service.ts';
import { twinServices } from './services/twin-services.ts';
import { always } from './basics/occasions.ts';
import { editedCluster } from '../../lab/own-cluster/patch/edits/edited-cluster.ts';
import { changedSettingsOf } from '../../lab/own-cluster/patch/edits/setting-edits.ts';
import type { Settings } from '../../lab/stack.ts';

/** The parts of a twin that follow from the user's files. */
export interface Design extends Layout {
  topology: Topology;
  manager: ManagerDesign;
  /** The services that clients use. Scenarios target the first service. */
  testedServices: [TestedService, ...TestedService[]];
}

const managers = { pacemaker: pacemakerManager, heartbeat: heartbeatManager, keepalived: keepalivedManager };

const findingsOf = memoised((cluster: OwnCluster) => audit(cluster));

/** Returns a finding about an unfilled template value, or an error that keeps the cluster from starting. */
const obstacleIn = (cluster: OwnCluster) =>
  findingsOf(cluster).find(
    (each) =>
      each.id === 'placeholder' || keepsFromStarting(each) || (isGap(each) && each.preventsStart === true),
  );

/**
 * Derives a twin from the user's files.
 * @param values the settings that all servers get. What the audit would say about them is no obstacle, because
 *   users also try bad values
 * @throws NoTwinError if they lack something, or use an unsupported feature
 */
export function designOf(
  whole: OwnCluster,
  options: TwinOptions,
  values: Settings,
  addCaveat: Input['addCaveat'],
): Design {
  const given = withoutUnusedDrbd(whole, addCaveat);
  const obstacle = obstacleIn(given);
  if (obstacle !== undefined)
    throw new NoTwinError(obstacle, obstacle.message.replace(/\.$/, ''), obstacle.remedy);
  const [parseError] = given.unread;
  if (parseError !== undefined)
    throw new NoTwinError(parseError.at, parseError.reason, parseError.hint ?? '');
  const [gap] = given.unchecked;
  if (gap !== undefined && given.reactorFiles.length + resourcesOf(given.configurations[0]).length === 0)
    throw new NoTwinError(
      gap.at,
      'the resources are unknown, because lab could not read all of this file',
      collectHint,
    );
  for (const { text, at } of [
    ...given.unchecked,
    ...given.configurations.flatMap(({ keepalived }) => keepalived?.unchecked ?? []),
  ])
    addCaveat(at, `${text}, so the twin may differ from your cluster.`, {
      what: 'files that lab could not read completely',
      when: always,
    });
  for (const each of differentSecrets(given))
    addCaveat(each, `${each.message} The twin uses one secret, so it cannot show what that breaks.`, {
      what: 'one secret for all servers, although yours differ',
      when: always,
    });
  const unedited = withAddressAndExport(given, options, addCaveat);
  const cluster = editedCluster(unedited, values);
  const [configuration] = cluster.configurations;
  const { cib, haresources, keepalived, sources } = configuration;
  const mainFile = firstLineOf(
    cib?.source.file ?? haresources?.[0]?.at.file ?? keepalived?.source.file ?? sources[0]?.file,
  );
  ensureSupported(cluster);
  ensureStorageIsKnown(cluster);
  const kind = managerOf(configuration);
  if (kind === undefined)
    throw new NoTwinError(
      mainFile,
      `no file defines the cluster's resources (expected haresources, keepalived.conf, or the configuration of Pacemaker); lab found only these files: ${sources.map(({ file }) => file).join(', ')}`,
      collectHint,
    );
  const changed = changedSettingsOf(unedited.configurations[0], values);
  const input = { configuration, changed, options, mainFile, addCaveat, knownServices: twinServices };
  ensureStorageScriptsRun(input);
  ensureNotKinder(given, findingsOf(given), addCaveat);
  reportUnservedExports(input);
  const servers = serversOf(cluster, input);
  const systems = chooseSystems(input, servers);
  if (isMixed(systems)) ensureSystemsCanMix(input);
  addSystemCaveats(input, systems, managers[kind]);
  const layout = layoutOf(input, servers, systems);
  reportUnusedOptions(layout, given.configurations[0]);
  const testedServices = usedServices(layout);
  const clients = testedServices.flatMap(({ clientSetup }) => clientSetup.clients);
  const manager = managers[kind].designOf(layout);
  return { ...layout, testedServices, topology: topologyOf(layout, clients), manager };
}

export interface TestedService {
  /** The twin's layout, with the address, resource group and protocol of this service. */
  layout: Layout;
  clientSetup: ClientSetup;
}

/**
 * Returns each tested service with the setup of its clients. The first service has two clients, and each
 * additional service has one.
 */
function usedServices(layout: Layout): [TestedService, ...TestedService[]] {
  const clients = clientsOf(layout);
  const first = { layout, clientSetup: clientSetupOf(layout, clients.slice(0, 2)) };
  const further = layout.services.slice(1).flatMap((service, n) => {
    const view = layoutFor(layout, service);
    try {
      return { layout: view, clientSetup: clientSetupOf(view, clients.slice(n + 2, n + 3)) };
    } catch (error) {
      if (!(error instanceof NoTwinError)) throw error;
      layout.addCaveat(service.address.at, `${view.networks.service} is not tested: ${error.reason}.`);
      return [];
    }
  });
  return [first, ...further];
}

function clientSetupOf(layout: Layout, clients: Client[]): ClientSetup {
  const { protocol, resource } = layout.serviceType;
  const service = twinServices.find((each) => each.protocol === protocol);
  if (service !== undefined && resource !== undefined) return service.clientSetup(layout, clients, resource);
  if (protocol !== 'records') return connectionClientSetup(layout, clients, protocol === 'http');
  return (keepsNoData(layout.configuration) ? standInClientSetup : recordClientSetup)(layout, clients);
}

/** Throws if twins cannot run this kind of cluster. */
function ensureSupported({ configurations: [configuration], reactorFiles }: OwnCluster): void {
  const [reactorFile] = reactorFiles;
  if (reactorFile !== undefined && managerOf(configuration) === undefined)
    throw new NoTwinError(
      firstLineOf(reactorFile),
      'twins do not support drbd-reactor',
      'they run Pacemaker, heartbeat or keepalived',
    );
  const guest = resourcesOf(configuration).find(({ type }) =>
    /^(?:VirtualDomain|Xen|xendomains)$/.test(type),
  );
  const hasStorage = resourcesOf(configuration, 'filesystem', 'lun').length > 0;
  if (guest !== undefined && !hasStorage)
    throw new NoTwinError(
      guest.at,
      `${guest.id} is a virtual machine on a raw device, and twins keep their data on a file system or a LUN`,
      'the stack heartbeat-lenny-vm shows the failover of a virtual machine',
    );
  const unknown = resourcesOf(configuration).find(isUnknownStorage);
  if (unknown !== undefined && !hasStorage)
    throw new NoTwinError(
      unknown.at,
      `twins do not support ${unknown.type}`,
      'they keep data on ext4, XFS or a LUN',
    );
  const [withList] = exportsWithClientList(configuration);
  if (withList !== undefined)
    throw new NoTwinError(
      withList.at,
      `the clientspec of ${withList.id} is a list, for which Debian's exportfs agent exports nothing`,
      'use one exportfs resource for each client or network',
    );
  const { needs9 } = configuration.drbd ?? {};
  if (needs9 !== undefined)
    throw new NoTwinError(
      needs9.at,
      'this option needs DRBD 9, but twins run DRBD 8.4',
      'to test the cluster without this line, remove it from a copy of the files',
    );
  const [selfReplicator] = selfReplicating(configuration).filter(isPromotable);
  if (selfReplicator !== undefined && !hasStorage && resourcesOf(configuration, 'drbd').length === 0)
    throw new NoTwinError(
      selfReplicator.at,
      `${selfReplicator.id} replicates itself`,
      'twins keep data on DRBD or on a shared disk',
    );
  for (const { params, at } of resourcesOf(configuration, 'filesystem')) {
    const type = valueOf(params, 'fstype') ?? '';
    if (clusterFileSystems.includes(type))
      throw new NoTwinError(
        at,
        `twins do not support ${type}`,
        'they mount each file system on one server at a time',
      );
  }
}
