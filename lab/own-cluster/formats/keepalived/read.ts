import { isIPv4 } from 'node:net';
import type { Resource } from '../../cluster.ts';
import {
  optionOf,
  placeText,
  valueOf,
  type Line,
  type Option,
  type Place,
  type Source,
} from '../../source.ts';
import { groupBy } from '../../../util/group-by.ts';
import type { ResourceLine } from '../heartbeat/read.ts';
import { blocksOf, entriesOf, sectionsOf, subjectOf, type Block, type Section } from './blocks.ts';
import { joinKeepalived, unevaluatedLine } from './includes.ts';
import { callsOf, type Call, type CalledScript } from './scripts.ts';
import type { Started, Unchecked } from './notify-scripts.ts';

export interface Keepalived {
  source: Source;
  /** The lines of keepalived.conf, with its includes expanded. */
  lines: Line[];
  instances: Instance[];
  /** The vrrp_script blocks. */
  checks: Section[];
  /** The vrrp_track_process blocks. */
  processes: Section[];
  /** The options of global_defs. */
  globals: Option[];
  /**
   * The scripts that keepalived calls, with their paths on the servers. `source` is undefined if a script is
   * not among the files.
   */
  scripts: CalledScript[];
  /** The commands of all checks and notify scripts. */
  commands: Line[];
  /** The virtual_server blocks. */
  virtualServers: Section[];
  /** What lab cannot evaluate. */
  unchecked: Unchecked[];
  /** What each check and notify script runs. */
  calls: Call[];
  /** What keepalived says about the file; undefined if it was not asked. */
  configTest?: ConfigTest | undefined;
}

/** A message of `keepalived --config-test`. */
export interface Complaint {
  text: string;
  /** The line that it is about, if keepalived names one. */
  line: Line | undefined;
  /** The option on that line, preceded by the blocks that contain it. Empty for a line such as `}`. */
  path: Block[];
}

export interface ConfigTest {
  complaints: Complaint[];
  /** True if keepalived crashed during the test. */
  hasCrashed: boolean;
  /** The options that were not tested, because a later release has introduced them. */
  newer: { name: string; since: string; at: Place }[];
}

/**
 * A vrrp_instance. `resources` lists its addresses and whatever its scripts promote, mount or start. `node`
 * is always empty.
 */
export interface Instance extends ResourceLine {
  name: string;
  /** The options of its sync group, followed by its own. */
  options: Option[];
  /** Its own block. */
  section: Section;
  /** The vrrp_sync_group that lists it. */
  group: Section | undefined;
  /** Its notify scripts, and those of its sync group. */
  calls: Call[];
}

/** @param copied the user's scripts, and the files that keepalived.conf may include */
export function readKeepalived(source: Source, copied: readonly Source[], fstab?: Source): Keepalived {
  const lines = joinKeepalived(source, copied);
  return keepalivedOf(source, lines, blocksOf(lines), copied, fstab);
}

export function keepalivedOf(
  source: Source,
  lines: Line[],
  blocks: readonly Block[],
  copied: readonly Source[],
  fstab: Source | undefined,
): Keepalived {
  const calls = callsOf(blocks, copied, fstab);
  const callsByLine = groupBy(calls, ({ option }) => option.name + placeText(option.at));
  const scripts = calls.flatMap((call) => call.scripts);
  const gaps = calls.flatMap((call) => call.unchecked);
  // A loop, or a script that several options call, has the same gap more than once.
  const unchecked = [...groupBy(gaps, ({ text, at }) => placeText(at) + text).values()].map(
    ([first]) => first,
  );
  for (const { at } of lines.filter(({ text }) => unevaluatedLine.test(text)).slice(0, 1))
    unchecked.push({
      text: 'This file has variables ($), conditions (@) or loops (~), which lab does not evaluate',
      at,
      remedy: 'Write them out, in a copy of the file for each server.',
    });
  const groups = sectionsOf(blocks, 'vrrp_sync_group');
  const members = groups.map((group) => new Set(membersOf(group)));
  const instances = sectionsOf(blocks, 'vrrp_instance').map((section): Instance => {
    const { name, at } = section;
    const group = groups.find((_, n) => members[n]?.has(name));
    const options = [...(group?.options ?? []), ...section.options];
    const own = options.flatMap((each) => callsByLine.get(each.name + placeText(each.at)) ?? []);
    const started = own.flatMap((call) => call.started);
    const nic = valueOf(options, 'interface');
    const addresses = options
      .filter((each) => each.name === 'virtual_ipaddress')
      .flatMap((each) => addressOf(each, nic));
    const resources = [...addresses, ...distinctResources(started)];
    return { name, node: '', at, options, section, group, resources, calls: own };
  });
  const checks = sectionsOf(blocks, 'vrrp_script');
  const processes = sectionsOf(blocks, 'vrrp_track_process');
  const globals = sectionsOf(blocks, 'global_defs').flatMap(({ options }) => options);
  const commands = calls.flatMap(({ statements }) => statements);
  const virtualServers = sectionsOf(blocks, 'virtual_server');
  return {
    source,
    lines,
    instances,
    checks,
    processes,
    globals,
    scripts,
    commands,
    virtualServers,
    unchecked,
    calls,
  };
}

function membersOf(group: Section): string[] {
  return entriesOf(group.options, 'group').flatMap(({ value }) => value.split(' '));
}

/**
 * Returns the address of each server that an instance with unicast names, for the instance that names the
 * most.
 */
export function unicastServers(keepalived: Keepalived | undefined): Option[] {
  const lists = (keepalived?.instances ?? []).map(({ options }) => {
    const named = [...entriesOf(options, 'unicast_src_ip'), ...entriesOf(options, 'unicast_peer')];
    return [...groupBy(named, subjectOf)].map(([value, [first]]) => ({ ...first, value }));
  });
  return lists.toSorted((a, b) => b.length - a.length)[0] ?? [];
}

/**
 * Returns the checks that an instance tracks with a non-zero weight. `text` is the command, followed by the
 * script that it calls. `isMissing` is true if that script is not among the user's files.
 */
export function weightedChecks(
  keepalived: Keepalived | undefined,
  instanceOptions: readonly Option[] = [],
): (Line & { name: string; weight: number; isMissing: boolean })[] {
  return instanceOptions
    .filter(({ name }) => name.startsWith('track_'))
    .flatMap(({ value, at }) => {
      const [name = '', , instanceWeight] = value.split(' ');
      const check = keepalived?.checks.find((each) => each.name === name)?.options;
      const command = optionOf(check, 'script');
      const script = keepalived?.scripts.find((each) => each.at === command?.at);
      const weight = Number(instanceWeight ?? valueOf(check, 'weight') ?? 0);
      const text = `${command?.value ?? ''}\n${script?.source?.text ?? ''}`;
      return weight === 0
        ? []
        : { name, weight, text, at, isMissing: script !== undefined && script.source === undefined };
    });
}

function resource(type: string, named: Readonly<Record<string, string | undefined>>, at: Place): Resource {
  const params = Object.entries(named).flatMap(([name, value]) =>
    value === undefined ? [] : [{ name, value, at }],
  );
  const id = params[0]?.value ?? type;
  return { id, agent: `script:${type}`, type, params, meta: [], operations: [], parents: [], at };
}

/**
 * A script may try a plain promotion first, and then force it. The forced one is the risk, so that is kept.
 */
function distinctResources(started: readonly Started[]): Resource[] {
  const all = started.map(({ type, params, at }) => resource(type, params, at));
  return [...groupBy(all, ({ id }) => id).values()].map(
    (same) => same.find(({ params }) => valueOf(params, 'force')) ?? same[0],
  );
}

function addressOf({ value, at }: Option, defaultNic: string | undefined): Resource[] {
  const [ip = '', mask] = value.replace(/ .*/, '').split('/');
  const nic = /\bdev (\S+)/.exec(value)?.[1] ?? defaultNic;
  return isIPv4(ip) || ip.includes(':') ? [resource('IPaddr2', { ip, cidr_netmask: mask, nic }, at)] : [];
}
