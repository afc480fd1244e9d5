import { z } from 'zod';
import { unreadable, wordPattern, type Line, type Option, type Place, type Source } from '../source.ts';
import { Element, attribute, childrenOf, descendantsOf } from '../tools/element.ts';
import type { Tools } from '../tools/sandbox.ts';
import { joinDrbdFiles, type DrbdFiles } from './drbd-includes.ts';

export interface Drbd extends DrbdFiles {
  /** The versions that accept the files. */
  versions: ('8.4' | '9')[];
  /** Where version 8.4 stops, if it does. */
  onlyIn9?: Line;
  common: Option[];
  resources: DrbdResource[];
}

export interface DrbdResource {
  name: string;
  /** Options and handlers of all sections, after those of `common`. */
  options: Option[];
  hosts: { name: string; address: string; port: number; volumes: Volume[]; at: Place }[];
  at: Place;
}

export interface Volume {
  number: number;
  minor: number;
  disk: string;
  /** A device with an optional [index], or `internal`. */
  metaDisk: string;
}

const Dump = z.object({ config: Element.optional(), error: z.string().default('') });
const Answer = z.object({ '8.4': Dump, '9': Dump });

/** drbdadm reads nothing without a resource. */
const filler = 'lab-filler';
/** drbdadm prints today's names. */
const olderNames = new Map([
  ['fence-peer', 'outdate-peer'],
  ['resync-rate', 'rate'],
]);

/** Reads the configuration of DRBD with drbdadm. Its output has no line numbers, so each value is looked up in the text. */
export async function readDrbd(sources: readonly Source[], tools: Tools): Promise<Drbd> {
  const { lines, files } = joinDrbdFiles(sources);
  const start = { file: sources[0]?.file ?? '', line: 1 };
  const answer = Answer.parse(await tools('read-drbd.py', requestFor(lines)));
  const config = answer['8.4'].config ?? answer['9'].config;
  const lineOf = (error: string): number => Number(/drbd\.conf:(\d+)/.exec(error)?.[1] ?? 0);
  const refusal = (error: string): Line => ({
    text: error
      .replaceAll(/\/tmp\/drbd\.conf:\d+:?|.*(?:__DRBD_NODE__|PRETENDING).*/g, '')
      .replaceAll(/\s+/g, ' ')
      .replace(/'[^']{100,}'/, 'an option')
      .trim(),
    at: lines[Math.min(lineOf(error), lines.length) - 1]?.at ?? start,
  });
  if (config === undefined) {
    // The version that got further is the one for which the files were written.
    const [error = ''] = [answer['8.4'].error, answer['9'].error].sort((a, b) => lineOf(b) - lineOf(a));
    const { text, at } = refusal(error);
    throw unreadable(
      at,
      `drbdadm cannot read this: ${text}`,
      'correct the line; drbd.conf(5) lists the options',
    );
  }
  const from = (pattern: string, among: Line[]): Line[] =>
    among.slice(
      Math.max(
        0,
        among.findIndex(({ text }) => new RegExp(pattern).test(text)),
      ),
    );
  const placeOf = (name: string, among: Line[]): Place =>
    from(`${wordPattern(name)}|${wordPattern(olderNames.get(name) ?? `no-${name}`)}`, among)[0]?.at ?? start;
  const optionsOf = (parent: Element | undefined, among: Line[]): Option[] =>
    descendantsOf(parent, 'option').map(({ attributes: { name = '', value = 'yes' } }) => ({
      name,
      value,
      at: placeOf(name, among),
    }));
  const common = optionsOf(childrenOf(config, 'common')[0], from(wordPattern('common'), lines));
  const resources = childrenOf(config, 'resource').map((resource) => {
    const name = attribute(resource, 'name');
    const own = from(`resource\\s*"?${wordPattern(name)}`, lines);
    const hosts = childrenOf(resource, 'host').map((host) => ({
      name: attribute(host, 'name'),
      address: childrenOf(host, 'address')[0]?.text ?? '',
      port: Number(attribute(childrenOf(host, 'address')[0], 'port')),
      volumes: childrenOf(host, 'volume').map(volumeOf),
      at: from(`(?<!-)on\\s*"?${wordPattern(attribute(host, 'name'))}`, own)[0]?.at ?? start,
    }));
    return { name, hosts, options: [...common, ...optionsOf(resource, own)], at: own[0]?.at ?? start };
  });
  return {
    lines,
    files,
    common,
    resources: resources.filter(({ name }) => name !== filler),
    versions: (['8.4', '9'] as const).filter((version) => answer[version].config !== undefined),
    ...(answer['8.4'].config === undefined ? { onlyIn9: refusal(answer['8.4'].error) } : {}),
  };
}

/** drbdadm has to take itself for one of the servers, without looking for its address. No line moves. */
function requestFor(lines: readonly Line[]): { text: string; host: string } {
  const own = lines.map(({ text }) => text).join('\n');
  const host =
    (/(?:^|[\s;{}])on\s+"?([^\s"{;]+)[^{;]*\{/.exec(own) ??
      /become-primary-on\s+"?([^\s";]+)/.exec(own))?.[1] ?? 'one';
  const global = /(?<![\w-])global\s*\{/;
  const text = global.test(own)
    ? own.replace(global, '$& disable-ip-verification;')
    : `global { disable-ip-verification; } ${own}`;
  const hosts = `on ${host} { address 192.0.2.1:7788; } on other { address 192.0.2.2:7788; }`;
  const added = /(?<![\w-])resource[\s"]/.test(own)
    ? ''
    : `\nresource ${filler} { device minor 0; disk /dev/sdb; meta-disk internal; ${hosts} }`;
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
