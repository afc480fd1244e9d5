import { posix } from 'node:path';
import { decodeText } from '../../util/input/decode-text.ts';
import { count } from '../../util/text/counted.ts';
import { UsageError } from '../../util/errors.ts';
import { withPlainSpaces } from '../formats/keepalived/syntax.ts';
import { joinKeepalived } from '../formats/keepalived/includes.ts';
import { firstLineOf, unreadable, clusterKinds, type Source } from '../source.ts';
import { byServer } from './choose-sources.ts';
import {
  hasOddCharacters,
  linesInOtherEncoding,
  linesWithOddCharacters,
  withFirstLineOf,
} from './other-encoding.ts';
import { compareSecrets } from './compare-secrets.ts';
import type { ComparedSecret, OwnCluster } from '../cluster.ts';
import { ensureFewBlanks, ensureWithinLimit } from '../limits.ts';
import { checkpoint } from '../../util/time/checkpoint.ts';
import { entriesOf, hasMoreFilesThan } from './entries.ts';
import {
  embeds,
  isCandidate,
  isNotesFile,
  isReactorPromoter,
  kindOf,
  reportPath,
  describeOtherFile,
} from './file-kinds.ts';
import { isNeverConfiguration, kindByPath } from '../file-names.ts';
import { maskFor, type Mask } from './file-secrets.ts';
import { withoutSecretsOfScript } from '../shell/expansions.ts';
import {
  filledIn,
  isTaskFile,
  scriptOfTasks,
  usedVariableFiles,
  variablesOf,
  type Variables,
} from './ansible.ts';
import { followSetupScripts, kindOfCommands, kindOfScript } from './script-gaps.ts';
import { collectHint, noConfiguration } from './no-configuration.ts';
import { isProcessList, sightingsIn } from './sightings.ts';
import type { Sighting } from '../other-software.ts';
import type { ServiceFile } from '../model/service-file.ts';
import { bootSettingsIn, unitEnabledBy } from './boot-settings.ts';
import { serviceFilesIn } from './service-files.ts';
import { commandsInTranscript } from '../shell/transcript.ts';
import { partsOf, type Part } from '../shell/written-files.ts';

/** The files of a cluster, sorted by their kind but not yet parsed. */
export interface Collected extends Omit<OwnCluster, 'configurations' | 'placeholders' | 'skipped'> {
  sources: Source[];
  serviceFiles: ServiceFile[];
}

const limits = { files: 200_000, fileMib: 8, totalMib: 256 };
const nfsStatePath = /(?:^|\/)var\/lib\/nfs$/;
const mib = 1024 * 1024;

const targetOf = (file: string, link: string): string => posix.join(posix.dirname(file), link);

/**
 * Reads the files of a cluster from a folder, an archive or a single file.
 * @throws UsageError if there are no configuration files, or too many files
 */
export async function collect(path: string, signal?: AbortSignal): Promise<Collected> {
  const { texts, links, originals } = await readTexts(path, signal);
  for (const [file, text = ''] of texts) ensureFewLines(file, text);
  const folder: Folder = {
    texts,
    links,
    originals,
    isReport: [...texts.keys()].some((file) => reportPath.test(file)),
    variables: variablesOf(texts),
    variableFiles: usedVariableFiles(texts),
    referenced: new Set([...referencedByKeepalived(texts), ...resourceScriptsAmong(texts)]),
    mask: maskFor([...texts].map(([file, text = '']) => ({ file, text }))),
  };
  const collected: Collected = {
    sources: [],
    others: [],
    unchecked: [],
    unread: [],
    reactorFiles: [],
    sightings: sightingsIn(texts, folder.isReport),
    serviceFiles: serviceFilesIn(new Map([...texts].filter(([file]) => !links.has(file))), folder.isReport),
    bootSettings: bootSettingsIn(texts, folder.isReport),
    isWholeSystem:
      folder.isReport || [...texts.keys()].some((file) => /(?:^|\/)etc\/(?:passwd|login\.defs)$/.test(file)),
  };
  const linkTargets = new Set(
    [...links].flatMap(([file, link]) => (kindByPath(file) === undefined ? [] : targetOf(file, link))),
  );
  // If corosync.conf, say, is a link to a file with a nonstandard name, read that file only once, as
  // corosync.conf.
  const isReadThroughLink = (file: string): boolean =>
    linkTargets.has(file) && kindByPath(file) === undefined;
  for (const file of texts.keys()) {
    if (!isReadThroughLink(file)) addFile(file, folder, collected);
    await checkpoint(signal);
  }

  const scripts = folder.isReport ? undefined : followSetupScripts(texts, collected.sources);
  const hasConfiguration = collected.sources.some(
    ({ kind, text }) => clusterKinds.includes(kind) && text.trim() !== '',
  );
  const ofScripts = scripts?.unchecked ?? [];
  const embedded = collected.unchecked.filter(
    ({ at }) => !ofScripts.some((each) => each.at.file === at.file),
  );
  const gaps = [...ofScripts, ...embedded];
  if (!hasConfiguration && gaps.length === 0) throw collected.unread[0] ?? noConfiguration(path, collected);
  const reactorGaps = collected.reactorFiles.map((file) => ({
    text: 'drbd-reactor manages a service, and lab does not check its files',
    at: firstLineOf(file),
    remedy: "Review this file yourself. To test the running cluster, use 'lab measure'.",
  }));
  const ofCharacters = [
    ...linesInOtherEncoding(collected.sources, texts),
    ...linesWithOddCharacters(collected.sources, originals),
  ];
  const unchecked = [...reactorGaps, ...ofCharacters, ...gaps];
  const others = collected.others.filter(({ file }) => !gaps.some(({ at }) => at.file === file));
  return { ...collected, ...scripts, others, unchecked, secrets: comparedSecrets(collected.sources, texts) };
}

/** A CIB has many lines of status that lab does not read, and keepalived.conf has a limit of its own. */
function ensureFewLines(file: string, text: string): void {
  const kind = kindOf(file, text) ?? '';
  if (clusterKinds.includes(kind) && kind !== 'cib' && kind !== 'keepalived')
    ensureWithinLimit(file, text.trimEnd().split('\n').length, 'lines');
}

type Texts = Awaited<ReturnType<typeof readTexts>>;

interface Folder extends Texts {
  /** True for the output of a tool such as crm_report, most of which is not configuration. */
  isReport: boolean;
  variables: Variables;
  variableFiles: ReadonlySet<string>;
  /** The names of the files that keepalived calls or includes, and of the scripts of resources. */
  referenced: ReadonlySet<string>;
  mask: Mask;
}

/**
 * Returns the names of the files that keepalived.conf calls or includes, and of the shell scripts that these
 * call in turn.
 */
function referencedByKeepalived(texts: Texts['texts']): Set<string> {
  const files = [...texts].map(([file, text = '']) => ({ file, text }));
  const keepalivedConfs = files.filter(({ file, text }) => kindOf(file, text) === 'keepalived');
  const referenced = new Set(
    keepalivedConfs.flatMap((root) =>
      joinKeepalived(root, files).flatMap(({ text, at }) => [
        ...(text.match(/(?<=\/)[\w.-]+(?![\w./-])/g) ?? []),
        ...(at.file === root.file ? [] : [posix.basename(at.file)]),
      ]),
    ),
  );
  const byName = Map.groupBy(files, ({ file }) => posix.basename(file));
  for (const name of referenced)
    for (const { text } of byName.get(name) ?? [])
      for (const helper of text.match(/(?<=\/)[\w.-]+\.sh\b/g) ?? []) referenced.add(helper);
  return referenced;
}

/** Returns the names of the scripts that haresources or an `lsb:` resource starts, wherever they lie. */
function resourceScriptsAmong(texts: Texts['texts']): string[] {
  const named = new Set(
    [...texts].flatMap(([file, text = '']) => {
      const names = kindByPath(file) === 'haresources' ? /(?<=\s)[\w.-]+/g : /(?<=\blsb:)[\w.-]+/g;
      return text.match(names) ?? [];
    }),
  );
  const scripts = [...texts].filter(([, text]) => text?.startsWith('#!'));
  return scripts.map(([file]) => posix.basename(file)).filter((name) => named.has(name));
}

function addFile(file: string, folder: Folder, collected: Collected): void {
  const { texts, links, isReport } = folder;
  const link = links.get(file);
  const text = texts.get(link === undefined ? file : targetOf(file, link));
  const at = { file, line: 1 };
  const defect = defectOf(file, text, link);
  if (defect !== undefined) {
    if (isReport) collected.others.push({ file, content: defect });
    else
      collected.unread.push(
        unreadable(at, `${posix.basename(file)} is ${defect}`, 'copy the file itself from the server'),
      );
    return;
  }
  const isWanted = !isReport || kindByPath(file) !== undefined;
  const found = isText(text) && isWanted ? sourcesIn(file, text, folder) : [];
  const sources = found.filter((each) => each.path !== undefined || !embeds(file, text ?? '', each.kind));
  if (sources.length < found.length)
    collected.unchecked.push({
      text: 'This file contains a part of the configuration, but lab cannot tell what the servers get from it',
      at,
    });
  if (link !== undefined && nfsStatePath.test(file))
    collected.sources.push({ file, kind: 'nfs-state', text: posix.resolve('/var/lib', link) });
  else if (isReactorPromoter(text) && !isNotesFile(file, text ?? '')) collected.reactorFiles.push(file);
  else if (found.length > 0) collected.sources.push(...sources);
  else if (!isProcessList(file) && unitEnabledBy(file) === undefined && !folder.variableFiles.has(file))
    collected.others.push({ file, content: contentOf(file, text, collected.sightings) });
}

function contentOf(file: string, text: string | undefined, sightings: readonly Sighting[]): string {
  const owner = sightings.find(({ isFile, at }) => isFile && at.file === file);
  return owner === undefined ? describeOtherFile(file, text) : `configuration of ${owner.name}`;
}

const isText = (text: string | undefined): text is string => text !== undefined && !text.includes('\0');

/**
 * Says what is wrong with a file that is named like a part of the cluster's configuration; undefined for any
 * other file.
 */
function defectOf(file: string, text: string | undefined, link: string | undefined): string | undefined {
  const kind = kindByPath(file);
  if (kind === undefined || !clusterKinds.includes(kind)) return undefined;
  if (isText(text)) return text.trim() === '' ? 'empty' : undefined;
  return link === undefined ? 'not a text file' : `a link to ${link}, which is not among the files`;
}

function comparedSecrets(sources: Source[], texts: Texts['texts']): ComparedSecret[] {
  const original = ({ file }: Source) => ({ path: file, original: texts.get(file) ?? '' });
  const servers = byServer(sources).map(([folder, own]) => [folder, own.map(original)] as const);
  return servers.length > 1 ? compareSecrets(new Map(servers)) : [];
}

/** Returns a file as a source. For a script, also returns the files that it writes. */
function sourcesIn(file: string, written: string, folder: Folder): Source[] {
  const { variables, referenced, mask, originals } = folder;
  const isTasks = isTaskFile(file, written);
  const text =
    isTasks || file.endsWith('.j2')
      ? filledIn(isTasks ? scriptOfTasks(written, variables) : written, variables)
      : written;
  if (referenced.has(posix.basename(file)) && kindByPath(file) === undefined)
    return [
      {
        file,
        kind: 'verbatim',
        text: withFirstLineOf(originals.get(file), mask({ file, kind: 'verbatim', text })),
      },
    ];
  if (isNeverConfiguration(file) || isNotesFile(file, written)) return [];
  const parts = kindOf(file, '') === 'verbatim' ? [{ text }] : partsOf(text);
  const maskWritten = withoutSecretsOfScript(text);
  return parts.flatMap((original: Part) => {
    const name = original.path ?? file;
    const ownKind =
      kindOf(name, original.text) ?? (isTasks ? kindOfCommands : kindOfScript)(name, original.text);
    const isSession = original.path === undefined && ownKind === undefined;
    const part = isSession ? { text: commandsInTranscript(original.text) } : original;
    const kind =
      parts.length > 1 && part.text.trim() === '' ? undefined : (ownKind ?? kindOf(name, part.text));
    if (kind === undefined || (kind === 'verbatim' && part.path !== undefined)) return [];
    const source = { file, kind, ...part };
    if (![...clusterKinds, 'verbatim', 'fstab'].includes(kind)) return source;
    return { ...source, text: part.path === undefined ? mask(source) : maskWritten(part.text) };
  });
}

/**
 * Reads the texts and symbolic links below a path. The text of a file that was not opened is undefined.
 * `originals` has the files with odd characters, before those are replaced.
 */
async function readTexts(path: string, signal: AbortSignal | undefined) {
  const originals = new Map<string, string>();
  const texts = new Map<string, string | undefined>();
  const links = new Map<string, string>();
  let totalBytes = 0;
  const tooMuch = new UsageError(
    `${path} has more than ${count(limits.files)} files or ${limits.totalMib} MiB of text`,
    collectHint,
  );
  if (await hasMoreFilesThan(path, limits.files)) throw tooMuch;
  for await (const { file, bytes, link, read } of entriesOf(path)) {
    signal?.throwIfAborted();
    const isLarge = bytes > limits.fileMib * mib;
    if (isLarge && kindByPath(file) !== undefined)
      throw new UsageError(
        `${file} has ${count(bytes)} bytes; the limit is ${limits.fileMib} MiB`,
        collectHint,
      );
    const content = isCandidate(file) && !isLarge ? await read?.() : undefined;
    totalBytes += content?.length ?? 0;
    if (texts.size >= limits.files || totalBytes > limits.totalMib * mib) throw tooMuch;
    texts.set(file, content === undefined ? undefined : decoded(file, content));
    if (content !== undefined && hasOddCharacters(content)) originals.set(file, content.toString());
    if (link !== undefined) links.set(file, link);
  }
  // Treat a file that holds only a path as a link. `lab collect` stores links this way, as do Git and unzip
  // without link support.
  for (const [file, text = ''] of texts)
    if (nfsStatePath.test(file) ? text !== '' : /^\S*\/\S+$/.test(text) && texts.has(targetOf(file, text)))
      links.set(file, text.trim());
  return { texts, links, originals };
}

/** Decodes a file, and replaces the no-break spaces of text that was copied from a web page. */
function decoded(file: string, bytes: Buffer): string {
  const text = decodeText(bytes);
  if (isText(text)) ensureFewBlanks(file, text);
  return withPlainSpaces(text);
}
