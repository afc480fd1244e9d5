// Finds a place for a new folder on a service's disk. In the data directory of a database, a folder breaks the
// backups; in an export, clients can read and delete it. So a place needs evidence that nothing else uses it.
import { posix } from 'node:path';
import type { Configuration } from '../cluster.ts';
import type { Resource } from '../model/resource.ts';
import {
  exportsOf,
  isBelow,
  isInPlainClone,
  serviceKinds,
  kindOf,
  resourcesOf,
  startedBefore,
  type ResourceKind,
} from '../resources.ts';
import { valueOf } from '../source.ts';
import { keepsData } from './data/keeps-data.ts';

export type FolderPlace =
  | { mount: Resource; folder: string; why?: undefined }
  /** `why` is a clause, e.g. "db uses all of /var/lib/mysql". */
  | { mount?: undefined; folder?: undefined; why: string };

/** A file or folder, with everything below it. */
interface Tree {
  user: string;
  path: string;
}

/** @param service resources that move together */
export function privateFolder(
  configuration: Configuration,
  service: readonly Resource[],
  name: string,
): FolderPlace {
  const places = service
    .filter(isWritableMount)
    .map((mount) => placeOn(configuration, service, mount, posix.join(directoryOf(mount), name)));
  const [first = { why: 'the service has no writable file system' }] = places;
  return places.find(({ why }) => why === undefined) ?? first;
}

const directoryOf = ({ params }: Resource): string => valueOf(params, 'directory') ?? '';

function isWritableMount(resource: Resource): boolean {
  const directory = directoryOf(resource);
  const options = (valueOf(resource.params, 'options') ?? '').split(',');
  const isUsable = /^\/[\w./+-]+$/.test(directory) && !isBelow(directory, '/var/lib/nfs');
  return (
    kindOf(resource) === 'filesystem' && isUsable && !options.some((each) => /^(?:ro|r?bind)$/.test(each))
  );
}

function placeOn(
  configuration: Configuration,
  service: readonly Resource[],
  mount: Resource,
  folder: string,
): FolderPlace {
  const directory = directoryOf(mount);
  const trees = treesOf(configuration);
  const around = trees.find(({ path }) => isBelow(folder, path));
  if (around !== undefined) return { why: `${around.user} uses all of ${around.path}` };

  // Data that seems to lie elsewhere may be here, behind a link.
  const mounts = service.filter((each) => kindOf(each) === 'filesystem').map(directoryOf);
  const isLocated = (resource: Resource): boolean =>
    dataPathsOf(configuration, resource).some((path) => mounts.some((each) => isBelow(path, each)));
  const unknown = possibleUsers(configuration, service, mount).find((each) => !isLocated(each));
  if (unknown !== undefined)
    return { why: `your files do not show which part of ${directory} ${unknown.id} uses` };

  // A file system that no path leads into may be one directory of a service, such as the log of a database.
  const isDivided = trees.some(({ path }) => isBelow(path, directory));
  return isDivided ? { mount, folder } : { why: `your files do not show what ${directory} holds` };
}

/** Returns the exports, and every path in a parameter, whatever the agent calls it. */
function treesOf(configuration: Configuration): Tree[] {
  const inParams = resourcesOf(configuration).flatMap((resource) =>
    resource.params
      .filter(({ name }) => kindOf(resource) !== 'filesystem' || name === 'device')
      .flatMap(({ value }) => value.match(/(?<=^|[\s=,:'"]|(?<!\S)-\w)\/[^\s=,:'"]*/g) ?? [])
      .map((path) => ({ user: resource.id, path })),
  );
  return [
    ...exportsOf(configuration).map(({ directory }) => ({ user: 'an export', path: directory })),
    ...inParams,
  ];
}

/** Returns the resources that may use files of the disk that their parameters do not name. */
function possibleUsers(
  configuration: Configuration,
  service: readonly Resource[],
  mount: Resource,
): Resource[] {
  const cloned = resourcesOf(configuration, ...serviceKinds).filter(isInPlainClone);
  // What starts before the mount provides the disk, unless it is a server.
  const providers = startedBefore(configuration, mount).filter((each) => kindOf(each) === 'other');
  return [...service, ...cloned].filter((each) => mayUseFiles(each) && !providers.includes(each));
}

/** These use no files of the disk, or only those that their parameters name. */
const plainKinds: readonly ResourceKind[] = [
  ...(['address', 'portblock', 'ping', 'fence'] as const),
  ...(['drbd', 'volumes', 'filesystem', 'target', 'lun'] as const),
];

function mayUseFiles(resource: Resource): boolean {
  const kind = kindOf(resource);
  if (kind !== 'other') return !plainKinds.includes(kind);
  return resource.type !== 'symlink' && keepsData(resource) !== 'no';
}

/** Returns where a resource keeps or serves its data; nothing if that is in a file that lab does not read. */
function dataPathsOf(configuration: Configuration, resource: Resource): string[] {
  const kind = kindOf(resource);
  if (kind === 'nfs' || kind === 'export') return exportsOf(configuration).map(({ directory }) => directory);
  const isDatabase = (kind === 'mariadb' || kind === 'postgresql') && resource.agent.startsWith('ocf:');
  const path = isDatabase ? valueOf(resource.params, 'datadir', 'pgdata') : undefined;
  return path === undefined ? [] : [path];
}
