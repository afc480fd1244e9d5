import { byServer, isScript, choosePacemakerSources } from '../input/choose-sources.ts';
import { backupPath, bestFirst, hasNonstandardName } from '../file-names.ts';
import type { OwnCluster, Configuration } from '../cluster.ts';
import { ensureOneCluster, ensureNoSecondCluster } from './different-clusters.ts';
import { oldNameByNewName } from '../model/cib.ts';
import { readCib } from '../formats/cib/read.ts';
import { readCorosync } from '../formats/corosync/read.ts';
import { sectionsOf } from '../model/corosync.ts';
import { plainCrmsh } from '../formats/crmsh/read.ts';
import { joinDrbdFiles } from '../formats/drbd/includes.ts';
import { readDrbd } from '../formats/drbd/read.ts';
import type { Drbd } from '../model/drbd.ts';
import { readHaCf, readHaresources } from '../formats/heartbeat/read.ts';
import { wordsOf } from '../model/heartbeat.ts';
import { readExports, readNfsConf } from '../formats/nfs/read.ts';
import { unappliedQuorumCommands } from '../formats/pcs/corosync.ts';
import { readPcsScript } from '../formats/pcs/read.ts';
import type { Collected } from '../input/collect.ts';
import { intendedNameOf } from '../input/file-kinds.ts';
import { withoutPlaceholders } from '../placeholders.ts';
import { memoised } from '../../util/memoised.ts';
import { asSentence } from '../../util/text/sentence.ts';
import {
  pacemakerKinds,
  UnreadableError,
  nameOf,
  firstLineOf,
  unreadable,
  type Kind,
  type Line,
  type Source,
} from '../source.ts';
import type { Tools } from '../tools/sandbox.ts';
import { ensureWithinLimit } from '../limits.ts';
import { isOlderThan } from '../versions.ts';
import { followResourceScripts } from './resource-scripts.ts';
import { readTestedKeepalived } from '../formats/keepalived/config-test.ts';
import type { ServiceFile } from '../model/service-file.ts';
import { readSbd } from '../formats/sbd/read.ts';

/** After each refusal, drbdadm has to read all other files again. */
const maxDrbdRefusals = 10;

type Report = Pick<OwnCluster, 'unread' | 'skipped' | 'unchecked'>;

/**
 * Reads the files of a cluster. Those that cannot be read are listed in `unread`.
 * @throws UsageError if nothing can be read, or the files do not describe one cluster
 */
export async function readCluster(collected: Collected, tools: Tools): Promise<OwnCluster> {
  const { sources: given, unchecked, unread, serviceFiles, ...besides } = collected;
  const stripped = given.map((source): ReturnType<typeof plainCrmsh> =>
    source.kind === 'crmsh' ? plainCrmsh(source) : { source },
  );
  const filledIn = stripped.map(({ source }) => withoutPlaceholders(source));
  const sources = filledIn.map(({ source }) => source);
  const scripts = sources.filter(({ kind }) => kind === 'pcs').map(readPcsScript);
  const allPlaceholders = [...filledIn, ...scripts].flatMap((each) => each.placeholders);
  const leftOut = [...stripped, ...scripts].flatMap((script) => script.leftOut ?? []);
  const report = {
    unread: [...unread],
    unchecked: [...unchecked, ...leftOut.flatMap((each) => each.unchecked)],
    skipped: leftOut.flatMap((each) => each.skipped),
  };
  const servers = byServer(sources);
  const serviceFilesOf = (folder: string): ServiceFile[] =>
    serviceFiles.filter(
      ({ file }) => !servers.some(([other]) => other !== folder && file.startsWith(`${other}/`)),
    );
  const [first, ...further] = await Promise.all(
    servers.map(([folder, own]) =>
      readConfiguration({ folder, sources: own, serviceFiles: serviceFilesOf(folder) }, tools, report),
    ),
  );
  if (first === undefined) throw new TypeError('no folder');
  const { haCf, haresources, corosync, keepalived, cib, drbd } = first;
  const parts = [haCf, haresources, corosync, keepalived, cib, drbd?.resources[0], drbd?.common[0]];
  const placeholders = inFilesThatCount(allPlaceholders, [first, ...further], report);
  const isEmpty = placeholders.length === 0 && parts.every((each) => each === undefined);
  if (isEmpty && report.unread[0] !== undefined) throw report.unread[0];
  for (const each of [first, ...further].flatMap((own) => own.cib ?? []))
    each.isPartial ||= [
      ...report.unchecked,
      ...placeholders.filter((one) => !isHarmlessPlaceholder(one, sources)),
    ].some(({ at }) => sources.some(({ file, kind }) => file === at.file && kind === each.source.kind));
  report.unchecked.push(...misspeltFiles([first, ...further]));
  report.skipped.push(...unmentionedSources(sources, [first, ...further], report));
  ensureOneCluster([first, ...further], placeholders.length > 0);
  ensureNoSecondCluster([first, ...further], sources);
  return { configurations: [first, ...further], placeholders, ...besides, ...report };
}

/**
 * Leaves out the lines of files that no server uses, such as a template beside the file that was made from
 * it.
 */
function inFilesThatCount(
  lines: readonly Line[],
  configurations: readonly Configuration[],
  { unread }: Report,
): Line[] {
  const used = configurations.flatMap(({ sources }) => sources.map(({ file }) => file));
  const files = new Set([...used, ...unread.map(({ at }) => at.file)]);
  return lines.filter(({ at }) => files.has(at.file));
}

/** Finds the files that lab has recognised by their content, but that the cluster would not find. */
function misspeltFiles(configurations: readonly Configuration[]): Line[] {
  const used = new Set(configurations.flatMap(({ sources }) => sources));
  return [...used].flatMap((source) => {
    const intended = intendedNameOf(source.path ?? source.file, source.kind);
    if (intended === undefined) return [];
    const text = `lab reads ${nameOf(source)} as ${intended}, but the cluster would not find the file under that name`;
    return { text, at: firstLineOf(source.file) };
  });
}

/** Returns a note for each file that no server uses, and that the report does not mention yet. */
function unmentionedSources(
  all: readonly Source[],
  configurations: readonly Configuration[],
  report: Report,
): Line[] {
  const used = configurations.flatMap(({ sources }) => sources);
  const mentioned = [...report.unread, ...report.unchecked, ...report.skipped].map(({ at }) => at.file);
  const accountedFor = new Set([...used.map(({ file }) => file), ...mentioned]);
  return all
    .filter(({ file }) => !accountedFor.has(file))
    .map((source) => {
      const original = used.find(({ kind, text }) => kind === source.kind && text === source.text);
      const text =
        original === undefined
          ? 'This file is not used, because it is in the folder of no server'
          : `This file is not used, because it is a copy of ${original.file}`;
      return { text, at: firstLineOf(source.file) };
    });
}

const textLinesOf = memoised(({ text }: Source) => text.split('\n'));

/** Returns true if the only placeholders in a line are addresses or accounts, which the scheduler ignores. */
function isHarmlessPlaceholder({ at }: Line, sources: readonly Source[]): boolean {
  const source = sources.find(({ file, path }) => file === at.file && path === undefined);
  const line = (source && textLinesOf(source)[at.line - 1]) ?? '';
  const ignored = '\\b(?:ip|ipaddr|cidr_netmask|nic|login|username|clientspec)=';
  const rest = line.replace(new RegExp(`${ignored}\\S+`, 'g'), '');
  return new RegExp(ignored).test(line) && !/unknown-\d|\$[\w{(]/.test(rest);
}

async function readConfiguration(
  { folder, sources: given, serviceFiles }: Pick<Configuration, 'folder' | 'sources' | 'serviceFiles'>,
  tools: Tools,
  report: Report,
): Promise<Configuration> {
  const { skipped, unread } = report;
  const unused = new Set<Source>();
  const all = (kind: Kind): Source[] => given.filter((source) => source.kind === kind && !unused.has(source));
  /** Returns `chosen`. Marks the other files in `among` as unused, and reports those whose text differs. */
  const keepOnly = (chosen: Source[], among: readonly Source[]): Source[] => {
    const [first] = chosen;
    const kept = new Set(chosen);
    for (const source of among.filter((each) => !kept.has(each))) {
      unused.add(source);
      if (first === undefined || chosen.some(({ text }) => text === source.text)) continue;
      const isOwn = source.file.startsWith(folder) || given.some(({ file }) => file === folder);
      const isAmbiguous =
        (source.kind === 'drbd' && isOwn && !backupPath.test(source.file)) ||
        (source.kind === first.kind && hasNonstandardName(first)) ||
        (source.path !== undefined && first.path !== undefined) ||
        (isScript(source) && isScript(first));
      // If it is unclear which of the two files is in use, the audit is incomplete (`unchecked`). A `skipped`
      // file only gets a note.
      (isAmbiguous ? report.unchecked : skipped).push({
        text: `${first.file} is read instead of this file`,
        at: firstLineOf(source.file),
      });
    }
    return chosen;
  };
  const readOrReport = async <T>(read: () => T | Promise<T>): Promise<T | undefined> => {
    try {
      return await read();
    } catch (error) {
      if (!(error instanceof UnreadableError)) throw error;
      unread.push(error);
      return undefined;
    }
  };
  const readBest = <T>(kind: Kind, read: (source: Source) => T): Promise<T | undefined> => {
    const best = all(kind).find(({ file }) => file === folder) ?? bestFirst(all(kind))[0];
    const [source] = keepOnly(best === undefined ? [] : [best], all(kind));
    return readOrReport(() => source && read(source));
  };
  const pacemakerFiles = pacemakerKinds.flatMap(all);
  const [pacemaker, ...later] = keepOnly(choosePacemakerSources(pacemakerFiles), pacemakerFiles);
  /**
   * Reads the DRBD files. If drbdadm refuses a file, tries again without that file, because the others may be
   * fine.
   */
  const readDrbdFiles = async (refusals = 0): Promise<Drbd | undefined> => {
    const sources = all('drbd').toSorted(
      (a, b) => Number(hasNonstandardName(a)) - Number(hasNonstandardName(b)),
    );
    if (sources.length === 0) return undefined;
    if (refusals === maxDrbdRefusals) {
      const text = `drbdadm refuses ${refusals} other files, so lab has not tried this one`;
      report.unchecked.push(...sources.map(({ file }) => ({ text, at: firstLineOf(file) })));
      for (const source of sources) unused.add(source);
      return undefined;
    }
    try {
      const included = new Set(joinDrbdFiles(sources).files.values());
      for (const sameName of Map.groupBy(sources, nameOf).values()) {
        const used = sameName.filter((each) => included.has(each));
        keepOnly(used.length > 0 ? used : bestFirst(sameName).slice(0, 1), sameName);
      }
      const drbd = await readDrbd(sources, tools);
      for (const { text, at } of drbd.missing) {
        const reason = `the included file ${text} is missing`;
        // The missing file is usually the package's unchanged global_common.conf, so a twin can be built
        // without it.
        if (drbd.resources.length > 0) report.unchecked.push({ text: asSentence(reason).slice(0, -1), at });
        else unread.push(unreadable(at, reason, 'copy it from the server'));
      }
      return drbd;
    } catch (error) {
      if (!(error instanceof UnreadableError)) throw error;
      const bad = sources.findLast(({ file }) => file === error.at.file) ?? sources[0];
      if (bad === undefined) throw error;
      unused.add(bad);
      if (hasNonstandardName(bad) && !sources.every(hasNonstandardName))
        skipped.push({
          text: 'This file looks like DRBD configuration, but drbdadm cannot read it',
          at: firstLineOf(bad.file),
        });
      else unread.push(error);
      return await readDrbdFiles(refusals + 1);
    }
  };
  const plain = {
    haCf: await readBest('ha.cf', readHaCf),
    haresources: await readBest('haresources', readHaresources),
    corosync: await readBest('corosync', readCorosync),
    sbd: all('sbd').flatMap(readSbd),
    keepalived: await readBest('keepalived', (source) =>
      readTestedKeepalived(source, all('verbatim'), all('fstab')[0], tools),
    ),
    exports: (await readOrReport(() => all('exports').flatMap(readExports))) ?? [],
    nfsConf: (await readOrReport(() => readNfsConf(all('nfs.conf'), all('nfs-variables'), skipped))) ?? [],
  };
  const nodeCount = sectionsOf(plain.corosync, 'nodelist.node').length + wordsOf(plain.haCf, 'node').length;
  ensureWithinLimit('the cluster', nodeCount, 'nodes');
  ensureWithinLimit('the cluster', plain.exports.length, 'exports');
  const [cib, drbd] = await Promise.all([
    readOrReport(() => pacemaker && readCib([pacemaker, ...later], tools, report, nodeCount)),
    readDrbdFiles(),
  ]);
  // pcs always writes a nodelist, so a file without one is not the result of `pcs cluster setup`.
  if (cib?.impliedCorosync !== undefined && sectionsOf(plain.corosync, 'nodelist').length === 0) {
    for (const source of all('corosync')) {
      unused.add(source);
      report.unchecked.push({
        text: "'pcs cluster setup' writes another corosync.conf, so lab reads that command instead of this file",
        at: firstLineOf(source.file),
      });
    }
    plain.corosync = undefined;
  }
  report.unchecked.push(
    ...unappliedQuorumCommands(cib?.quorumCommands ?? [], plain.corosync, cib?.impliedCorosync),
  );
  const sources = given.filter((each) => !unused.has(each));
  const configuration = { folder, sources, serviceFiles, ...plain, cib, drbd };
  if (cib !== undefined && isOlderThan(configuration, 'Pacemaker', '3.0.2')) {
    for (const { name, at } of cib.properties)
      if (oldNameByNewName.has(name))
        skipped.push({ text: `Pacemaker ignores ${name} before release 3.0.2`, at });
    cib.properties = cib.properties.filter(({ name }) => !oldNameByNewName.has(name));
  }
  followResourceScripts(configuration);
  return configuration;
}
