// Finds what the files seem to say about a database or Samba, but what lab cannot be sure that the service reads.
import { distinctBy } from '../../../util/distinct-by.ts';
import type { Configuration } from '../../cluster.ts';
import type { ServiceFormat } from '../../formats/service-format.ts';
import { placeText, type Line, type Option, type Unchecked } from '../../source.ts';
import { allMountsOf, isInNoClone } from '../../resources.ts';
import { isOnClusterStorage } from './chain.ts';
import {
  hasSetup,
  isLazy,
  serviceSettingsOf,
  unsafeSettingsOf,
  type ServiceSettings,
} from './service-settings.ts';

/** Matches the folders in which packages keep data unless somebody chooses another one. */
const stockFolder = /^\/(?:var|usr|home|tmp|run)(?:\/|$)/;

export const checkByHand = 'Check it on the servers, and then accept this line in lab.yaml.';

export function unreadSettingsOf(configuration: Configuration, service: ServiceSettings): Unchecked[] {
  const { resource, format, used } = service;
  const mentions = unreadOptionsOf(configuration, format);
  const gaps: Line[] = [
    ...used
      .flatMap(({ setup }) => setup.missing)
      .map(({ text, at }) => ({
        text: `The resource ${resource.id} also reads ${text}, which lab has not read`,
        at,
      })),
    ...unsafeSettingsOf(service)
      .filter((each) => !isLazy(each))
      .map(({ name, at }) => ({
        text: `lab does not know this value of ${name}, so it cannot tell whether ${resource.id} flushes its writes`,
        at,
      })),
    ...mentions
      .filter((each) => mayBeLazy(format, each))
      .map(({ name, at }) => ({
        text: `This line may keep ${resource.id} from flushing its writes, but lab cannot tell whether its ${name} takes effect`,
        at,
      })),
    ...unclearFolders(configuration, service, mentions),
  ];
  return gaps.map((gap) => ({ ...gap, remedy: checkByHand }));
}

export function mayBeLazy({ flushOptions }: ServiceFormat, { name, value }: Option): boolean {
  return flushOptions.some((rule) => rule.name === name && (rule.lazy.test(value) || value === '$'));
}

/** Returns the options of a format in all lines that no service surely reads. */
function unreadOptionsOf(configuration: Configuration, format: ServiceFormat): Option[] {
  const used = serviceSettingsOf(configuration).flatMap((each) => each.used);
  const read = new Set(used.flatMap(({ setup }) => setup.options.map(({ at }) => placeText(at))));
  const all = configuration.serviceFiles.flatMap((file) => [
    // Other programs have options of the same names.
    ...(file.software === undefined || file.software === format.software ? file.mentions : []).filter(
      ({ service }) => service === format.service,
    ),
    ...(hasSetup(file, format) ? format.foldersOf(file.setup.options) : []),
  ]);
  return distinctBy(all, ({ at, name }) => placeText(at) + name).filter(({ at }) => !read.has(placeText(at)));
}

function unclearFolders(
  configuration: Configuration,
  { resource, format, folders, defaultFolders }: ServiceSettings,
  mentions: readonly Option[],
): Line[] {
  if (allMountsOf(configuration).length === 0 || !isInNoClone(resource)) return [];
  const isOutside = ({ value }: { value: string }): boolean => !isOnClusterStorage(configuration, value);
  const isFolder = ({ name, value }: Option): boolean =>
    (name === 'path' || format.folderOptions.includes(name)) && value.startsWith('/');
  const mentioned = mentions.filter(isFolder);
  // A script that prepares a folder does not make the service use it.
  const scripts = configuration.serviceFiles.filter(
    ({ role, file }) => role === 'script' && file !== resource.ownScript?.file,
  );
  const isUnconfirmed = mentioned.every(
    (each) => isOutside(each) || scripts.some((script) => script.mentions.some((one) => one === each)),
  );
  const doubtful = mentioned.filter(
    (each) => isOutside(each) && (!stockFolder.test(each.value) || (isUnconfirmed && folders.length === 0)),
  );
  const where = 'which is on no file system that the cluster mounts';
  const gaps = doubtful.map(({ value, at }) => ({
    text: `The resource ${resource.id} may keep its data in ${value}, ${where}`,
    at,
  }));
  const isOfAgent = ({ at }: Option): boolean => at === resource.at;
  // An unread line may override the default of the daemon, but not what the agent passes to it.
  const defaults = defaultFolders.filter((each) => isOutside(each) && (isUnconfirmed || isOfAgent(each)));
  return [
    ...gaps,
    ...defaults.map((each) => ({
      text: isOfAgent(each)
        ? `The resource ${resource.id} has no parameter ${each.name}, so its agent starts it with ${each.value}, ${where}`
        : `These files name no other folder, so ${resource.id} seems to keep its data in ${each.value}, ${where}`,
      at: each.at,
    })),
  ];
}
