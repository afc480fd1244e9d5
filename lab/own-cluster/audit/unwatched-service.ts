// Finds a service whose address moves only when the whole server fails.
import { listed } from '../../util/text/counted.ts';
import type { OwnCluster } from '../cluster.ts';
import { softwareOfProgram } from '../other-software.ts';
import { kindOf, managerOf, resourcesOf } from '../resources.ts';
import { programsOf } from './data/keepalived-programs.ts';
import { keepsData } from './data/keeps-data.ts';
import { hasStorage } from './data/unknown-data.ts';
import { finding, type AuditFinding } from './finding.ts';
import { serversOf, unknownLine, type Server } from './vrrp/servers.ts';
import { managers } from '../managers.ts';

/** A check that is misplaced, that no instance tracks, or that only some servers have, has a finding of its own. */
function mayCheckService({ keepalived }: Server): boolean {
  const { calls, processes, instances, virtualServers } = keepalived;
  const onlyPings = (programs: readonly { text: string }[]): boolean =>
    programs.length > 0 && programs.every(({ text }) => /^(?:(?:f|ar)?ping6?|exit)$/.test(text));
  const checks = calls.filter(({ option }) => option.name === 'script');
  const tracksOthers = instances.some(({ options }) =>
    options.some(({ name }) => /^(?:track_file|track_bfd|vrrp_script)$/.test(name)),
  );
  // A virtual_server checks its real servers itself.
  return (
    processes.length + virtualServers.length > 0 || tracksOthers || !checks.map(programsOf).every(onlyPings)
  );
}

function mayWatchService(cluster: OwnCluster): boolean {
  const [configuration] = cluster.configurations;
  if (managerOf(configuration) === 'keepalived') {
    const servers = serversOf(cluster);
    return unknownLine(servers, cluster) !== undefined || servers.some(mayCheckService);
  }
  const hasOthers = resourcesOf(configuration).some(
    (each) => !['address', 'ping', 'fence'].includes(kindOf(each)),
  );
  return hasOthers || configuration.cib?.isPartial === true;
}

/**
 * Returns the name of a service that the files show, if the cluster has no storage and nothing watches that
 * service. Without a service in sight, the servers may be routers, which need no check.
 */
export function unwatchedProgramOf(cluster: OwnCluster): string | undefined {
  const [configuration] = cluster.configurations;
  const hasAddress = resourcesOf(configuration, 'address').length > 0;
  if (!hasAddress || hasStorage(configuration) || mayWatchService(cluster)) return undefined;
  const sighted = (role: string) => cluster.sightings.find((each) => each.role === role)?.name;
  const started = resourcesOf(configuration).find(
    (each) => keepsData(each) !== 'no' || softwareOfProgram(each.type) !== undefined,
  );
  return sighted('stateless') ?? sighted('store') ?? started?.id;
}

const remedies = {
  keepalived: 'Define a vrrp_script that tests it, and name that in track_script on all servers.',
  pacemaker: 'Make it a resource with a monitor, and colocate the address with it.',
  heartbeat: 'Let mon or monit watch it, or use Pacemaker.',
};

export function unwatchedService(cluster: OwnCluster): AuditFinding[] {
  const program = unwatchedProgramOf(cluster);
  const [configuration] = cluster.configurations;
  const manager = managerOf(configuration);
  const addresses = resourcesOf(configuration, 'address');
  const at = (configuration.keepalived?.instances[0] ?? addresses[0])?.at;
  if (program === undefined || manager === undefined || at === undefined) return [];
  return [
    finding('unwatched', 'warning', at, {
      message: `${managers[manager].title} watches the servers, but not ${program}.`,
      consequence: `If it dies, its server keeps ${listed(addresses.map(({ id }) => id))}, and clients are refused unless another program restarts it.`,
      remedy: remedies[manager],
    }),
  ];
}
