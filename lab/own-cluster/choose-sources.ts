import { basename, dirname } from 'node:path/posix';
import { UsageError } from '../util/errors.ts';
import { groupBy } from '../util/group-by.ts';
import { memoised } from '../util/memoised.ts';
import { kindByPath, pacemakerKinds, type Kind } from './input/file-kinds.ts';
import { nameOf, unreadable, valueOf, type Source } from './source.ts';
import type { Configuration } from './cluster.ts';
import { haveCommonAddresses, keepalivedServerFiles } from './keepalived-servers.ts';
import { isSameMachine, nodeLists, type NamedNode } from './nodes.ts';

export const backupPath = /(?:^|\/)(?:backups?|bak|old|orig)(?:[^/]*\/|[_.-])/i;

export const hasNonstandardName = memoised(({ file, path = file }: Source) => kindByPath(path) === undefined);

/**
 * Returns true for a pcs or crmsh script. Unlike a CIB dump, it may be one step of a setup, or an abandoned
 * version.
 */
export const isScript = (source: Source): boolean =>
  ['pcs', 'crmsh'].includes(source.kind) && (hasNonstandardName(source) || nameOf(source).endsWith('.crm'));

/**
 * Sorts files by preference: originals before backups, then standard file names first, then shallower paths
 * first.
 */
export function bestFirst(among: readonly Source[]): Source[] {
  const rank = (each: Source): number =>
    2 * Number(backupPath.test(each.file)) + Number(hasNonstandardName(each));
  const depth = ({ file }: Source): number => file.split('/').length;
  return among.toSorted((a, b) => rank(a) - rank(b) || (a.kind === b.kind ? depth(a) - depth(b) : 0));
}

/** Beside a script, a text file with commands is more likely a note or an old session than a step of the setup. */
const isListOfCommands = ({ file, kind, text }: Source): boolean =>
  /^[^.]*$|\.te?xt$/.test(basename(file)) &&
  !text.startsWith('#!') &&
  (kind === 'pcs' || /^[ \t]*(?:sudo )?crm /m.test(text));

/**
 * Returns the files from which Pacemaker's configuration is read: the preferred file or, if that is a script,
 * all scripts of its kind. Of two scripts that define the same resource, the one with more resources is kept.
 */
export function choosePacemakerSources(given: readonly Source[]): Source[] {
  const hasProgram = given.some(({ file, text }) => file.endsWith('.sh') || text.startsWith('#!'));
  const sources = given.filter((each) => !hasProgram || !isListOfCommands(each));
  const [best] = bestFirst(sources);
  if (best === undefined || !isScript(best)) return best === undefined ? [] : [best];
  const scripts = sources.filter(
    (each) => each === best || (each.kind === best.kind && isScript(each) && !backupPath.test(each.file)),
  );
  const idsOf = memoised(({ text }: Source): string[] =>
    [...text.matchAll(/^[^#\n]*?\b(?:primitive|(?:resource|stonith) create)[\s\\]+([\w.-]+)\s/gm)].map(
      ([, id = '']) => id,
    ),
  );
  const steps = new Map<string, Source>();
  const defined = new Set<string>();
  for (const each of scripts.toSorted((a, b) => idsOf(b).length - idsOf(a).length)) {
    if (steps.has(each.text) || idsOf(each).some((id) => defined.has(id))) continue;
    steps.set(each.text, each);
    for (const id of idsOf(each)) defined.add(id);
  }
  return scripts.filter((each) => steps.get(each.text) === each);
}

/** Returns a function that gives the folder of the server to which a file belongs. */
function serverFolders(sources: readonly Source[]): (source: Source) => string {
  // These files can include others from any folder of their server, such as /opt.
  const roots = new Set(
    sources.flatMap(({ file }) => /^(.+)\/etc\/(?:drbd|keepalived\/keepalived)\.conf$/.exec(file)?.[1] ?? []),
  );
  const deepestFirst = roots.size < 2 ? [] : [...roots].sort().reverse();
  const pathOnServer = /\/(?:(?:etc|var|usr|proc|tmp|root|sos_commands|corosync|[\w.]+\.d)\/.*|[^/]*)$/;
  return ({ file }) =>
    deepestFirst.find((root) => file.startsWith(`${root}/`)) ?? `/${file}`.replace(pathOnServer, '').slice(1);
}

/**
 * Groups files by server. Folders count as servers if they hold the same kind of file, e.g. nfs1/ha.cf and
 * nfs2/ha.cf. A server that lacks a file gets it from the other folders. The files of keepalived may also lie
 * side by side; the name of such a file then takes the place of the folder.
 */
export function byServer(sources: readonly Source[]): [string, Source[]][] {
  const serverFolderOf = memoised(serverFolders(sources));
  const formatOf = ({ kind }: Source): Kind => (pacemakerKinds.includes(kind) ? 'cib' : kind);
  // Scripts with different names, and files of Ansible roles, may be parts of one setup, so they do not
  // indicate another server.
  const keysInSeveralFolders = (keyOf: (source: Source) => string): Set<string> => {
    const groups = [...groupBy(sources, keyOf)];
    return new Set(groups.flatMap(([key, same]) => (new Set(same.map(serverFolderOf)).size > 1 ? key : [])));
  };
  const formatAndName = (source: Source): string => `${formatOf(source)} ${nameOf(source)}`;
  const repeatedFormats = keysInSeveralFolders(formatOf);
  const repeatedNames = keysInSeveralFolders(formatAndName);
  const repeated = sources.filter(
    (one) =>
      !/(?:^|\/)roles\//.test(one.file) &&
      (isScript(one) ? repeatedNames.has(formatAndName(one)) : repeatedFormats.has(formatOf(one))),
  );
  const all = [
    ...new Set(repeated.filter(({ kind }) => kind !== 'versions' && kind !== 'verbatim').map(serverFolderOf)),
  ];
  const keepalivedFiles = keepalivedServerFiles(sources);
  // With keepalived, a folder called backup may be that of the backup server.
  const isBackupCopy = (folder: string): boolean =>
    backupPath.test(`${folder}/`) && !keepalivedFiles.map(serverFolderOf).includes(folder);
  const folders = all.filter(
    (folder) =>
      folder !== '' && !isBackupCopy(folder) && !all.some((other) => other.startsWith(`${folder}/`)),
  );
  if (folders.length < 2)
    return keepalivedFiles.length === 0 ? [['', [...sources]]] : byKeepalivedFile(sources, keepalivedFiles);
  ensureFewServers(folders);
  return folders.map((folder) => {
    const own = sources.filter((source) => serverFolderOf(source) === folder);
    const ownFormats = new Set(own.map(formatOf));
    const ownNames = new Set(own.map(({ file }) => basename(file)));
    const isLacking = (source: Source): boolean =>
      folders.includes(serverFolderOf(source))
        ? !ownFormats.has(formatOf(source))
        : !ownNames.has(basename(source.file));
    return [folder, [...own, ...sources.filter(isLacking)]];
  });
}

/** Gives each server its own keepalived.conf, and all other files. */
function byKeepalivedFile(sources: readonly Source[], files: readonly Source[]): [string, Source[]][] {
  ensureFewServers(files.map(({ file }) => file));
  const shared = sources.filter((each) => !files.includes(each));
  return files.map((own) => {
    // Of two scripts with the same name, the first counts.
    const isBeside = ({ file }: Source): number =>
      Number(dirname(file) === dirname(own.file)) + Number(file === own.file);
    return [own.file, [own, ...shared.toSorted((a, b) => isBeside(b) - isBeside(a))]];
  });
}

const serverLimit = 5;

function ensureFewServers(names: readonly string[]): void {
  if (names.length > serverLimit)
    throw new UsageError(
      `found the files of ${names.length} servers or clusters: ${names.join(', ')}`,
      oneClusterHint,
    );
}

export const oneClusterHint =
  'give the files of one cluster: in one folder, or in one folder for each server';

/**
 * @throws UsageError if the files describe several clusters, or if they name just one server and are not a
 *   template
 */
export function ensureOneCluster(configurations: readonly Configuration[], isTemplate: boolean): void {
  const lists = configurations.flatMap(nodeLists);
  for (const { name, at } of lists.flat())
    if (!/^[A-Za-z0-9][\w.-]{0,63}$/.test(name))
      throw unreadable(
        at,
        `Linux does not allow the host name '${name}'`,
        'use up to 64 letters, digits, dots and hyphens, as uname -n prints them',
      );
  const clusters: NamedNode[][] = [];
  const seen: NamedNode[] = [];
  for (const list of lists) {
    if (!seen.some((known) => list.some((node) => isSameMachine(node, known)))) clusters.push(list);
    seen.push(...list);
  }
  const found = clusters.map(
    (nodes) => `${nodes.map(({ name }) => name).join(' and ')} (${nodes[0]?.at.file ?? ''})`,
  );
  // If there is only one configuration, the finding unknown-node reports the mismatch instead.
  if (clusters.length > 1 && configurations.length > 1)
    throw new UsageError(
      `these are the files of ${clusters.length} different clusters: ${found.join('; ')}`,
      oneClusterHint,
    );
  const names = new Set(
    configurations.flatMap(({ corosync }) => valueOf(corosync?.options, 'totem.cluster_name') ?? []),
  );
  const maxServers = Math.max(2, ...lists.map((nodes) => nodes.length));
  // keepalived has no list of nodes, so any number of servers can share an address.
  const shareAddresses = haveCommonAddresses(configurations.map(({ keepalived }) => keepalived));
  if (names.size > 1 || (configurations.length > maxServers && !shareAddresses))
    throw new UsageError(
      `these folders have the files of different clusters: ${configurations.map(({ folder }) => folder).join(', ')}`,
      oneClusterHint,
    );
  const [first, ...rest] = lists.flat();
  const hasAutojoin = configurations.some(({ haCf }) => (valueOf(haCf, 'autojoin') ?? 'none') !== 'none');
  if (first !== undefined && rest.every(({ name }) => name === first.name) && !hasAutojoin && !isTemplate)
    throw unreadable(first.at, `a node is missing: found only ${first.name}`, 'name both servers');
}
