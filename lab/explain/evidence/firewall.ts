import { commonPrefix } from '../../util/ipv4.ts';

/** A packet, as far as a firewall rule may ask about it. */
export interface Packet {
  direction: 'input' | 'output';
  /** The names and the number of its protocol, e.g. `vrrp` and `112`. */
  protocols: readonly string[];
  sources: readonly string[];
  destinations: readonly string[];
  /** Undefined if they are not known. */
  sourcePorts?: readonly number[] | undefined;
  destinationPorts?: readonly number[] | undefined;
  /** True if it is known to open a connection. */
  isNew?: boolean;
}

/** The result of a condition; undefined if lab cannot tell. */
type Match = boolean | undefined;

const condition =
  / ?(ip [sd]addr|ip protocol|meta l4proto|(?:tcp|udp) [sd]port|ct state|[io]if(?:name)?) (\{[^}]*\}|[^\s!]+)/gy;

function partsOf(rule: string): Record<'hook' | 'conditions' | 'verdict', string> {
  const pattern = /^(\w+): (?:policy )?(.*?) ?(?<!\S)(drop|reject|accept|return|jump|goto|queue|vmap)(?!\S)/;
  const [, hook = '', conditions = '', verdict = ''] = pattern.exec(rule) ?? [];
  return { hook, conditions, verdict };
}

const isBlocking = (verdict: string): boolean => verdict === 'drop' || verdict === 'reject';

/**
 * Returns true if a rule drops or rejects a packet. It understands addresses, protocols and ports in nft's
 * notation, and returns false for a rule that has any other condition.
 * @param rule a line of an inspection, e.g. `input: tcp dport 2049 drop`
 * @param rules all rules of the machine, in order. The result is false if one that comes first may let the
 *   packet pass.
 */
export function blocks(rule: string, packet: Packet, rules: readonly string[] = []): boolean {
  const { hook, conditions, verdict } = partsOf(rule);
  const isOnPath =
    hook === packet.direction || hook === (packet.direction === 'input' ? 'prerouting' : 'postrouting');
  if (!isOnPath || !isBlocking(verdict) || matchOf(conditions, packet) !== true) return false;
  // The policy of a chain is listed before its rules, but applies after them.
  const earlier = rule === `${hook}: policy drop` ? rules : rules.slice(0, Math.max(0, rules.indexOf(rule)));
  return !earlier
    .map(partsOf)
    .some(
      (each) => each.hook === hook && !isBlocking(each.verdict) && matchOf(each.conditions, packet) !== false,
    );
}

/**
 * Returns true for a rule that drops or rejects packets, unless lab can tell that it spares this one. In legacy
 * notation, it must name the packet's destination or port.
 */
export function mayBlock(rule: string, packet: Packet): boolean {
  if (/^-[AP] /.test(rule)) {
    const names = [...packet.destinations, ...(packet.destinationPorts ?? [])].map(String);
    return / -j (?:DROP|REJECT)\b/.test(rule) && rule.split(/[ ,/]/).some((word) => names.includes(word));
  }
  const { hook, conditions, verdict } = partsOf(rule.replace(/^chain \S+:/, 'input:'));
  return (
    ['prerouting', 'input'].includes(hook) && isBlocking(verdict) && matchOf(conditions, packet) !== false
  );
}

function matchOf(conditions: string, packet: Packet): Match {
  const pairs = [...conditions.matchAll(condition)];
  const results = pairs.map(([, field = '', values = '']) =>
    holds(field, values.split(/[{}, ]+/).filter(Boolean), packet),
  );
  if (results.includes(false)) return false;
  const isUnderstood = pairs.map(([text]) => text).join('') === conditions;
  return isUnderstood && !results.includes(undefined) ? true : undefined;
}

function holds(field: string, values: readonly string[], packet: Packet): Match {
  const [protocol = '', name = ''] = field.split(' ');
  if (name === '') return values.join() === '"lo"' ? false : undefined;
  if (name === 'state') return packet.isNew === true ? values.includes('new') : undefined;
  if (name === 'protocol' || name === 'l4proto')
    return values.some((value) => packet.protocols.includes(value));
  if (name.endsWith('addr')) {
    const addresses = name === 'saddr' ? packet.sources : packet.destinations;
    if (!values.every(isNetwork)) return undefined;
    return values.some((network) => addresses.some((address) => isInNetwork(address, network)));
  }
  if (!packet.protocols.includes(protocol)) return false;
  const ports = name === 'sport' ? packet.sourcePorts : packet.destinationPorts;
  if (!values.every((range) => /^\d+(?:-\d+)?$/.test(range))) return undefined;
  return ports?.some((port) => values.some((range) => isInRange(port, range)));
}

function isInRange(port: number, range: string): boolean {
  const [first = NaN, last = first] = range.split('-').map(Number);
  return port >= first && port <= last;
}

/** Returns true for an IPv4 address, with or without the length of a prefix. */
export const isNetwork = (text: string): boolean => /^\d+(?:\.\d+){3}(?:\/\d+)?$/.test(text);

export function isInNetwork(address: string, network: string): boolean {
  const [base = '', prefixLength = '32'] = network.split('/');
  return isNetwork(address) && isNetwork(network) && commonPrefix([address, base]) >= Number(prefixLength);
}
