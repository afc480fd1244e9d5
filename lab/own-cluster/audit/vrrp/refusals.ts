// Finds files with which the election cannot even begin as intended.
import { subjectOf } from '../../model/keepalived.ts';
import { optionOf, type Place } from '../../source.ts';
import { finding, seriousIf, type AuditFinding } from '../finding.ts';
import { isKnownBefore, isKnownFrom } from './release.ts';
import { sharingAddressWith, withSameId, type Router } from './routers.ts';
import type { Server } from './servers.ts';

export function refusals(servers: readonly Server[]): AuditFinding[] {
  const all = servers.flatMap(({ routers }) => routers);
  return [
    ...servers.flatMap(({ routers }) => [
      ...routers.flatMap((router) => unusableId(router, before(router, withSameId(router, routers)))),
      ...routers.flatMap(strictUnicast).slice(0, 1),
      ...routers.flatMap(unicastWithoutInterface).slice(0, 1),
      ...routers.flatMap(neverStarts),
      ...routers.flatMap((router) => sendsAsPeer(router, routers)).slice(0, 1),
    ]),
    ...all
      .flatMap((router) => copiedFromOtherServer(router, before(router, sharingAddressWith(router, all))))
      .slice(0, 1),
  ];
}

const before = (router: Router, among: readonly Router[]): Router[] => among.slice(0, among.indexOf(router));

const placeOf = ({ instance }: Router, ...options: string[]): Place =>
  optionOf(instance.options, ...options)?.at ?? instance.at;

function rejected(at: Place, message: string): AuditFinding {
  return finding('rejected', 'serious', at, {
    message,
    consequence: 'It does not start.',
    preventsStart: true,
    remedy: 'Give each instance its own virtual_router_id, and use that on all servers.',
  });
}

/**
 * keepalived checks this only if the interface exists. With unicast, it tells two instances with one id apart by
 * their addresses.
 */
function unusableId(router: Router, earlier: readonly Router[]): AuditFinding | [] {
  const { id, instance } = router;
  const channelOf = (each: Router): string =>
    [each.id, each.interface, each.multicastGroup, each.isIPv6].join();
  const other = earlier.find((each) => each.peers.length === 0 && channelOf(each) === channelOf(router));
  if (other === undefined || router.peers.length > 0) return [];
  return rejected(
    placeOf(router, 'virtual_router_id'),
    `${other.instance.name} and ${instance.name} have the virtual_router_id ${id} on one interface, so keepalived refuses this file.`,
  );
}

/** keepalived checks this only if the interface exists, which it does not in the sandbox. */
function strictUnicast({
  strictMode,
  peers,
  instance,
  release,
  interface: device,
}: Router): AuditFinding | [] {
  if (strictMode === undefined || peers.length === 0 || device === undefined) return [];
  // On a tunnel without multicast, strict mode allows unicast.
  if (/^(?:wg|tun|gre|ipip|sit)/.test(device)) return [];
  if (isKnownFrom(release, '2.2.5') && isKnownBefore(release, '2.4')) return [];
  return finding('rejected', seriousIf(release !== undefined), strictMode.at, {
    message: `${instance.name} has unicast_peer, which ${strictMode.name} forbids. Only keepalived 2.2.5 to 2.3.4 overlook that.`,
    consequence:
      release === undefined ? 'It does not start unless you have one of these.' : 'It does not start.',
    preventsStart: true,
    remedy: `Remove ${strictMode.name}.`,
  });
}

function unicastWithoutInterface({ peers, instance, release, interface: device }: Router): AuditFinding | [] {
  const isBuggy = isKnownFrom(release, '2.2.5') && isKnownBefore(release, '2.2.8');
  const isRefused = isBuggy || isKnownBefore(release, '2.1');
  if (device !== undefined || peers.length === 0 || (release !== undefined && !isRefused)) return [];
  return finding('rejected', isRefused ? 'serious' : 'note', instance.at, {
    message: `${instance.name} has no interface. keepalived 2.2.5 to 2.2.7, and releases before 2.1, need one even with unicast.`,
    consequence: isRefused ? 'It does not start.' : 'It does not start unless you have another release.',
    preventsStart: true,
    remedy: "Name the instance's network card, e.g. 'interface eth0'.",
  });
}

function neverStarts({ instance, trackedTwice }: Router): AuditFinding | [] {
  if (trackedTwice === undefined) return [];
  return finding('no-takeover', 'serious', trackedTwice.at, {
    message: `Both ${instance.name} and its sync group track the check ${trackedTwice.name}.`,
    consequence:
      'With keepalived 2.2.7, the group then never leaves its initial state, and holds no address.',
    remedy: 'Track the check only in the sync group.',
  });
}

function wrongAddress(at: Place, message: string, remedy: string): AuditFinding {
  return finding('wrong-unicast-address', 'serious', at, {
    message,
    consequence: 'Either an instance cannot send adverts, or a server misses them and holds the address too.',
    remedy,
  });
}

/**
 * Finds a router that sends from an address which another router in the same file takes for that of another
 * server.
 */
function sendsAsPeer(router: Router, sameFile: readonly Router[]): AuditFinding[] {
  const { source, peers, instance } = router;
  if (source === undefined || peers.length === 0) return [];
  // A list of all servers, the sender included, works.
  const listsOnlyItself = peers.every((peer) => peer === source);
  const namesItAsPeer = (other: Router): boolean =>
    other.peers.includes(source) &&
    (other.source === undefined ? !peers.includes(source) : other.source !== source);
  const other = listsOnlyItself ? router : sameFile.find(namesItAsPeer);
  if (other === undefined) return [];
  return [
    wrongAddress(
      placeOf(router, 'unicast_src_ip', 'mcast_src_ip'),
      `${instance.name} sends from ${source}, which this file names as a peer of ${other.instance.name}.`,
      "In each server's file, set unicast_src_ip to that server's address, and list the others in unicast_peer.",
    ),
  ];
}

/** Finds two servers that send from the same address, or only to the same one. */
function copiedFromOtherServer(router: Router, earlier: readonly Router[]): AuditFinding[] {
  const { server, source, peers, instance } = router;
  const others = earlier.filter((each) => each.server !== server);
  const remedy = 'Give each server its own unicast_src_ip, and list the others in its unicast_peer.';
  const sameSource = others.find((each) => source !== undefined && each.source === source);
  if (sameSource !== undefined) {
    const message = `${instance.name} sends from ${source ?? ''} on both ${sameSource.server} and ${server}.`;
    return [wrongAddress(placeOf(router, 'unicast_src_ip', 'mcast_src_ip'), message, remedy)];
  }
  const peer = optionOf(instance.options, 'unicast_peer');
  const samePeer = others.find((each) => peers.length === 1 && each.peers.join() === peers.join());
  if (peer === undefined || samePeer === undefined) return [];
  const message = `${instance.name} sends only to ${subjectOf(peer)} on both ${samePeer.server} and ${server}.`;
  return [wrongAddress(peer.at, message, remedy)];
}
