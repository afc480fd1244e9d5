import { basename, dirname } from 'node:path/posix';
import { UsageError } from '../../util/errors.ts';
import { memoised } from '../../util/memoised.ts';
import { backupPath, hasNonstandardName, bestFirst } from '../file-names.ts';
import { pacemakerKinds, nameOf, type Kind, type Source } from '../source.ts';
import { keepalivedServerFiles } from './keepalived-servers.ts';

/**
 * Returns true for a pcs or crmsh script. Unlike a CIB dump, it may be one step of a setup, or an abandoned
 * version.
 */
export const isScript = (source: Source): boolean =>
  ['pcs', 'crmsh'].includes(source.kind) && (hasNonstandardName(source) || nameOf(source).endsWith('.crm'));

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
    const groups = [...Map.groupBy(sources, keyOf)];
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
