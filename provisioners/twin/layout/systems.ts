// Chooses the release of Debian for each server.
import { debianReleaseOf } from '../../../lab/own-cluster/packaged-bugs.ts';
import { membersOf } from '../../../lab/own-cluster/resources.ts';
import { versionOf } from '../../../lab/own-cluster/versions.ts';
import { didYouMean } from '../../../lab/util/input/did-you-mean.ts';
import { inQuotes } from '../../../lab/util/errors.ts';
import { NoTwinError, type Input } from '../basics/input.ts';
import { systems, type System } from '../basics/system.ts';
import { serverNamed, type Server, type Servers } from './servers.ts';

/** The servers that run one system. */
export interface SystemGroup {
  system: System;
  servers: readonly Server[];
}

export interface ChosenSystems {
  /** The oldest system of any server. The clients and helpers run it too. */
  system: System;
  /** The oldest system comes first. A twin with more than one is in the middle of a rolling upgrade. */
  systemGroups: readonly SystemGroup[];
}

export const isMixed = ({ systemGroups }: ChosenSystems): boolean => systemGroups.length > 1;

export const nodesOf = ({ servers }: SystemGroup): string[] => servers.map(({ node }) => node);

/** Takes each server's system from lab.yaml, or else from its files if the servers differ, or else the usual one. */
export function chooseSystems(input: Input, servers: Servers): ChosenSystems {
  const named = namedSystems(input, servers);
  const areDifferent = new Set(servers.flatMap((server) => shownSystem(server) ?? [])).size > 1;
  const usual = usualSystem(input);
  const systemOf = (server: Server): System =>
    named.get(server) ?? (areDifferent ? shownSystem(server) : undefined) ?? usual;
  const systemGroups = Object.values(systems)
    .map((system) => ({ system, servers: servers.filter((server) => systemOf(server) === system) }))
    .filter((group) => group.servers.length > 0);
  const system = systemGroups[0]?.system ?? usual;
  ensureAgentsAreNewEnough(input, system);
  return { system, systemGroups };
}

function namedSystems({ options, mainFile }: Input, servers: Servers): Map<Server, System> {
  const { system = {} } = options;
  if (typeof system === 'string') return new Map(servers.map((server) => [server, systems[system]]));
  const named = new Map<Server, System>();
  for (const [name, systemName] of Object.entries(system)) {
    const server = serverNamed(servers, name);
    if (server === undefined) {
      const nodes = servers.map(({ node }) => node);
      const reason = `twin.system in lab.yaml names ${inQuotes(name)}, which is not a server of this cluster`;
      throw new NoTwinError(mainFile, reason, didYouMean(name, nodes));
    }
    named.set(server, systems[systemName]);
  }
  return named;
}

/** Returns the release that the files of a server show, if twins have it. */
function shownSystem({ configuration }: Server): System | undefined {
  return Object.values(systems).find(({ release }) => release === debianReleaseOf(configuration));
}

/** Returns Debian 12, unless the user's files need newer software or come from Pacemaker 3. */
function usualSystem(input: Input): System {
  const isFromPacemaker3 = parseInt(versionOf(input.configuration, 'Pacemaker') ?? '') >= 3;
  return systems[isFromPacemaker3 || refusalOfOlderAgent(input) !== undefined ? 'debian-13' : 'debian-12'];
}

/** Looks for a resource whose parameters Debian 12's agent rejects, but a later version (`since`) accepts. */
function refusalOfOlderAgent({ configuration }: Input) {
  return configuration.cib?.refusals.find(({ since }) => since !== undefined);
}

function ensureAgentsAreNewEnough(input: Input, oldest: System): void {
  const refusal = refusalOfOlderAgent(input);
  const [resource] = membersOf(input.configuration, refusal?.id ?? '');
  if (refusal === undefined || resource === undefined) return;
  const need = `${refusal.id} needs ${resource.type} of resource-agents ${refusal.since ?? ''} or later`;
  if (oldest.release === 12)
    throw new NoTwinError(
      resource.at,
      `${need}; the older agent in Debian 12 rejects its configuration with '${refusal.message}'`,
      'add the parameter that the agent asks for, or set twin.system to debian-13 in lab.yaml',
    );
  input.addCaveat(resource.at, `${need}, so the twin runs Debian 13.`);
}
