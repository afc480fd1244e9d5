import { posix } from 'node:path';
import { encodingOf } from '../../util/config-file.ts';
import { count, listed } from '../../util/counted.ts';
import { UsageError } from '../../util/errors.ts';
import type { Source } from '../source.ts';
import { entriesOf } from './entries.ts';
import { isCandidate, kindByPath, kindOf, ofReport, otherContent, type Kind } from './file-kinds.ts';
import { withoutSecrets } from './secrets.ts';

export interface Collected {
  sources: Source[];
  /** Files that are no configuration of a cluster, with what they are where that is known. */
  others: { file: string; content: string }[];
}

const limits = { files: 200_000, fileMib: 8, totalMib: 256 };
const mib = 1024 * 1024;
const ofCluster: readonly Kind[] = [
  'ha.cf',
  'haresources',
  'corosync',
  'keepalived',
  'drbd',
  'cib',
  'crmsh',
  'pcs',
];

export const collectHint = "'lab collect <host>...' copies the files from the servers";

/**
 * Reads the files of a cluster from a folder, an archive or a single file.
 * @throws UsageError if there are none, or too many
 */
export async function collect(path: string): Promise<Collected> {
  const { texts, links } = await readTexts(path);
  const isReport = [...texts.keys()].some((file) => ofReport.test(file));
  const called = new Set(
    [...texts].flatMap(([file, text = '']) =>
      kindByPath(file) === 'keepalived' ? (text.match(/(?<=\/)[\w.-]+(?![\w./-])/g) ?? []) : [],
    ),
  );
  const collected: Collected = { sources: [], others: [] };
  for (const [file, own] of texts) {
    const link = links.get(file);
    const text = link === undefined ? own : texts.get(posix.join(posix.dirname(file), link));
    const named = kindByPath(file);
    const isText = text !== undefined && !text.includes('\0');
    if (named !== undefined && ofCluster.includes(named) && !isText && !isReport)
      throw new UsageError(
        `${file} is ${link === undefined ? 'not a text file' : `a link to ${link}, which is not among the files`}`,
        'copy the file itself from the server',
      );
    const found = isText && (named !== undefined || !isReport) ? kindOf(file, text) : undefined;
    const kind = found ?? (isText && called.has(posix.basename(file)) ? 'copied' : undefined);
    if (link !== undefined && /(?:^|\/)var\/lib\/nfs$/.test(file))
      collected.sources.push({ file, kind: 'nfs-state', text: posix.resolve('/var/lib', link) });
    else if (kind === undefined || text === undefined)
      collected.others.push({ file, content: otherContent(file, text) });
    else collected.sources.push({ file, kind, text: ofCluster.includes(kind) ? withoutSecrets(text) : text });
  }
  if (collected.sources.some(({ kind, text }) => ofCluster.includes(kind) && text.trim() !== ''))
    return collected;
  const found = [
    ...othersInWords(collected),
    ...collected.sources.map(({ file, text }) => (text.trim() === '' ? `${file} (empty)` : file)),
  ];
  throw new UsageError(
    `${path} has no configuration of a cluster\n` +
      'missing: ha.cf and haresources, or corosync.conf and the configuration of Pacemaker, or keepalived.conf, or that of DRBD\n' +
      `found: ${found.length === 0 ? 'nothing; it is empty' : listed(found, 8)}`,
    collectHint,
  );
}

export function othersInWords({ others }: Pick<Collected, 'others'>): string[] {
  return others.map(({ file, content }) => (content === '' ? file : `${file} (${content})`));
}

/** A file that was not opened has no text. */
async function readTexts(
  path: string,
): Promise<{ texts: Map<string, string | undefined>; links: Map<string, string> }> {
  const texts = new Map<string, string | undefined>();
  const links = new Map<string, string>();
  let total = 0;
  for await (const { file, bytes, link, read } of entriesOf(path)) {
    const isLarge = bytes > limits.fileMib * mib;
    if (isLarge && kindByPath(file) !== undefined)
      throw new UsageError(
        `${file} has ${count(bytes)} bytes; the limit is ${limits.fileMib} MiB`,
        collectHint,
      );
    const content = isCandidate(file) && !isLarge ? await read?.() : undefined;
    total += content?.length ?? 0;
    if (texts.size >= limits.files || total > limits.totalMib * mib)
      throw new UsageError(
        `${path} has more than ${count(limits.files)} files or ${limits.totalMib} MiB of text`,
        collectHint,
      );
    texts.set(file, content === undefined ? undefined : decoded(content));
    if (link !== undefined) links.set(file, link);
  }
  return { texts, links };
}

/** Old files have comments in Latin-1, and text from a web page has no-break spaces. */
function decoded(bytes: Buffer): string {
  const text = new TextDecoder(encodingOf(bytes)).decode(bytes);
  return (text.includes('\ufffd') ? bytes.toString('latin1') : text)
    .replace(/\r\n?/g, '\n')
    .replaceAll('\u00a0', ' ');
}
