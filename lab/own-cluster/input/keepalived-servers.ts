// Recognises keepalived files that belong to different servers of one cluster, whatever they are called.
import { isIP } from 'node:net';
import { basename } from 'node:path/posix';
import { blocksOf, sectionsOf } from '../formats/keepalived/syntax.ts';
import { entriesOf, subjectOf } from '../model/keepalived.ts';
import { ensureWithinLimits } from '../formats/keepalived/limits.ts';
import { hasPlaceholder } from '../placeholders.ts';
import { UnreadableError, linesOf, sourcesOf, valueOf, type Option, type Source } from '../source.ts';

/**
 * Matches the path of an earlier version or a sample. `backup` is missing here, because that is also a role
 * in VRRP.
 */
const disusedPath =
  /(?<![a-z])(?:backups|bak|old|orig|sample|example|dist|save|copy|20\d\d-?\d\d-?\d\d)(?![a-z])/i;

interface VrrpFile {
  source: Source;
  instances: readonly { options: Option[] }[];
}

function vrrpFileOf(source: Source): VrrpFile {
  return { source, instances: sectionsOf(blocksOf(linesOf(source)), 'vrrp_instance') };
}

/** Returns the virtual addresses. An instance without any counts by its virtual_router_id. */
function virtualAddressesOf(keepalived: VrrpFile | undefined): string[] {
  return (keepalived?.instances ?? []).flatMap(({ options }) => {
    const addresses = entriesOf(options, 'virtual_ipaddress').map(subjectOf);
    return addresses.length > 0 ? addresses : (valueOf(options, 'virtual_router_id') ?? []);
  });
}

/** Returns true if each of these files has a virtual address in common with another. */
export function haveCommonAddresses(files: readonly (VrrpFile | undefined)[]): boolean {
  const lists = files.map(virtualAddressesOf);
  return lists.every((own) =>
    lists.some((other) => other !== own && own.some((each) => other.includes(each))),
  );
}

/** Returns the settings by which the servers of one cluster usually differ. */
function roleOf({ instances }: VrrpFile): string {
  const names = ['state', 'priority', 'unicast_src_ip', 'mcast_src_ip', 'unicast_peer'];
  return instances.flatMap(({ options }) => names.map((name) => valueOf(options, name))).join();
}

/**
 * Returns true if two files can belong to one cluster. Without a common address, something else must show
 * that, so that a mistyped address is not taken for a second cluster.
 */
export function areKeepalivedPeers(one: VrrpFile, other: VrrpFile): boolean {
  const share = (valuesOf: (file: VrrpFile) => string[]): boolean =>
    valuesOf(one).some((each) => valuesOf(other).includes(each));
  const entries =
    (...names: string[]) =>
    ({ instances }: VrrpFile) =>
      instances.flatMap(({ options }) => names.flatMap((name) => entriesOf(options, name).map(subjectOf)));
  const isUnknown = (file: VrrpFile): boolean =>
    virtualAddressesOf(file).length === 0 ||
    virtualAddressesOf(file).some((each) => !isIP(each) || hasPlaceholder(each));
  if (isUnknown(one) || isUnknown(other) || share(virtualAddressesOf)) return true;
  if (share(entries('unicast_src_ip', 'unicast_peer'))) return true;
  // A typo changes one part of an address.
  const withOnePartOpen = (file: VrrpFile): string[] =>
    virtualAddressesOf(file).flatMap((address) => {
      const parts = address.split(/[.:]/);
      return parts.map((_, n) => parts.with(n, '*').join());
    });
  return share(entries('virtual_router_id')) && share(withOnePartOpen) && roleOf(one) !== roleOf(other);
}

/** Returns true if one file is named after the active server, and another after the standby. */
function areNamedAfterRoles(files: readonly Source[]): boolean {
  const roles = [/master|primary/i, /backup|slave|secondary|standby/i];
  const [active, standby] = roles.map((role) => files.findLast(({ file }) => role.test(basename(file))));
  return active !== undefined && standby !== undefined && active !== standby;
}

/** Matches a word with a number that counts versions, not servers. */
const versionNumber = /(?<![a-z])(?:v|ver|version|rev|try|test|step|conf)[._-]?\d/i;

/** Returns true for equal files whose names differ only in a number, such as lb1.conf and lb2.conf. */
function areNumberedLikeServers(files: readonly Source[]): boolean {
  const names = files.map(({ file }) => basename(file));
  const stems = new Set(names.map((name) => name.replace(/\d+/g, '0')));
  const isNumbered = stems.size === 1 && new Set(names).size === names.length;
  const areEqual = new Set(files.map(({ text }) => text.trim())).size === 1;
  return isNumbered && areEqual && !names.some((name) => versionNumber.test(name));
}

/**
 * Returns the keepalived.conf of each server, or nothing if it is unclear which files those are. They must
 * have addresses in common, and differ in their roles, by their settings or their names; files with the same
 * role are more likely variants for one server, unless they are equal and numbered.
 * @throws UsageError if a file is too large
 */
export function keepalivedServerFiles(sources: readonly Source[]): Source[] {
  const candidates = sourcesOf({ sources }, 'keepalived').filter(({ file }) => !disusedPath.test(file));
  for (const { file, text } of candidates) ensureWithinLimits(file, text);
  // Of a script that writes several such files, it is unknown which server gets which.
  if (candidates.length < 2 || new Set(candidates.map(({ file }) => file)).size < candidates.length)
    return [];
  try {
    const files = candidates.map(vrrpFileOf);
    const rolesDiffer = new Set(files.map(roleOf)).size > 1 || areNamedAfterRoles(candidates);
    const areServers = rolesDiffer || areNumberedLikeServers(candidates);
    return areServers && haveCommonAddresses(files) ? firstMasterFirst(files) : [];
  } catch (error) {
    // The audit reports such a file when it reads it.
    if (error instanceof UnreadableError) return [];
    throw error;
  }
}

/** The first server of a twin is the first host of DRBD, which is usually the master. */
function firstMasterFirst(files: readonly VrrpFile[]): Source[] {
  const priorityOf = ({ instances }: VrrpFile): number =>
    Number(valueOf(instances[0]?.options, 'priority')) || 0;
  return files.toSorted((a, b) => priorityOf(b) - priorityOf(a)).map(({ source }) => source);
}
