// Finds the supplied files that configure a service with data, and that lab does not read.
import { distinctBy } from '../../../util/distinct-by.ts';
import { memoised } from '../../../util/memoised.ts';
import type { Configuration, OwnCluster } from '../../cluster.ts';
import { mentionsIn, formatOfService, serviceFormats } from '../../formats/service-formats.ts';
import { isProcessList } from '../../input/sightings.ts';
import type { Resource } from '../../model/resource.ts';
import type { ServiceFile } from '../../model/service-file.ts';
import { isStore, softwareOfProgram } from '../../other-software.ts';
import { kindOf, movingWith, resourcesOf, serviceKinds, starts } from '../../resources.ts';
import { placeText, sourcesOf, statementsOf, type Line, type Unchecked } from '../../source.ts';
import { isOnClusterMount, isOnClusterStorage } from './chain.ts';
import { activatorsOf, isDrbdDevice } from './devices.ts';
import { filesOf, launchersOf, pathsInParams, softwareRunBy } from './files-of-resource.ts';
import { containerVolumesOf, isStorage, keepsData, managesStorage, selfReplicating } from './keeps-data.ts';
import { serviceSettingsOf } from './service-settings.ts';
import { checkByHand, mayBeLazy, unreadSettingsOf } from './unread-settings.ts';

/** `services` are the resources whose data is in doubt. */
export type ServiceGap = Unchecked & { services: Resource[] };

/** Matches the folders in which programs usually keep data. */
const dataFolder =
  /^\/(?:srv|data\d*|mnt|exports?|home|var\/(?:lib|spool|mail|www)|opt\/[^/]+\/data)(?:\/|$)/;
/** Matches those of them that no package uses. */
const chosenFolder = /^\/(?:srv|data\d*|mnt|exports?)\/(?!t?ftp$)/;

const reviewRemedy =
  'Check that it keeps the data on a disk that fails over, and that each write is flushed before it is confirmed. Then accept this line in lab.yaml.';

/** Returns what the files say, or may say, about the data of a service, and what lab has not checked. */
export const serviceGapsOf = memoised((cluster: OwnCluster): readonly ServiceGap[] => {
  const gaps = cluster.configurations.flatMap((configuration) => [
    ...serviceSettingsOf(configuration).flatMap((service) =>
      unreadSettingsOf(configuration, service).map((gap) => ({ ...gap, services: [service.resource] })),
    ),
    ...otherServicesOf(configuration).flatMap((resource) =>
      gapsOfResource(configuration, resource).map((gap) => ({ ...gap, services: [resource] })),
    ),
    ...strayLuns(configuration),
    ...unmanagedStores(cluster, configuration),
    ...unknownPrograms(cluster, configuration),
  ]);
  return distinctBy(gaps, ({ at }) => placeText(at));
});

const mayServe = (resource: Resource): boolean =>
  serviceKinds.includes(kindOf(resource)) ||
  (kindOf(resource) === 'other' && (!isStorage(resource) || managesStorage(resource)));

/** Returns the services for which lab has no reader. */
function otherServicesOf(configuration: Configuration): Resource[] {
  const replicating = selfReplicating(configuration);
  return resourcesOf(configuration).filter(
    (each) =>
      ['other', 'apache', 'nginx'].includes(kindOf(each)) && mayServe(each) && !replicating.includes(each),
  );
}

/** Returns true if lab reads a file, because a service of the cluster can only get it in that format. */
function hasReader(configuration: Configuration, { software }: ServiceFile): boolean {
  return serviceSettingsOf(configuration).some(({ format }) => format.software === software);
}

function gapsOfResource(configuration: Configuration, resource: Resource): Unchecked[] {
  const stray = strayFolderOf(configuration, resource);
  const outside = stray && {
    text: `The resource ${resource.id} uses ${stray.text}, and lab has found nothing that puts its data on a file system of the cluster`,
    at: stray.at,
    remedy: checkByHand,
  };
  if (keepsData(resource) === 'no') {
    // Beside a database, a web server may well have its pages on each server.
    const hasOtherUser = movingWith(configuration, resource).some(
      (each) => mayServe(each) && keepsData(each) !== 'no',
    );
    return outside === undefined || hasOtherUser ? [] : [outside];
  }
  const variables = launchersOf(configuration, resource).filter(
    ({ role, path }) => role === 'launcher' && !path.includes('.service'),
  );
  const unread = [
    ...filesOf(configuration, resource).filter((each) => !hasReader(configuration, each)),
    ...variables,
  ];
  const mentions = [
    ...resource.params.flatMap(({ value, at }) => mentionsIn({ text: value, at })),
    ...launchersOf(configuration, resource).flatMap((each) => each.mentions),
  ];
  return [
    // One file of each server is enough to show the gap.
    ...distinctBy(unread, ({ root }) => root).map((file) => ({
      text: `This file configures ${resource.id}, and lab does not read it`,
      at: file.at,
      remedy: reviewRemedy,
    })),
    ...mentions
      .filter((each) => mayBeLazy(formatOfService[each.service], each))
      .map(({ name, at }) => ({
        text: `The value of ${name} in this line may keep ${resource.id} from flushing its writes`,
        at,
        remedy: checkByHand,
      })),
    ...(outside === undefined || unread.length > 0 ? [] : [outside]),
  ];
}

/**
 * Returns a folder for data that the parameters or files of a resource name, if the resource moves with a mount
 * and they name nothing on one.
 */
export function strayFolderOf(configuration: Configuration, resource: Resource): Line | undefined {
  const hasMount = movingWith(configuration, resource).some(
    (each) => kindOf(each) === 'filesystem' || managesStorage(each),
  );
  if (!hasMount || starts(resource, 'nfs') || serviceFormats.some(({ service }) => starts(resource, service)))
    return undefined;
  const volumes = containerVolumesOf(resource)?.map((text) => ({ text, at: resource.at }));
  const files = [...launchersOf(configuration, resource), ...filesOf(configuration, resource)];
  const paths = [...(volumes ?? pathsInParams(resource)), ...files.flatMap((each) => each.paths)];
  if (paths.some(({ text }) => isOnClusterStorage(configuration, text))) return undefined;
  return paths.find(({ text }) => dataFolder.test(text) || !text.startsWith('/'));
}

/** Finds the LUNs of tgt's own files that are on none of the cluster's disks. */
function strayLuns(configuration: Configuration): ServiceGap[] {
  const services = resourcesOf(configuration).filter((each) => starts(each, 'target'));
  if (services.length === 0) return [];
  const isManaged = (path: string): boolean =>
    path.startsWith('/dev/')
      ? configuration.drbd === undefined || isDrbdDevice(path) || activatorsOf(configuration, path).length > 0
      : isOnClusterStorage(configuration, path);
  return sourcesOf(configuration, 'verbatim')
    .filter(({ file }) => file.includes('etc/tgt/'))
    .flatMap((source) => statementsOf(source))
    .flatMap(({ text, at }) => {
      const path = /^<?(?:backing|direct)-store\s+"?([^\s">]+)/.exec(text)?.[1];
      if (path === undefined || isManaged(path)) return [];
      return {
        text: `This LUN is on ${path}, which lab cannot trace to a disk of the cluster`,
        at,
        remedy: checkByHand,
        services,
      };
    });
}

/**
 * Finds the files of a database or a file server that no resource starts. A package that is only installed has
 * such files too, so there must be a sign of use.
 */
function unmanagedStores(
  { sightings, isWholeSystem }: OwnCluster,
  configuration: Configuration,
): ServiceGap[] {
  const resources = resourcesOf(configuration);
  const managed = new Set(resources.flatMap((each) => softwareRunBy(configuration, each)));
  const running = new Set(sightings.flatMap(({ name, at }) => (isProcessList(at.file) ? name : [])));
  const isOnlyCandidate = !isWholeSystem && !resources.some(mayServe);
  const isChosen = ({ text }: Line): boolean =>
    chosenFolder.test(text) || isOnClusterMount(configuration, text);
  const gaps = configuration.serviceFiles.flatMap(({ software, paths, mentions, at: start }) => {
    if (software === undefined || !isStore(software) || managed.has(software)) return [];
    const lazy = mentions.find((each) => mayBeLazy(formatOfService[each.service], each));
    const isInUse = isOnlyCandidate || running.has(software);
    const at = (paths.find(isChosen) ?? lazy)?.at ?? (isInUse ? start : undefined);
    if (at === undefined) return [];
    const text = `This file configures ${software}, but lab has found no resource that starts it, and does not check its data`;
    const remedy =
      'If it is no part of the service that fails over, accept this line in lab.yaml. Otherwise, add the files that start it.';
    return { text, at, remedy, services: resources.filter(isUnknownProgram), software };
  });
  return distinctBy(gaps, ({ software }) => software);
}

const isUnknownProgram = (resource: Resource): boolean =>
  kindOf(resource) === 'other' &&
  keepsData(resource) !== 'no' &&
  mayServe(resource) &&
  resource.type !== 'symlink' &&
  !serviceKinds.some((kind) => starts(resource, kind));

/** Finds the file of a program that lab does not know, if that program may be the cluster's service. */
function unknownPrograms(
  { sightings, isWholeSystem }: OwnCluster,
  configuration: Configuration,
): ServiceGap[] {
  const resources = resourcesOf(configuration);
  const services = resources.filter(
    (each) => isUnknownProgram(each) && softwareOfProgram(each.type) === undefined,
  );
  const hasKnownService = resources.some((each) => mayServe(each) && keepsData(each) !== 'no');
  if (isWholeSystem || (services.length === 0 && hasKnownService)) return [];
  const attributed = services.flatMap((each) => filesOf(configuration, each));
  // These have been read, e.g. as a part of keepalived's configuration, or have a finding of their own.
  const covered = new Set([...sourcesOf(configuration, 'verbatim'), ...attributed].map(({ file }) => file));
  const isOfKnownSoftware = ({ software, path }: ServiceFile): boolean =>
    software !== undefined || softwareOfProgram(/^\/etc\/([^/]+)\//.exec(path)?.[1] ?? '') !== undefined;
  const settings = new Set(
    configuration.serviceFiles.flatMap((each) =>
      each.role === 'settings' && !isOfKnownSoftware(each) ? each.file : [],
    ),
  );
  const sign = sightings.find(
    ({ role, at }) => role === 'unknown' && settings.has(at.file) && !covered.has(at.file),
  );
  if (sign === undefined) return [];
  const text = `This line ${sign.name}. lab does not read this file, and cannot tell whether it belongs to the service`;
  return [{ text, at: sign.at, remedy: reviewRemedy, services }];
}
