// Decides what lab may say about the data of a service for which it has found no storage.
import { distinctBy } from '../../../util/distinct-by.ts';
import { memoised } from '../../../util/memoised.ts';
import type { Configuration, OwnCluster } from '../../cluster.ts';
import type { Resource } from '../../model/resource.ts';
import { isHarmless, measureCommands, softwareOfProgram, type Sighting } from '../../other-software.ts';
import { kindOf, managerOf, movingWith, resourcesOf, writableExports } from '../../resources.ts';
import { placeText, sourcesOf, type Line } from '../../source.ts';
import { softwareRunBy } from './files-of-resource.ts';
import { isStorage, keepsData, selfReplicating } from './keeps-data.ts';
import { checkedBy, uncommonProgramsOf } from './keepalived-programs.ts';

export type DataGap = Line & { remedy: string; role?: Sighting['role'] };

export const hasStorage = (configuration: Configuration): boolean =>
  resourcesOf(configuration).some(isStorage);

/**
 * Returns the signs of data that the audit does not follow to a disk. If there is one, the audit is
 * incomplete, and assumes of no service that it keeps no data.
 */
export const dataGapsOf = memoised((cluster: OwnCluster): readonly DataGap[] => {
  const [configuration] = cluster.configurations;
  const sightings = unexplainedSightings(cluster);
  const ofSightings = sightings.map((each) => ({ ...gapOfSighting(each), role: each.role }));
  // Other findings say that all resources are unknown, or that nothing seems to use DRBD.
  const hasOtherGap =
    managerOf(configuration) === undefined || configuration.drbd?.resources[0] !== undefined;
  if (hasOtherGap || hasStorage(configuration)) return ofSightings;
  const hasOwnSighting = ({ type, ownScript }: Resource): boolean =>
    sightings.some(({ name, at }) => at.file === ownScript?.file || name === softwareOfProgram(type)?.name);
  const services = servicesWithoutStorage(configuration).filter((each) => !hasOwnSighting(each));
  const gaps = [...ofSightings, ...distinctBy(services, ({ at }) => placeText(at)).map(gapOfService)];
  const hasGap = gaps.length > 0 || selfReplicating(configuration).length > 0;
  return hasGap ? gaps : [...gapsOfExports(configuration), ...gapsOfChecks(cluster)].slice(0, 1);
});

const softwareOf = (resources: readonly Resource[]): string[] =>
  resources.flatMap(({ type }) => softwareOfProgram(type)?.name ?? []);

/** Returns one sighting of each program that the cluster's own resources and storage do not account for. */
function unexplainedSightings({ configurations: [configuration], sightings }: OwnCluster): Sighting[] {
  const isDiskless = managerOf(configuration) !== undefined && !hasStorage(configuration);
  const hasBareAddress = resourcesOf(configuration, 'address').some(
    (address) => !movingWith(configuration, address).some(isStorage),
  );
  // A database that replicates itself has a finding of its own.
  const replicating = softwareOf(selfReplicating(configuration));
  const managed = resourcesOf(configuration).flatMap((each) => softwareRunBy(configuration, each));
  const onSharedDisk = hasLunOnDisk(configuration) ? softwareOf(resourcesOf(configuration, 'target')) : [];
  const counts = ({ role, name }: Sighting): boolean => {
    if (role === 'stateless' || replicating.includes(name) || onSharedDisk.includes(name)) return false;
    // Beside replicated or shared storage, a copy is probably a backup.
    return (
      role === 'cluster' || isDiskless || (role === 'store' && hasBareAddress && !managed.includes(name))
    );
  };
  const filesFirst = sightings.filter(counts).toSorted((a, b) => Number(b.isFile) - Number(a.isFile));
  const distinct = distinctBy(filesFirst, ({ name }) => name);
  // A vague sign adds nothing to a clear one, or to another vague one.
  const clear = distinct.filter(({ role }) => role !== 'unknown');
  return clear.length > 0 || replicating.length > 0 ? clear : distinct.slice(0, 1);
}

function gapOfSighting({ name, role, protocol, isFile, at }: Sighting): DataGap {
  const sign = isFile ? `This file belongs to ${name}` : `This line uses ${name}`;
  const remedy = `To test it, cause a failover during: ${measureCommands([protocol]).join('')}. Then accept this line in lab.yaml.`;
  switch (role) {
    case 'cluster':
      return { text: `${sign}, and lab does not check how that replicates or fails over`, at, remedy };
    case 'copier':
      return {
        text: `${sign}. lab has found no replicated or shared disk, and cannot tell whether this copies the data of the service`,
        at,
        remedy: `If it does, a failover loses what was not copied yet. If not, accept this line in lab.yaml.`,
      };
    case 'unknown':
      return {
        text: `This line ${name}. lab has found no replicated or shared disk, and cannot tell whether data has to move`,
        at,
        remedy: addStorage,
      };
    case 'storage':
      return {
        text: `${sign}, and lab does not check whether another server can take that storage over`,
        at,
        remedy,
      };
    default:
      return { text: `${sign}, and lab does not check how its data gets to the other server`, at, remedy };
  }
}

const hasLunOnDisk = (configuration: Configuration): boolean =>
  sourcesOf(configuration, 'verbatim').some(({ text }) => /^\s*(?:backing|direct)-store \/dev\//m.test(text));

function servicesWithoutStorage(configuration: Configuration): Resource[] {
  const replicating = selfReplicating(configuration);
  return resourcesOf(configuration).filter(
    (each) =>
      keepsData(each) !== 'no' &&
      !replicating.includes(each) &&
      !(kindOf(each) === 'target' && hasLunOnDisk(configuration)),
  );
}

const addStorage = `Add the files that mount or replicate its data. If it needs none, accept this line in lab.yaml.`;

function gapOfService(service: Resource): DataGap {
  const { id, type, at } = service;
  const name = id.includes(type) ? id : `${id} (${type})`;
  const hasData = keepsData(service) === 'yes' || softwareOfProgram(type) !== undefined;
  const doubt = hasData ? 'how its data gets to the other server' : 'whether it keeps data';
  return { text: `lab has found no storage for ${name}, and cannot tell ${doubt}`, at, remedy: addStorage };
}

function gapsOfExports(configuration: Configuration): DataGap[] {
  return writableExports(configuration).map(({ directory, at }) => ({
    text: `lab has found no storage for ${directory}, and cannot tell how its data gets to the other server`,
    at,
    remedy: addStorage,
  }));
}

/** The ports of the databases that each proxy is usually run for. */
const proxiedPorts: Readonly<Record<string, readonly string[]>> = {
  HAProxy: ['1433', '3306', '5432', '6379', '27017'],
  PgBouncer: ['5432'],
  ProxySQL: ['3306'],
  MaxScale: ['3306'],
};

/** A proxy may listen on the port of the database behind it. That another program runs there explains nothing. */
function isProxyFor({ role, name, ports }: Sighting, port: string): boolean {
  return role === 'stateless' && (ports ?? proxiedPorts[name] ?? []).includes(port);
}

/** keepalived often moves only addresses. Its checks and scripts then show what answers there. */
function gapsOfChecks({ configurations: [configuration], sightings }: OwnCluster): DataGap[] {
  const { programs, databasePorts } = checkedBy(configuration);
  const unknown = programs.filter(({ text }) => !isHarmless(text));
  const unexplainedPorts = databasePorts.filter(
    ({ text }) => !sightings.some((each) => isProxyFor(each, text)),
  );
  return [
    ...unknown.map(({ text, at }) => ({
      text: `keepalived watches ${text}. lab has found no storage for it, and cannot tell whether it keeps data`,
      at,
      remedy: addStorage,
    })),
    ...uncommonProgramsOf(configuration)
      .filter(({ text }) => !isHarmless(text))
      .map(({ text, at }) => ({
        text: `keepalived runs ${text}. lab does not know that program, and cannot tell whether the service keeps data`,
        at,
        remedy: addStorage,
      })),
    ...unexplainedPorts.map(({ text, at }) => ({
      text: `keepalived watches port ${text}, which is usually that of a database or a file server, and lab has found no storage for it`,
      at,
      remedy: addStorage,
    })),
  ];
}
