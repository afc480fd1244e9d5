import { isIPv4 } from 'node:net';
import type { Resource, ResourceLine } from '../../model/resource.ts';
import { ensureWithinLimit } from '../../limits.ts';
import { secondsOf, unreadable, linesOf, type Option, type Source, type Line } from '../../source.ts';
import { parseHaCf, parseHaresources } from './syntax.ts';

export function readHaCf(source: Source): Option[] {
  return parseHaCf(linesOf(source)).map(({ keyword, name, value: { text, at } }) => {
    const option = { name, value: text.replace(/[\s,]+/g, ' '), at };
    if (!/^[\w-]+$/.test(keyword))
      throw unreadable(
        at,
        `'${keyword}' is not a valid ha.cf directive`,
        'write a name, a space and a value',
      );
    const isTime = /^(?:keepalive|deadtime|warntime|initdead)$/.test(name);
    const hint = 'write seconds, such as 10, or milliseconds, such as 500ms';
    if (isTime && !(/^[\d.]/.test(option.value) && secondsOf(option.value) >= 0))
      throw unreadable(at, `'${option.value}' is not a valid time`, hint);
    return option;
  });
}

/** The arguments of heartbeat's scripts, named like the parameters of the OCF agents. */
const argumentNames = new Map([
  ['drbddisk', ['drbd_resource']],
  ['Filesystem', ['device', 'directory', 'fstype', 'options']],
  ['LVM', ['volgrpname']],
  ['portblock', ['protocol', 'portno', 'action']],
  ['apache', ['configfile']],
]);

export function readHaresources(source: Source): ResourceLine[] {
  const lines = parseHaresources(linesOf(source)).map(({ node, resources }) => ({
    node: node.text,
    at: node.at,
    resources: resources.map(resourceOf),
  }));
  ensureWithinLimit(source.file, lines.flatMap(({ resources }) => resources).length, 'resources');
  return lines;
}

function resourceOf({ text: word, at }: Line): Resource {
  const [type = '', ...values] = (/^\d+\.\d/.test(word) ? `IPaddr::${word}` : word).split('::');
  if (!/^\w[\w.@+-]*$/.test(type))
    throw unreadable(at, `'${word}' is not a valid resource`, 'write script::argument::argument');
  const named = /^IPaddr2?$/.test(type)
    ? addressArguments(values[0] ?? '')
    : values.map((value, n) => [argumentNames.get(type)?.[n] ?? String(n + 1), value] as const);
  const params = named.map(([name, value]) => ({ name, value, at }));
  return { id: word, agent: `heartbeat:${type}`, type, params, meta: [], operations: [], parents: [], at };
}

/** Parses address/mask/interface/broadcast. Only the address is required. */
function addressArguments(text: string): (readonly [string, string])[] {
  const nameOf = (part: string): string =>
    /^\d+$|^255\./.test(part) ? 'cidr_netmask' : isIPv4(part) ? 'broadcast' : 'nic';
  return text.split('/').map((part, n) => [n === 0 ? 'ip' : nameOf(part), part]);
}
