import { basename } from 'node:path/posix';
import type { OwnCluster } from '../cluster.ts';
import { sharedName } from '../formats/drbd/includes.ts';
import { isWitness } from '../nodes.ts';
import { allMountsOf, exportsOf, isBelow } from '../resources.ts';
import { placeText, statementsOf, linesOf, type Line, type Source, type Place } from '../source.ts';
import { mountPointOf } from './data/chain.ts';
import { finding, type AuditFinding } from './finding.ts';
import { nestedBlocks } from '../formats/blocks.ts';
import { parseDrbd } from '../formats/drbd/syntax.ts';
import { parseCorosync } from '../formats/corosync/syntax.ts';

const mustMatch = ({ kind }: Source): boolean =>
  /^(?:ha\.cf|haresources|corosync|drbd|exports|nfs\.conf|sbd)$/.test(kind);

/** Removes `-n <node>` and the quotes from SBD_OPTS. Other lines stay as they are. */
function withoutNodeName(line: string): string {
  const options = /^(?:export )?SBD_OPTS=(.*)/.exec(line)?.[1]?.replace(/["']/g, '');
  if (options === undefined) return line;
  return `SBD_OPTS=${options.replace(/(?:^| )-n ?\S+/, '').trim()}`;
}

/** Leaves out the lines that name the server itself or its peer, because they are expected to differ. */
const comparableLines = (source: Source): Line[] =>
  statementsOf(source)
    .filter(({ text }) => !/^(?:ucast|bindnetaddr|stonith)/i.test(text))
    .map(({ text, at }) => ({ text: text.replace(/\s+/g, ' '), at }))
    .filter(({ text }) => withoutNodeName(text) !== 'SBD_OPTS=');

/** A section of DRBD or Corosync. It has no `end` if its closing brace is missing. */
interface Section {
  title: string;
  at: Place;
  end: Place | undefined;
}

function sectionsIn(source: Source): Section[] {
  if (source.kind === 'drbd')
    return nestedBlocks(parseDrbd(linesOf(source)))
      .filter(({ block }) => block.openedAt !== undefined)
      .map(({ block: { words, at, end } }) => ({ title: words.map(({ text }) => text).join(' '), at, end }));
  if (source.kind !== 'corosync') return [];
  return parseCorosync(linesOf(source)).sections.map(({ path, head, end, options }) => {
    // The sections `node` and `interface` have no names, so their first address or their number identifies them.
    const identity = options.find(({ name }) => /^(?:ring0_addr|(?:link|ring)number)$/.test(name));
    return { title: `${path} ${identity?.value.text ?? ''}`, at: head.at, end: end?.at };
  });
}

/** Adds to each line a `key` by which lines are compared. It includes the enclosing sections. */
function keyedLines(source: Source): (Line & { key: string })[] {
  const later = sectionsIn(source).reverse();
  let open: Section[] = [];
  return comparableLines(source).map(({ text, at }) => {
    open.push(...later.splice(later.findLastIndex((each) => each.at.line >= at.line) + 1).reverse());
    open = open.filter(({ end }) => end === undefined || end.line >= at.line);
    return { text, at, key: [...open.map(({ title }) => title), withoutNodeName(text)].join('/') };
  });
}

export function serversDiffer(cluster: OwnCluster): AuditFinding[] {
  const lacking = lackingExports(cluster);
  const places = new Set(lacking.map(placeText));
  return [...lacking, ...differentLines(cluster).filter((each) => !places.has(placeText(each)))];
}

/** Finds, for each server, the first export of the cluster's data that only other servers have. */
function lackingExports(cluster: OwnCluster): AuditFinding[] {
  const { configurations } = cluster;
  const wanted = configurations.flatMap((each) => {
    const mounts = allMountsOf(each).map(mountPointOf);
    return each.exports.filter(({ directory }) => mounts.some((mount) => isBelow(directory, mount)));
  });
  return configurations.flatMap((server) => {
    // Without any export, the file may only have been left out. An export in exports.d may be, too.
    const [own] = server.exports;
    if (own === undefined || isWitness(server, cluster)) return [];
    const exported = new Set(exportsOf(server).map(({ directory }) => directory));
    const lacking = wanted.find(
      ({ directory, at }) =>
        basename(at.file) === basename(own.at.file) &&
        !exported.has(directory) &&
        ![...exported].some((folder) => isBelow(directory, folder)),
    );
    if (lacking === undefined) return [];
    return finding('servers-differ', 'serious', lacking.at, {
      message: `${own.at.file} does not export ${lacking.directory}.`,
      consequence: 'When that server takes over, the clients of this export get errors.',
      remedy: 'Export the same folders on all servers.',
    });
  });
}

function differentLines({ configurations: [first, ...otherServers] }: OwnCluster): AuditFinding[] {
  const onlyIn = (one: Source, other: Source): AuditFinding[] => {
    const known = new Set(keyedLines(other).map(({ key }) => key));
    const where = one.kind === 'drbd' || one.kind === 'corosync' ? ' in this section' : '';
    return keyedLines(one)
      .filter(({ key }) => !known.has(key))
      .map(({ text, at }) =>
        finding('servers-differ', 'warning', at, {
          message: `${other.file} does not have '${text}'${where}.`,
          consequence: 'The cluster behaves differently after a failover.',
          remedy:
            'Make the files the same, except for lines that name a server. Only the first difference is shown.',
        }),
      );
  };
  const firstByName = Map.groupBy(first.sources, ({ file }) => basename(file));
  return otherServers
    .flatMap(({ sources }) => sources)
    .filter(mustMatch)
    .flatMap((source) => {
      // Several DRBD files can have the same base name, so prefer the one with the same path on the server.
      const name = sharedName(otherServers, source.file);
      const copies = firstByName.get(basename(source.file)) ?? [];
      const other = copies.find(({ file }) => sharedName([first], file) === name) ?? copies[0];
      return other === undefined ? [] : [...onlyIn(source, other), ...onlyIn(other, source)].slice(0, 1);
    });
}

/**
 * Finds files that one server has and another lacks. A file is not missing if the same lines are there under
 * another file name.
 */
export function missingCopies(cluster: OwnCluster): AuditFinding[] {
  const { configurations } = cluster;
  const ownerOf = ({ file }: Source) => configurations.find(({ folder }) => file.startsWith(`${folder}/`));
  const all = [...new Set(configurations.flatMap(({ sources }) => sources))]
    .filter(mustMatch)
    // The header of the SBD disk is the same for all servers, so one copy is enough.
    .filter(({ text }) => !text.includes('Timeout (msgwait)'));
  return configurations.flatMap((server) => {
    const own = all.filter((source) => (ownerOf(source) ?? server) === server);
    if (isWitness(server, cluster)) return [];
    const known = new Set(own.flatMap(comparableLines).map(({ text }) => text));
    const ownNames = new Set(own.map(({ file }) => basename(file)));
    return all
      .filter((source) => !ownNames.has(basename(source.file)))
      .flatMap((source) => comparableLines(source).find(({ text }) => !known.has(text)) ?? [])
      .map(({ at }) =>
        finding('servers-differ', 'warning', at, {
          message: `The folder ${server.folder} lacks the file ${basename(at.file)}.`,
          consequence: 'If that server lacks the file too, the service may not work there.',
          remedy: 'Check that the server has this file, and add it to the folder.',
        }),
      );
  });
}

/** @param known findings that may already report the harm of a secret */
export function differentSecrets(
  { secrets = [] }: OwnCluster,
  known: readonly AuditFinding[] = [],
): AuditFinding[] {
  const knownPlaces = known.map(placeText);
  return secrets.flatMap(({ name, differs, places }) =>
    differs && places[0] !== undefined && !places.some(({ at }) => knownPlaces.includes(placeText(at)))
      ? finding('servers-differ', 'warning', places[0].at, {
          message: `The ${name} differs between ${places.map(({ at }) => placeText(at)).join(' and ')}.`,
          consequence: 'The servers may reject each other.',
          remedy: 'Set the same secret on all servers.',
        })
      : [],
  );
}
