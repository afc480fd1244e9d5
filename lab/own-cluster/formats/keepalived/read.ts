import { isIPv4 } from 'node:net';
import { scriptedResource, type Resource, type Started } from '../../model/resource.ts';
import { placeText, valueOf, type Line, type Option, type Source } from '../../source.ts';
import { distinctBy } from '../../../util/distinct-by.ts';
import { blocksOf, sectionsOf } from './syntax.ts';
import { joinKeepalived, unevaluatedLine } from './includes.ts';
import { callsOf } from './scripts.ts';
import {
  entriesOf,
  type Block,
  type Section,
  type Keepalived,
  type Instance,
} from '../../model/keepalived.ts';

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
  const callsByLine = Map.groupBy(calls, ({ option }) => option.name + placeText(option.at));
  const scripts = calls.flatMap((call) => call.scripts);
  const gaps = calls.flatMap((call) => call.unchecked);
  // A loop, or a script that several options call, has the same gap more than once.
  const unchecked = distinctBy(gaps, ({ text, at }) => placeText(at) + text);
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
 * A script may try a plain promotion first, and then force it. The forced one is the risk, so that is kept.
 */
function distinctResources(started: readonly Started[]): Resource[] {
  const all = started.map(scriptedResource);
  return [...Map.groupBy(all, ({ id }) => id).values()].map(
    (same) => same.find(({ params }) => valueOf(params, 'force')) ?? same[0],
  );
}

function addressOf({ value, at }: Option, defaultNic: string | undefined): Resource[] {
  const [ip = '', mask] = value.replace(/ .*/, '').split('/');
  const nic = /\bdev (\S+)/.exec(value)?.[1] ?? defaultNic;
  const params = { ip, cidr_netmask: mask, nic };
  return isIPv4(ip) || ip.includes(':') ? [scriptedResource({ type: 'IPaddr2', params, at })] : [];
}
