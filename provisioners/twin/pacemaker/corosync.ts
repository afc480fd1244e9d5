import { sectionsOf } from '../../../lab/own-cluster/formats/corosync.ts';
import { isOn, optionOf, valueOf, type Line } from '../../../lab/own-cluster/source.ts';
import { versionsOf } from '../../../lab/own-cluster/versions.ts';
import type { Settings } from '../../../lab/stack.ts';
import { numberSetting } from '../../../lab/stack/settings.ts';
import { corosyncConf } from '../../parts/pacemaker/corosync.ts';
import type { Layout } from '../layout.ts';
import { entryName, type Server } from '../servers.ts';
import { defaultTokenMs, tunedText } from '../tunables.ts';

/** Returns why Corosync 3 cannot use the user's file in a twin; undefined if it can. */
function obstacleOf({ configuration: { corosync, haCf }, servers, start }: Layout): Line | undefined {
  if (corosync === undefined)
    return {
      text: haCf === undefined ? 'there is none' : 'Pacemaker 2 does not run on heartbeat',
      at: haCf?.[0]?.at ?? start,
    };
  const { options, stray, sections } = corosync;
  const at = sections[0]?.at ?? start;
  const [device] = sectionsOf(corosync, 'quorum.device');
  const transport = valueOf(options, 'totem.transport');
  const isSigned =
    isOn(valueOf(options, 'totem.secauth')) || (valueOf(options, 'totem.crypto_hash') ?? 'none') !== 'none';
  const hasRings = optionOf(options, 'nodelist.node.ring1_addr') !== undefined;
  if (device !== undefined)
    return { text: 'the twin has no quorum device, so a partition ends differently', at: device.at };
  if (stray[0] !== undefined) return { text: 'Corosync 3 rejects this line', at: stray[0].at };
  if (
    optionOf(options, 'quorum.provider') === undefined ||
    servers.some(
      ({ entry, host, member }) =>
        optionOf(entry, 'nodeid') === undefined || (entryName(entry) ?? host) !== member,
    )
  )
    return { text: 'Corosync 3 needs a quorum provider, and a nodelist with ids', at };
  // Without a transport, these options show the multicast of Corosync 2. Beside knet they are leftovers, which Corosync 3 ignores.
  const isMulticast =
    transport === undefined &&
    optionOf(options, 'totem.rrp_mode', 'totem.interface.bindnetaddr') !== undefined;
  if (isMulticast || ((transport ?? 'knet') !== 'knet' && (isSigned || hasRings)))
    return { text: 'Corosync 3 has other transports', at };
  return undefined;
}

export function nodeIdOf({ servers }: Layout, server: Server): number {
  return Number(valueOf(server.entry, 'nodeid') ?? servers.indexOf(server) + 1);
}

const timers = [
  'consensus',
  'join',
  'hold',
  'token_retransmit',
  'token_retransmits_before_loss_const',
  'heartbeat_failures_allowed',
  'max_network_delay',
];

/** Returns the corosync.conf of a server: the user's, or else a new one with the user's addresses and timers. */
export function corosyncConfOf(layout: Layout, { configuration }: Server, settings: Settings): string {
  const source = configuration.sources.find(({ kind }) => kind === 'corosync');
  const obstacle = obstacleOf(layout);
  const lines = (names: readonly string[]): string =>
    names.flatMap((name) => (name in settings ? `\n    ${name}: ${String(settings[name])}` : [])).join('');
  const hasToken = optionOf(configuration.corosync?.options, 'totem.token') !== undefined;
  if (source !== undefined && !hasToken && valueOf(versionsOf(configuration), 'Corosync') === undefined)
    layout.standIn(
      { file: source.file, line: 1 },
      'token has its default of 3000 ms. For a Corosync older than 3.1, use --set token=1000.',
    );
  if (source !== undefined && obstacle === undefined) {
    const adds = !hasToken && settings['token'] !== defaultTokenMs;
    return `${tunedText(source, configuration, settings)
      .replace(/^[ \t]*totem\s*\{/m, `$&${adds ? lines(['token']) : ''}`)
      .trimEnd()}\n`;
  }
  layout.standIn(
    obstacle?.at ?? layout.start,
    `corosync.conf is a new one with two_node${source === undefined ? '' : ' and your timers'}: ${obstacle?.text ?? ''}.`,
  );
  const paths = layout.networks.all.filter(({ uses }) => uses.includes('heartbeat'));
  const nodes = layout.servers.map((server, s) => {
    const [address = '', ...further] = paths.map(({ addresses }) => addresses[s] ?? '');
    return { id: nodeIdOf(layout, server), name: server.member, address, further };
  });
  return corosyncConf({
    clusterName: 'lab',
    tokenMs: numberSetting(settings, 'token'),
    nodes,
    logFile: '/var/log/corosync/corosync.log',
    facility: 'daemon',
  })
    .replace('totem {', `$&${lines(timers)}`)
    .replace('quorum {', `$&${lines(['wait_for_all'])}`);
}
