import { quorumDeviceOf } from '../../../lab/own-cluster/fencing.ts';
import { corosyncOf } from '../../../lab/own-cluster/nodes.ts';
import {
  isOn,
  optionOf,
  valueOf,
  sourcesOf,
  type Line,
  type Option,
} from '../../../lab/own-cluster/source.ts';
import { versionOf } from '../../../lab/own-cluster/versions.ts';
import type { Settings } from '../../../lab/stack.ts';
import { numberSetting } from '../../../lab/stack/settings.ts';
import { corosyncConf } from '../../parts/pacemaker/corosync.ts';
import type { Layout } from '../layout/layout.ts';
import { quorumByPcs } from './quorum-by-pcs.ts';
import { entryName, type Server } from '../layout/servers.ts';
import { defaultTokenMs } from '../../../lab/software/corosync/timers.ts';
import { editCorosync } from '../../../lab/own-cluster/formats/corosync/edit.ts';
import { totemTimers } from '../../../lab/own-cluster/formats/corosync/options.ts';
import { spliced } from '../../../lab/own-cluster/formats/splice.ts';
import { valuesOf } from '../../../lab/own-cluster/patch/edits/tunables.ts';
import { parseCorosync } from '../../../lab/own-cluster/formats/corosync/syntax.ts';
import { linesIn } from '../../../lab/own-cluster/formats/tokens.ts';

/** Returns why Corosync 3 cannot use the user's file in a twin; undefined if it can. */
function whyUnusable({ configuration: { corosync, haCf }, servers, mainFile }: Layout): Line | undefined {
  if (corosync === undefined)
    return {
      text: haCf === undefined ? 'your files lack corosync.conf' : 'Pacemaker 2 does not run on heartbeat',
      at: haCf?.[0]?.at ?? mainFile,
    };
  const { options, invalidLines, sections } = corosync;
  const at = sections[0]?.at ?? mainFile;
  const transport = valueOf(options, 'totem.transport');
  const isSigned =
    isOn(valueOf(options, 'totem.secauth')) || (valueOf(options, 'totem.crypto_hash') ?? 'none') !== 'none';
  const hasRings = optionOf(options, 'nodelist.node.ring1_addr') !== undefined;
  if (invalidLines[0] !== undefined) return { text: 'Corosync 3 rejects this line', at: invalidLines[0].at };
  if (!optionOf(options, 'quorum.provider') || servers.some(({ entry }) => !optionOf(entry, 'nodeid')))
    return { text: 'Corosync 3 needs a quorum provider, and a nodelist with ids', at };
  // Corosync names a node after its entry in the nodelist, or else its host. That must be the name that
  // Pacemaker uses (`member`).
  const renamed = servers.find(({ entry, host, member }) => (entryName(entry) ?? host) !== member);
  if (renamed) return { text: `your nodelist does not use the node name ${renamed.member}`, at };
  // A file that sets rrp_mode or bindnetaddr, but not `transport`, is probably for Corosync 2 with multicast.
  const isMulticast =
    transport === undefined &&
    optionOf(options, 'totem.rrp_mode', 'totem.interface.bindnetaddr') !== undefined;
  if (isMulticast || ((transport ?? 'knet') !== 'knet' && (isSigned || hasRings)))
    return { text: 'your transport settings look like those of Corosync 2', at };
  return undefined;
}

/** Returns false if the twin generates a corosync.conf instead of the user's. */
export const usesOwnConf = (layout: Layout): boolean => whyUnusable(layout) === undefined;

export function nodeIdOf({ servers }: Layout, server: Server): number {
  return Number(valueOf(server.entry, 'nodeid') ?? servers.indexOf(server) + 1);
}

/** Returns the timers of a server's Corosync. Without any file of Corosync, only the settings have them. */
export function corosyncValuesOf({ configuration }: Server, settings: Settings): Settings {
  return corosyncOf(configuration) === undefined ? settings : valuesOf(configuration);
}

/**
 * Returns the corosync.conf of a server: the user's, or else a new one with the user's addresses and timers.
 */
export function corosyncConfOf(layout: Layout, server: Server, settings: Settings): string {
  const { configuration } = server;
  const values = corosyncValuesOf(server, settings);
  const [source] = sourcesOf(configuration, 'corosync');
  const obstacle = whyUnusable(layout);
  if (source === undefined) {
    const byPcs = quorumByPcs(configuration);
    const userQuorum = byPcs && withoutTls(layout, server, byPcs);
    return generatedConf(layout, values, { obstacle, hasOwnFile: false, userQuorum });
  }
  const options = configuration.corosync?.options;
  const hasToken = optionOf(options, 'totem.token') !== undefined;
  if (!hasToken && versionOf(configuration, 'Corosync') === undefined)
    layout.addCaveat(
      { file: source.file, line: 1 },
      'Your files set no token, so its default is 3000 ms. For a Corosync older than 3.1, use --set token=1000.',
      'routine',
    );
  const text = withoutTls(layout, server, source.text);
  if (obstacle !== undefined) {
    const userQuorum = optionOf(options, 'quorum.provider') && quorumSection(text);
    return generatedConf(layout, values, { obstacle, hasOwnFile: true, userQuorum });
  }
  const hasOlderDefault = !hasToken && values['token'] !== defaultTokenMs;
  return `${withTimers(text, hasOlderDefault ? ['token'] : [], values).trimEnd()}\n`;
}

function withOption(text: string, section: string, name: string, value: string): string {
  return spliced(text, editCorosync(text, { kind: 'corosync', section, name, value }) ?? []);
}

function withTimers(conf: string, names: readonly string[], values: Settings): string {
  return names
    .filter((name) => name in values)
    .reduce((text, name) => withOption(text, 'totem', name, String(values[name])), conf);
}

interface Replaced {
  /** Why the user's file cannot be used. */
  obstacle: Line | undefined;
  hasOwnFile: boolean;
  userQuorum?: string | undefined;
}

function generatedConf(
  layout: Layout,
  settings: Settings,
  { obstacle, hasOwnFile, userQuorum }: Replaced,
): string {
  const majorityQuorum =
    layout.servers.length > 2 ? 'quorum {\n    provider: corosync_votequorum\n}' : undefined;
  const defaultVotes = majorityQuorum === undefined ? 'two_node' : 'one vote for each server';
  const votes = userQuorum === undefined ? defaultVotes : 'your quorum section';
  const kept = hasOwnFile ? `${votes} and your timers` : votes;
  layout.addCaveat(
    obstacle?.at ?? layout.mainFile,
    `The twin generates a new corosync.conf with ${kept}, because ${obstacle?.text ?? ''}.`,
    { what: 'a corosync.conf that lab has generated', when: { events: ['peer-dead'] } },
  );
  const paths = layout.networks.heartbeat;
  const nodes = layout.servers.map((server, s) => {
    const addresses = paths.map((each) => each.addresses[s] ?? '');
    const { member: name, entry } = server;
    return { id: nodeIdOf(layout, server), name, addresses, votes: valueOf(entry, 'quorum_votes') };
  });
  const plain = corosyncConf({
    tokenMs: numberSetting(settings, 'token'),
    nodes,
    quorum: userQuorum ?? majorityQuorum,
    logFile: '/var/log/corosync/corosync.log',
    facility: 'daemon',
  });
  const generated = withTimers(plain, totemTimers, settings);
  reportUnusedOptions(layout, generated);
  return generated;
}

/** Lists the options of the user's file that the generated one lacks. */
function reportUnusedOptions({ configuration, addCaveat }: Layout, generated: string): void {
  const isKept = ({ name, value }: Option): boolean => {
    // The nodes and the quorum section are carried over.
    if (/^(?:nodelist|quorum)\./.test(name)) return true;
    const key = name.replace(/.*\./, '');
    // Another server's file may have another number.
    return generated.includes(/^\d+$/.test(value) ? ` ${key}: ` : ` ${key}: ${value}\n`);
  };
  const unused = (corosyncOf(configuration)?.options ?? []).filter((option) => !isKept(option));
  if (unused[0] === undefined) return;
  const names = [...new Set(unused.map(({ name }) => name))];
  addCaveat(unused[0].at, `The generated corosync.conf does not have your ${names.join(', ')}.`);
}

/** Turns TLS off for the quorum device, because the twin has no certificates. */
function withoutTls({ addCaveat }: Layout, { configuration }: Server, text: string): string {
  const device = quorumDeviceOf(configuration);
  if (device === undefined) return text;
  addCaveat(device.at, 'corosync-qnetd runs on a machine of the twin, without TLS.');
  return withOption(text, 'quorum.device.net', 'tls', 'off');
}

/** Returns the section quorum as the user wrote it, without its comments. */
function quorumSection(conf: string): string | undefined {
  const section = parseCorosync(linesIn(conf)).sections.find(({ path }) => path === 'quorum');
  return section && conf.slice(section.head.from, section.end?.to).replace(/#.*/g, '');
}
