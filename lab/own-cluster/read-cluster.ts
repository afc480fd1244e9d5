import { basename } from 'node:path/posix';
import { UsageError } from '../util/errors.ts';
import type { Cluster, Configuration } from './cluster.ts';
import { olderNames } from './formats/cib-pairs.ts';
import { readCib } from './formats/cib.ts';
import { readCorosync } from './formats/corosync.ts';
import { plainCrmsh } from './formats/crmsh.ts';
import { readDrbd } from './formats/drbd.ts';
import { readHaCf, readHaresources } from './formats/heartbeat.ts';
import { readExports, readNfsConf } from './formats/nfs.ts';
import { notReadOf, readPcsScript } from './formats/pcs.ts';
import type { Collected } from './input/collect.ts';
import { kindByPath, type Kind } from './input/file-kinds.ts';
import { placeholdersIn } from './input/placeholders.ts';
import { isSameNode, nodeLists, type NamedNode } from './nodes.ts';
import { unreadable, valueOf, type Line, type Source } from './source.ts';
import type { Tools } from './tools/sandbox.ts';
import { isOlderThan } from './versions.ts';
import { readKeepalived } from './formats/keepalived.ts';
import { readSbd } from './formats/sbd.ts';

/** The best source of Pacemaker's configuration comes first. */
const ofPacemaker: readonly Kind[] = ['cib', 'crmsh', 'pcs'];
const oneHint = 'give the files of one cluster: in one folder, or in one folder for each server';

/** @throws UsageError if a file cannot be read, or the files do not describe one cluster */
export async function readCluster({ sources: given, others }: Collected, tools: Tools): Promise<Cluster> {
  const plain = given.map((source) =>
    source.kind === 'crmsh' ? plainCrmsh(source) : { source, skipped: [] },
  );
  const sources = plain.map(({ source }) => source);
  const scripts = sources.filter(({ kind }) => kind === 'pcs').map(readPcsScript);
  const placeholders = [
    ...sources.flatMap(placeholdersIn),
    ...scripts.flatMap((script) => script.placeholders),
  ];
  const unfinished = sources
    .filter(({ file }) => placeholders.some(({ at }) => at.file === file))
    .map(({ kind }) => kind);
  const skipped = [...scripts.flatMap(notReadOf), ...plain.flatMap((each) => each.skipped)];
  const folders = byServer(sources.filter(({ kind }) => !unfinished.includes(kind)));
  const once = remembering(tools);
  const [first, ...further] = await Promise.all(
    folders.map(([folder, own]) => readConfiguration(folder, own, once, skipped)),
  );
  if (first === undefined) throw new TypeError('no folder');
  ensureOneCluster([first, ...further]);
  return { configurations: [first, ...further], placeholders, skipped, others };
}

/** Both servers mostly have the same files. */
function remembering(tools: Tools): Tools {
  const answers = new Map<string, Promise<unknown>>();
  return (program, request) => {
    const key = JSON.stringify(request);
    const answer = answers.get(key) ?? tools(program, request);
    answers.set(key, answer);
    return answer;
  };
}

function folderOf({ file }: Source): string {
  return `/${file}`
    .replace(/\/(?:(?:etc|var|usr|proc|tmp|root|sos_commands|corosync|[\w.]+\.d)\/.*|[^/]*)$/, '')
    .slice(1);
}

/** Folders belong to servers if they have the same formats. What a server lacks, it takes from the other folders. */
function byServer(sources: readonly Source[]): [string, Source[]][] {
  const formatOf = ({ kind }: Source): Kind => (ofPacemaker.includes(kind) ? 'cib' : kind);
  const repeated = sources.filter((one) =>
    sources.some((other) => formatOf(other) === formatOf(one) && folderOf(other) !== folderOf(one)),
  );
  const all = [
    ...new Set(repeated.filter(({ kind }) => kind !== 'versions' && kind !== 'copied').map(folderOf)),
  ];
  const folders = all.filter(
    (folder) => folder !== '' && !all.some((other) => other.startsWith(`${folder}/`)),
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

async function readConfiguration(
  folder: string,
  given: Source[],
  tools: Tools,
  skipped: Line[],
): Promise<Configuration> {
  const unused = new Set<Source>();
  const all = (kind: Kind): Source[] => given.filter((source) => source.kind === kind && !unused.has(source));
  const best = (among: Source[]): Source | undefined => {
    const hasOddName = ({ file }: Source): number => Number(kindByPath(file) === undefined);
    const [chosen, ...rest] = among.toSorted((a, b) => hasOddName(a) - hasOddName(b));
    for (const each of rest) {
      if (each.kind === chosen?.kind && each.text !== chosen.text && hasOddName(chosen) === 1)
        throw new UsageError(
          `${chosen.file} and ${each.file} have the same format, and neither has its usual name`,
          'keep one of them, or join them if they belong to one cluster',
        );
      unused.add(each);
      if (each.text !== chosen?.text)
        skipped.push({
          text: `${chosen?.file ?? ''} is read instead of this file`,
          at: { file: each.file, line: 1 },
        });
    }
    return chosen;
  };
  const [haCf, haresources, corosync, keepalived] = (
    ['ha.cf', 'haresources', 'corosync', 'keepalived'] as const
  ).map((kind) => best(all(kind)));
  const pacemaker = best(ofPacemaker.flatMap(all));
  for (const name of new Set(all('drbd').map(({ file }) => basename(file))))
    best(all('drbd').filter(({ file }) => basename(file) === name));
  const plain = {
    haCf: haCf && readHaCf(haCf),
    haresources: haresources && readHaresources(haresources),
    corosync: corosync && readCorosync(corosync),
    sbd: all('sbd').flatMap(readSbd),
    keepalived: keepalived && readKeepalived(keepalived, all('copied')),
    exports: all('exports').flatMap(readExports),
    nfsConf: readNfsConf(all('nfs.conf'), all('nfs-variables'), skipped),
  };
  const [cib, drbd] = await Promise.all([
    pacemaker && readCib(pacemaker, tools),
    all('drbd').length > 0 ? readDrbd(all('drbd'), tools) : undefined,
  ]);
  const configuration = { folder, sources: given.filter((each) => !unused.has(each)), ...plain, cib, drbd };
  if (cib !== undefined && isOlderThan(configuration, 'Pacemaker', '3.0.2')) {
    for (const { name, at } of cib.properties)
      if (olderNames.has(name)) skipped.push({ text: `Pacemaker ignores ${name} before release 3.0.2`, at });
    cib.properties = cib.properties.filter(({ name }) => !olderNames.has(name));
  }
  return configuration;
}

function ensureOneCluster(configurations: readonly Configuration[]): void {
  const lists = configurations.flatMap(nodeLists);
  for (const { name, at } of lists.flat())
    if (!/^[A-Za-z0-9][\w.-]{0,63}$/.test(name))
      throw unreadable(
        at,
        `Linux does not allow the host name '${name}'`,
        'use up to 64 letters, digits, dots and hyphens, as uname -n prints them',
      );
  const clusters: NamedNode[][] = [];
  for (const list of lists)
    if (!clusters.flat().some((known) => list.some(({ name }) => isSameNode(name, known.name))))
      clusters.push(list);
  const found = clusters.map(
    (nodes) => `${nodes.map(({ name }) => name).join(' and ')} (${nodes[0]?.at.file ?? ''})`,
  );
  if (clusters.length > 1)
    throw new UsageError(
      `these are the files of ${clusters.length} different clusters: ${found.join('; ')}`,
      oneHint,
    );
  const names = new Set(
    configurations.flatMap(({ corosync }) => valueOf(corosync?.options, 'totem.cluster_name') ?? []),
  );
  const most = Math.max(2, ...lists.map((nodes) => nodes.length));
  if (names.size > 1 || configurations.length > most)
    throw new UsageError(
      `these folders have the files of different clusters: ${configurations.map(({ folder }) => folder).join(', ')}`,
      oneHint,
    );
  const [only, other] = lists
    .flat()
    .filter((node, n, nodes) => nodes.findIndex(({ name }) => name === node.name) === n);
  const joinsByItself = configurations.some(({ haCf }) => (valueOf(haCf, 'autojoin') ?? 'none') !== 'none');
  if (only !== undefined && other === undefined && !joinsByItself)
    throw unreadable(only.at, `a node is missing: found only ${only.name}`, 'name both servers');
}
