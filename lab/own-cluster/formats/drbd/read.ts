import { z } from 'zod';
import { placeText, firstLineOf, unreadable, type Line, type Option, type Source } from '../../source.ts';
import { ensureWithinLimit } from '../../limits.ts';
import { Element, attribute, childrenOf, descendantsOf } from '../../../util/xml/element.ts';
import type { Tools } from '../../tools/sandbox.ts';
import { translateTo84, withoutSyncer } from './dialects.ts';
import { joinDrbdFiles } from './includes.ts';
import type { Drbd, Volume } from '../../model/drbd.ts';
import { wordOf, blocksNamed, blocksWithin, type BlockNode } from '../blocks.ts';
import { parseDrbd, namesOf } from './syntax.ts';

const Dump = z.object({ config: Element.optional(), error: z.string().default('') });
const Answer = z.object({ '8.4': Dump, '9': Dump });

/**
 * The name of a dummy resource. It is added if the files have no resource, because drbdadm would otherwise
 * read nothing.
 */
const dummyResource = 'lab-filler';

/**
 * Reads the configuration of DRBD with drbdadm. Its output has no line numbers, so each value is looked up in
 * the files.
 */
export async function readDrbd(sources: readonly Source[], tools: Tools): Promise<Drbd> {
  const joined = joinDrbdFiles(sources);
  const { lines } = joined;
  const start = firstLineOf(sources[0]?.file);
  const blocks = parseDrbd(lines);
  const sections = Map.groupBy(blocksNamed(blocks, 'resource'), (each) => wordOf(each, 1));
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
  const optionsOf = (parent: Element | undefined, section: BlockNode | undefined): Option[] =>
    descendantsOf(parent, 'option').map(({ attributes: { name = '', value = 'yes' } }) => {
      const [option = section] = blocksWithin(section?.children ?? [], ...namesOf(name), `no-${name}`);
      return { name, value, at: option?.at ?? start };
    });
  const common = optionsOf(childrenOf(config, 'common')[0], blocksNamed(blocks, 'common')[0]);
  const resources = childrenOf(config, 'resource').map((resource) => {
    const name = attribute(resource, 'name');
    const [section] = sections.get(name) ?? [];
    const at = section?.at ?? start;
    const hostSections = blocksNamed(section?.children ?? [], 'on');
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
      at: hostSections.find((each) => wordOf(each, 1) === attribute(host, 'name'))?.at ?? at,
    }));
    const options = [...common, ...optionsOf(resource, section), ...volumeOptions(section)];
    return { name, hosts, options, at };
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

/** Returns the disk options of individual volumes or hosts, which drbdadm leaves out of its XML. */
function volumeOptions(resource: BlockNode | undefined): Option[] {
  const inner = (resource?.children ?? []).flatMap(({ children }) => children);
  const options = blocksWithin(inner, 'disk').flatMap(({ children }) => children);
  return options.flatMap((option) => {
    const name = wordOf(option, 0);
    const value = wordOf(option, 1) || (name.startsWith('no-') ? 'no' : 'yes');
    // lab merges the options of all volumes, and the last value wins. Skip `disk-flushes yes` and
    // `md-flushes yes`, so that the audit still sees another volume that has flushes switched off.
    if (name.endsWith('-flushes') && value === 'yes') return [];
    return { name: name.replace(/^no-/, ''), value, at: option.at };
  });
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
