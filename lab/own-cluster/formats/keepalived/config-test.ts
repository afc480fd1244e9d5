// Lets keepalived test its own file. What depends on the server or on the release is taken out first.
import { z } from 'zod';
import { placeText, type Line, type Place, type Source } from '../../source.ts';
import type { Tools } from '../../tools/sandbox.ts';
import { blocksOf } from './syntax.ts';
import { include, joinKeepalived, unevaluatedLine } from './includes.ts';
import { ensureWithinLimits } from './limits.ts';
import { keepalivedOf } from './read.ts';
import type { Block, Complaint, ConfigTest, Keepalived } from '../../model/keepalived.ts';
import { nestedBlocks, type Nested } from '../blocks.ts';

/** The release in the sandbox, and the latest one whose keywords lab knows. */
export const releases = { tested: '2.2.7', latest: '2.4.3' };

const newerKeywords = {
  '2.2.8': 'json_version multihop no_virtual_ipaddress timer_expired_backup tls_compliant v3_checksum_as_v2',
  '2.3.0':
    'dbus_no_interface_name snmp_rs_stats_update_interval snmp_vs_stats_update_interval use_symlink_paths',
  '2.3.2': 'iproute_etc_dir iproute_usr_dir thread_timer_expired',
  '2.3.3': 'json_dump_file owner_ignore_adverts state_dump_file stats_dump_file vrrp_owner_ignore_adverts',
  '2.4.0': 'auth_hmac vrrp_delay_after_boot',
};
const releaseByKeyword = new Map(
  Object.entries(newerKeywords).flatMap(([since, names]) => names.split(' ').map((name) => [name, since])),
);

/** Options that need a user or a namespace of the server, another build of keepalived, or an older release. */
const untestable =
  /^(?:script_user|user|enable_script_security|net_namespace(?:_ipvs)?|vrrp_iptables|vrrp_ipsets|lvs_id|nat_mask|plugin_dir)$/;

const Answer = z.object({
  status: z.number(),
  said: z.array(z.object({ text: z.string(), line: z.number().optional() })),
});

/**
 * Reads keepalived.conf, without the settings that keepalived says it ignores.
 * @param copied the user's scripts, and the files that keepalived.conf may include
 * @throws UsageError if the file is too large
 */
export async function readTestedKeepalived(
  source: Source,
  copied: readonly Source[],
  fstab: Source | undefined,
  tools: Tools,
): Promise<Keepalived> {
  const lines = joinKeepalived(source, copied);
  ensureWithinLimits(source.file, lines.map(({ text }) => text).join('\n'));
  const blocks = blocksOf(lines);
  // The meaning of such a line can depend on the name of the host. The audit lists it as not checked.
  const isTestable = !lines.some(({ text }) => unevaluatedLine.test(text));
  const configTest = isTestable ? await testConfig(lines, blocks, tools) : undefined;
  return readKeepalivedAfter(configTest, source, copied, fstab);
}

/** Reads keepalived.conf without asking keepalived. Its test may be from before an edit of other options. */
export function readKeepalivedAfter(
  configTest: ConfigTest | undefined,
  source: Source,
  copied: readonly Source[],
  fstab: Source | undefined,
): Keepalived {
  const lines = joinKeepalived(source, copied);
  const ignored = new Set(configTest?.complaints.flatMap(ignoredSetting).map(keyOf));
  return { ...keepalivedOf(source, lines, without(ignored, blocksOf(lines)), copied, fstab), configTest };
}

const keyOf = ({ name, value, at }: Block): string => `${placeText(at)} ${name} ${value}`;

async function testConfig(
  lines: readonly Line[],
  blocks: readonly Block[],
  tools: Tools,
): Promise<ConfigTest> {
  const all = nestedBlocks(blocks);
  const byPlace = Map.groupBy(all, ({ block }) => placeText(block.at));
  const tested = testedLines(lines, all);
  const request = { text: tested.map(({ text }) => `${text}\n`).join('') };
  const { status, said } = Answer.parse(await tools('ask-keepalived.py', request));
  const complaints = said.map(({ text, line: number = 0 }): Complaint => {
    const line = tested[number - 1];
    const candidates = (line && byPlace.get(placeText(line.at))) ?? [];
    const found = candidates.findLast(({ block }) => text.includes(block.name)) ?? candidates[0];
    return { text, line, path: found === undefined ? [] : [...found.parents, found.block] };
  });
  const newer = all.flatMap(({ block: { name, at } }) => {
    const since = releaseByKeyword.get(name);
    return since === undefined ? [] : { name, since, at };
  });
  return { complaints, hasCrashed: status < 0, newer };
}

/** Returns the lines that keepalived gets. */
function testedLines(lines: readonly Line[], all: readonly Nested<Block>[]): Line[] {
  const leftOut = all.flatMap(({ block, parents }) => {
    const isInList = /^(?:track_|group$)/.test(parents.at(-1)?.name ?? '');
    return !isInList && (untestable.test(block.name) || releaseByKeyword.has(block.name)) ? block : [];
  });
  const leftOutAt = Map.groupBy(leftOut, ({ at }) => placeText(at));
  const needsInterface = new Set(
    all.flatMap(({ block }) => unicastWithoutInterface(block) ?? []).map(placeText),
  );
  let openBlock: Block | undefined;
  return lines.flatMap(({ text, at }): Line[] => {
    const [block] = leftOutAt.get(placeText(at)) ?? [];
    if (block?.end !== undefined) openBlock = block;
    if (openBlock !== undefined) {
      if (openBlock.end === at) openBlock = undefined;
      return [];
    }
    if (include.test(text)) return [];
    const line = { text: block === undefined ? text : withoutOption(text, block), at };
    return needsInterface.has(placeText(at)) ? [{ text: 'interface any', at }, line] : [line];
  });
}

/** Keeps the braces that share a line with the option. */
function withoutOption(text: string, { name }: Block): string {
  return text.replace(new RegExp(String.raw`(?<=^|\{)[ \t]*${name}\b[^{}#!]*`), '');
}

/**
 * Returns the place of unicast_peer, for an instance that names its source address instead of an interface.
 * Only some releases refuse that, among them the one in the sandbox.
 */
function unicastWithoutInterface({ name, children }: Block): Place | undefined {
  const option = (wanted: string): Block | undefined => children.find((each) => each.name === wanted);
  if (name !== 'vrrp_instance' || option('interface') !== undefined) return undefined;
  return option('unicast_src_ip') && option('unicast_peer')?.at;
}

/** Matches the messages about a line that keepalived skips altogether. */
export const skippedLine = /^Unknown keyword|malformed .*address.*Skipping|script already specified/;

/** Options that say what the cluster is meant to do. lab keeps them, even if keepalived ignores them. */
const intentions = /^(?:vrrp_instance|virtual_ipaddress|vrrp_script|script|track_script|notify(?:_master)?)$/;

function ignoredSetting({ text, path }: Complaint): Block | [] {
  const block = path.at(-1);
  if (block === undefined || !skippedLine.test(text)) return [];
  const isIntention = path.slice(path.length > 1 ? 1 : 0).some(({ name }) => intentions.test(name));
  return isIntention && text.startsWith('Unknown') ? [] : block;
}

function without(ignored: ReadonlySet<string>, blocks: readonly Block[]): Block[] {
  return blocks
    .filter((block) => !ignored.has(keyOf(block)))
    .map((block) => ({ ...block, children: without(ignored, block.children) }));
}
