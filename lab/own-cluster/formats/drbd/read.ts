import { z } from 'zod';
import {
  placeText,
  firstLineOf,
  unreadable,
  wordPattern,
  type Line,
  type Option,
  type Place,
  type Source,
} from '../../source.ts';
import { ensureWithinLimit } from '../../limits.ts';
import { Element, attribute, childrenOf, descendantsOf } from '../../../util/xml/element.ts';
import type { Tools } from '../../tools/sandbox.ts';
import { translateTo84, withoutSyncer } from './dialects.ts';
import { joinDrbdFiles } from './includes.ts';
import type { Drbd, Volume } from '../../model/drbd.ts';

const Dump = z.object({ config: Element.optional(), error: z.string().default('') });
const Answer = z.object({ '8.4': Dump, '9': Dump });

/**
 * The name of a dummy resource. It is added if the files have no resource, because drbdadm would otherwise
 * read nothing.
 */
const dummyResource = 'lab-filler';
/** drbdadm prints the current names of options, but the files may use these older ones. */
const oldNameByNewName = new Map([
  ['fence-peer', 'outdate-peer'],
  ['resync-rate', 'rate'],
]);

/**
 * Reads the configuration of DRBD with drbdadm. Its output has no line numbers, so each value is looked up in
 * the text.
 */
export async function readDrbd(sources: readonly Source[], tools: Tools): Promise<Drbd> {
  const joined = joinDrbdFiles(sources);
  const { lines } = joined;
  const start = firstLineOf(sources[0]?.file);
  const sections = linesByResource(lines);
  ensureWithinLimit('the cluster', sections.size, 'DRBD resources');
  const answer = await askDrbdadm(lines, tools);
  const is84 = answer['8.4'].config !== undefined;
  // drbdadm 9 refuses a `syncer` section, so move its options to other sections and ask again.
  const hasSyncer = !is84 && lines.some(({ text }) => /(?<![\w-])syncer\b/.test(text));
  if (hasSyncer) answer['9'] = (await askDrbdadm(withoutSyncer(lines), tools))['9'];
  const config = answer['8.4'].config ?? answer['9'].config;
  if (config === undefined) {
    // Report the error of the version that parsed further, because the files were probably written for that
    // version.
    const indexOf = ({ at }: Line): number => lines.findIndex((each) => placeText(each.at) === placeText(at));
    const older = answer['8.4'].refusal;
    const newer = answer['9'].refusal;
    const { text, at } = indexOf(newer) > indexOf(older) ? newer : older;
    throw unreadable(
      at,
      `drbdadm cannot read this: ${text}`,
      'correct the line; drbd.conf(5) lists the options',
    );
  }
  const translated = is84 ? answer['8.4'] : (await askDrbdadm(translateTo84(lines), tools))['8.4'];
  const fromFirstMatch = (pattern: string, among: Line[]): Line[] => {
    const wanted = new RegExp(pattern);
    const index = among.findIndex(({ text }) => wanted.test(text));
    return among.slice(Math.max(0, index));
  };
  const placeOf = (name: string, among: Line[]): Place => {
    const otherName = oldNameByNewName.get(name) ?? `no-${name}`;
    return fromFirstMatch(`${wordPattern(name)}|${wordPattern(otherName)}`, among)[0]?.at ?? start;
  };
  const optionsOf = (parent: Element | undefined, among: Line[]): Option[] =>
    descendantsOf(parent, 'option').map(({ attributes: { name = '', value = 'yes' } }) => ({
      name,
      value,
      at: placeOf(name, among),
    }));
  const common = optionsOf(childrenOf(config, 'common')[0], fromFirstMatch(wordPattern('common'), lines));
  const resources = childrenOf(config, 'resource').map((resource) => {
    const name = attribute(resource, 'name');
    const section = sections.get(name) ?? fromFirstMatch(`resource\\s*"?${wordPattern(name)}`, lines);
    // DRBD 9 prints the addresses under `connection`, and 8.4 under `host`.
    const peers = childrenOf(resource, 'connection').flatMap((each) => descendantsOf(each, 'host'));
    const addressOf = (host: Element): Element | undefined => {
      const peer = peers.find((each) => attribute(each, 'name') === attribute(host, 'name'));
      return childrenOf(peer ?? host, 'address')[0];
    };
    const hosts = childrenOf(resource, 'host').map((host) => ({
      name: attribute(host, 'name'),
      address: addressOf(host)?.text ?? '',
      port: Number(attribute(addressOf(host), 'port')),
      volumes: childrenOf(host, 'volume').map(volumeOf),
      at: fromFirstMatch(`(?<!-)on\\s*"?${wordPattern(attribute(host, 'name'))}`, section)[0]?.at ?? start,
    }));
    const options = [...common, ...optionsOf(resource, section), ...volumeOptions(section)];
    return { name, hosts, options, at: section[0]?.at ?? start };
  });
  return {
    ...joined,
    common,
    resources: resources.filter(({ name }) => name !== dummyResource),
    versions: (['8.4', '9'] as const).filter((version) => answer[version].config !== undefined),
    ...(is84 ? {} : { refusedBy84: answer['8.4'].refusal }),
    ...(translated.config === undefined ? { needs9: translated.refusal } : {}),
  };
}

/** Returns the lines from the start of each resource to that of the next. */
function linesByResource(lines: readonly Line[]): Map<string, Line[]> {
  const starts = lines.flatMap(({ text }, index) =>
    [...text.matchAll(/(?<![\w-])resource[\s"]+([\w.-]+)/g)].map(([, name = '']) => ({ name, index })),
  );
  const sections = starts.map(
    ({ name, index }, n) => [name, lines.slice(index, (starts[n + 1]?.index ?? lines.length) + 1)] as const,
  );
  return new Map(sections.toReversed());
}

/**
 * Returns the disk options of individual volumes or hosts, which drbdadm leaves out of its XML. `lines`
 * begins with the resource.
 */
function volumeOptions(lines: readonly Line[]): Option[] {
  const found: Option[] = [];
  const sections: string[] = [];
  let words: string[] = [];
  for (const { text, at } of lines)
    for (const token of text.match(/"[^"]*"|[{};]|[^\s{};"]+/g) ?? []) {
      const [name = '', value = name.startsWith('no-') ? 'no' : 'yes'] = words;
      if (token === '{') sections.push(name);
      if (token === '}' && sections.pop() === 'resource') return found;
      // lab merges the options of all volumes, and the last value wins. Skip `disk-flushes yes` and
      // `md-flushes yes`, so that the audit still sees another volume that has flushes switched off.
      const enablesFlushes = name.endsWith('-flushes') && value === 'yes';
      if (token === ';' && sections.length > 2 && sections.at(-1) === 'disk' && !enablesFlushes)
        found.push({ name: name.replace(/^no-/, ''), value, at });
      words = '{};'.includes(token) ? [] : [...words, token.replaceAll('"', '')];
    }
  return found;
}

/** What one version of drbdadm returned: the parsed configuration, or else its error message (`refusal`). */
interface ParseResult {
  config: Element | undefined;
  refusal: Line;
}

async function askDrbdadm(lines: readonly Line[], tools: Tools): Promise<Record<'8.4' | '9', ParseResult>> {
  const answer = Answer.parse(await tools('read-drbd.py', requestFor(lines)));
  const resultOf = ({ config, error }: z.infer<typeof Dump>): ParseResult => {
    const number = Math.min(Number(/drbd\.conf:(\d+)/.exec(error)?.[1] ?? 1), lines.length);
    const text = error
      // Strip the temporary file name, and drbdadm's warning about the overridden host name.
      .replaceAll(/\/tmp\/drbd\.conf:\d+:?|.*(?:__DRBD_NODE__|PRETENDING).*/g, '')
      .replaceAll(/\s+/g, ' ')
      // Shorten drbdadm's long list of expected keywords.
      .replace(/'[^']{100,}'/, 'an option')
      .trim();
    return { config, refusal: { text, at: lines[number - 1]?.at ?? firstLineOf() } };
  };
  return { '8.4': resultOf(answer['8.4']), '9': resultOf(answer['9']) };
}

/** Makes drbdadm act as one of the servers without checking its address. All lines keep their numbers. */
function requestFor(lines: readonly Line[]): { text: string; host: string } {
  const original = lines.map(({ text }) => text).join('\n');
  const host =
    (
      /(?:^|[\s;{}])on\s+"?([^\s"{;]+)[^{;]*\{/.exec(original) ??
      /become-primary-on\s+"?([^\s";]+)/.exec(original)
    )?.[1] ?? 'one';
  const global = /(?<![\w-])global\s*\{/;
  const text = global.test(original)
    ? original.replace(global, '$& disable-ip-verification;')
    : `global { disable-ip-verification; } ${original}`;
  const hosts = `on ${host} { address 192.0.2.1:7788; } on other { address 192.0.2.2:7788; }`;
  const added = /(?<![\w-])resource[\s"]/.test(original)
    ? ''
    : `\nresource ${dummyResource} { device minor 0; disk /dev/sdb; meta-disk internal; ${hosts} }`;
  return { text: `${text}${added}\n`, host };
}

function volumeOf(volume: Element): Volume {
  const [meta] = childrenOf(volume, 'meta-disk', 'flexible-meta-disk');
  const index = attribute(meta, 'index');
  return {
    number: Number(attribute(volume, 'vnr')),
    minor: Number(attribute(childrenOf(volume, 'device')[0], 'minor')),
    disk: childrenOf(volume, 'disk')[0]?.text ?? 'none',
    metaDisk: `${meta?.text ?? 'internal'}${/^\d+$/.test(index) ? `[${index}]` : ''}`,
  };
}
