// Works out with which options the cluster runs its databases and Samba.
import { basename, dirname, join } from 'node:path/posix';
import { memoised } from '../../../util/memoised.ts';
import type { Configuration } from '../../cluster.ts';
import { backupPath, pathToMatch } from '../../file-names.ts';
import type { FlushOption, ServiceFormat } from '../../formats/service-format.ts';
import { serviceFormats } from '../../formats/service-formats.ts';
import type { Resource } from '../../model/resource.ts';
import type { ServiceFile, Setup } from '../../model/service-file.ts';
import { resourcesOf, starts } from '../../resources.ts';
import { optionOf, valueOf, type Option } from '../../source.ts';
import { launchersOf } from './files-of-resource.ts';
import { selfReplicating } from './keeps-data.ts';

export type SetupFile = ServiceFile & { setup: Setup };

export interface ServiceSettings {
  resource: Resource;
  format: ServiceFormat;
  /** The files that the service surely starts from, at most one for each server. */
  used: SetupFile[];
  /** For each of these, the options with those of the resource. Without any file, only those of the resource. */
  optionLists: Option[][];
  /** The folders with data that these options name. */
  folders: Option[];
  /** The folders that apply because no option names another one. */
  defaultFolders: Option[];
}

export interface FlushSetting extends Option {
  rule: FlushOption;
}

const defaultPgdata = '/var/lib/pgsql/data';

export const serviceSettingsOf = memoised((configuration: Configuration): readonly ServiceSettings[] => {
  // Their flushes matter less than their replication, which has its own findings.
  const replicating = selfReplicating(configuration);
  const resources = resourcesOf(configuration).filter((each) => !replicating.includes(each));
  return serviceFormats.flatMap((format) =>
    resources
      .filter((resource) => starts(resource, format.service))
      .map((resource) => settingsOf(configuration, resource, format)),
  );
});

function settingsOf(
  configuration: Configuration,
  resource: Resource,
  format: ServiceFormat,
): ServiceSettings {
  const ofAgent = defaultOfAgent(resource);
  const given = [...(ofAgent === undefined ? [] : [ofAgent]), ...optionsOfResource(resource, format)];
  const used = usedFilesOf(configuration, resource, format, given);
  const lists = used.length === 0 ? [[]] : used.map(({ setup }) => setup.options);
  const optionLists = lists.map((options) => [...options, ...given]);
  const all = [...new Set(optionLists.flatMap(format.foldersOf))].filter(({ value }) =>
    value.startsWith('/'),
  );
  const ofFiles = used.flatMap(({ path, at, setup }) => {
    const value = format.defaultFolderOf([...setup.options, ...given], path);
    return value === undefined ? [] : { name: 'default', value, at };
  });
  const defaultFolders = [...all.filter((each) => each === ofAgent), ...ofFiles];
  return {
    resource,
    format,
    used,
    optionLists,
    folders: all.filter((each) => each !== ofAgent),
    defaultFolders,
  };
}

/** These agents pass a data folder to the daemon even if the resource names none. */
function defaultOfAgent({ agent, at }: Resource): Option | undefined {
  if (agent === 'ocf:heartbeat:mysql') return { name: 'datadir', value: '/var/lib/mysql', at };
  return agent === 'ocf:heartbeat:pgsql' ? { name: 'pgdata', value: defaultPgdata, at } : undefined;
}

/** Returns the values of the options for flushing that take effect, and that are not known to be safe. */
export function unsafeSettingsOf({ format, optionLists }: ServiceSettings): FlushSetting[] {
  const { flushValuesOf = (options, name) => [optionOf(options, name) ?? []].flat() } = format;
  return format.flushOptions.flatMap((rule) => {
    const values = new Set(optionLists.flatMap((options) => flushValuesOf(options, rule.name)));
    return [...values].filter(({ value }) => !rule.safe.test(value)).map((option) => ({ ...option, rule }));
  });
}

export const isLazy = ({ rule, value }: FlushSetting): boolean => rule.lazy.test(value);

/** Returns what the agent passes to the daemon. Units and init scripts get no parameters. */
function optionsOfResource({ agent, params }: Resource, format: ServiceFormat): Option[] {
  if (!agent.startsWith('ocf:')) return [];
  const folder = optionOf(params, 'datadir', 'pgdata');
  const given = ['ctl_opt', 'start_opt', 'additional_parameters'].flatMap(
    (name) => optionOf(params, name) ?? [],
  );
  return [
    ...(folder === undefined ? [] : [folder]),
    ...given.flatMap(({ value, at }) => format.parseArguments({ text: value, at })),
  ];
}

/** Returns the configuration file that a resource names, or that follows from its name or its parameters. */
function configPathOf({ agent, type, params }: Resource, given: readonly Option[]): string | undefined {
  const [, release, cluster] = /^postgresql@([\d.]+)-(.+?)(?:\.service)?$/.exec(type) ?? [];
  if (cluster !== undefined) return `/etc/postgresql/${release}/${cluster}/postgresql.conf`;
  if (!agent.startsWith('ocf:')) return undefined;
  const named = valueOf(given, 'config_file') ?? valueOf(params, 'config');
  if (named !== undefined || type !== 'pgsql') return named;
  return join(valueOf(params, 'pgdata') ?? defaultPgdata, 'postgresql.conf');
}

export const hasSetup = (file: ServiceFile, { service }: ServiceFormat): file is SetupFile =>
  file.setup?.service === service;

function usedFilesOf(
  configuration: Configuration,
  resource: Resource,
  format: ServiceFormat,
  given: readonly Option[],
): SetupFile[] {
  // A launcher may override any option, or name another file.
  const launchers = resource.agent.startsWith('ocf:') ? [] : launchersOf(configuration, resource);
  if (launchers.some(({ mentions }) => mentions.some(({ service }) => service === format.service))) return [];
  const all = configuration.serviceFiles.filter((each) => hasSetup(each, format));
  const current = all.filter(({ file }) => !backupPath.test(file));
  const named = configPathOf(resource, given);
  const isMain = ({ path }: ServiceFile): boolean => format.mainFile.test(pathToMatch(path.slice(1)));
  const isNamed = (each: ServiceFile, path: string): boolean =>
    each.isLoose
      ? basename(each.path) === basename(path)
      : // Debian's my.cnf is a link to mariadb.cnf.
        each.path === path ||
        (dirname(each.path) === dirname(path) && isMain(each) && format.mainFile.test(path));
  const preferred = current.filter((each) => (named === undefined ? isMain(each) : isNamed(each, named)));
  // Without a main file, a part of the configuration will do.
  const isIncluded = ({ file }: ServiceFile): boolean =>
    current.some((other) => other.file !== file && other.setup.files.includes(file));
  const parts = current.filter((each) => (named === undefined || each.isLoose) && !isIncluded(each));
  const candidates = preferred.length > 0 ? preferred : parts.filter(({ setup }) => setup.options.length > 0);
  return [...Map.groupBy(candidates, ({ root }) => root).values()].flatMap((ofServer) => {
    const contents = new Set(
      ofServer.map(({ setup }) => JSON.stringify(setup.options.map(({ name, value }) => [name, value]))),
    );
    return contents.size === 1 ? ofServer.slice(0, 1) : [];
  });
}
