import { basename } from 'node:path/posix';
import { UsageError } from '../util/errors.ts';
import { kindByPath, ofPacemaker, type Kind } from './input/file-kinds.ts';
import { oneHint } from './one-cluster.ts';
import { nameOf, type Source } from './source.ts';

const isCopy = /(?:^|\/)(?:backups?|bak|old|orig)(?:[^/]*\/|[_.-])/i;

export const hasOddName = ({ file, path = file }: Source): boolean => kindByPath(path) === undefined;

/** Tells whether it can be one of several steps, or of several attempts. */
export const isScript = (source: Source): boolean =>
  ['pcs', 'crmsh'].includes(source.kind) && (hasOddName(source) || nameOf(source).endsWith('.crm'));

/** A file with its usual name comes first, and then one at the top, because copies are kept in folders. */
export function bestFirst(among: readonly Source[]): Source[] {
  const rank = (each: Source): number => 2 * Number(isCopy.test(each.file)) + Number(hasOddName(each));
  const depth = ({ file }: Source): number => file.split('/').length;
  return among.toSorted((a, b) => rank(a) - rank(b) || (a.kind === b.kind ? depth(a) - depth(b) : 0));
}

/** Returns the scripts that make up one setup, in the order of their names. Of two that define the same resource, the larger counts. */
export function stepsAmong(sources: readonly Source[]): Source[] {
  const [best] = bestFirst(sources);
  if (best === undefined || !isScript(best)) return best === undefined ? [] : [best];
  const scripts = sources.filter(
    (each) => each === best || (each.kind === best.kind && isScript(each) && !isCopy.test(each.file)),
  );
  const idsOf = ({ text }: Source): string[] =>
    [...text.matchAll(/^[^#\n]*?\b(?:primitive|(?:resource|stonith) create)[\s\\]+([\w.-]+)\s/gm)].map(
      ([, id = '']) => id,
    );
  const steps: Source[] = [];
  for (const each of scripts.toSorted((a, b) => idsOf(b).length - idsOf(a).length)) {
    const defined = new Set(steps.flatMap(idsOf));
    if (!steps.some(({ text }) => text === each.text) && !idsOf(each).some((id) => defined.has(id)))
      steps.push(each);
  }
  return scripts.filter((each) => steps.includes(each));
}

function folderOf({ file }: Source): string {
  return `/${file}`
    .replace(/\/(?:(?:etc|var|usr|proc|tmp|root|sos_commands|corosync|[\w.]+\.d)\/.*|[^/]*)$/, '')
    .slice(1);
}

/** Folders belong to servers if they have the same formats. What a server lacks, it takes from the other folders. */
export function byServer(sources: readonly Source[]): [string, Source[]][] {
  const formatOf = ({ kind }: Source): Kind => (ofPacemaker.includes(kind) ? 'cib' : kind);
  // The scripts of one setup can be in several folders, as those of Ansible roles are.
  const isTwin = (one: Source, other: Source): boolean =>
    formatOf(other) === formatOf(one) &&
    folderOf(other) !== folderOf(one) &&
    !/(?:^|\/)roles\//.test(one.file) &&
    (!isScript(one) || nameOf(one) === nameOf(other));
  const repeated = sources.filter((one) => sources.some((other) => isTwin(one, other)));
  const all = [
    ...new Set(repeated.filter(({ kind }) => kind !== 'versions' && kind !== 'copied').map(folderOf)),
  ];
  const folders = all.filter(
    (folder) =>
      folder !== '' && !isCopy.test(`${folder}/`) && !all.some((other) => other.startsWith(`${folder}/`)),
  );
  if (folders.length < 2) return [['', [...sources]]];
  if (folders.length > 5)
    throw new UsageError(
      `found the files of ${folders.length} servers or clusters: ${folders.join(', ')}`,
      oneHint,
    );
  return folders.map((folder) => {
    const own = sources.filter((source) => folderOf(source) === folder);
    const isLacking = (source: Source): boolean =>
      !own.some((each) =>
        folders.includes(folderOf(source))
          ? formatOf(each) === formatOf(source)
          : basename(each.file) === basename(source.file),
      );
    return [folder, [...own, ...sources.filter(isLacking)]];
  });
}
