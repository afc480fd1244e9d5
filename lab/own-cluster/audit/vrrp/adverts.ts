// Which adverts a router accepts, after vrrp_check_packet in keepalived's vrrp.c.
import { optionOf, type Place } from '../../source.ts';
import { isKnownFrom } from './release.ts';
import { authenticationLine, type Router } from './routers.ts';

/** The reason why one router does not get, or discards, the adverts of another. */
export interface Obstacle {
  message: string;
  remedy: string;
  at: Place;
  /** A later release that accepts these adverts, if the receiver's release is unknown. */
  acceptedSince?: string | undefined;
}

/** A setting that must be the same on both routers. */
interface Agreement {
  option: string;
  valueOn: (router: Router) => string;
  /** The release from which on keepalived only logs a difference. */
  acceptedSince?: string;
}

const agreements: readonly Agreement[] = [
  { option: 'virtual_router_id', valueOn: ({ id }) => id },
  { option: 'version', valueOn: ({ version }) => version },
  // With version 3, a backup adopts the interval of the master. Version 2 has only whole seconds.
  {
    option: 'advert_int',
    valueOn: ({ version, advertSeconds }) => (version === '3' ? '' : String(Math.round(advertSeconds) || 1)),
  },
  { option: 'auth_type', valueOn: ({ authentication }) => authentication },
];

const sameAddresses: Agreement = {
  option: 'virtual_ipaddress',
  valueOn: ({ advertised }) => advertised.join(' and ') || 'empty',
  acceptedSince: '2.3.3',
};

const isUnicast = ({ peers }: Router): boolean => peers.length > 0;

/**
 * Returns undefined if `receiver` accepts the adverts of `sender`, provided that the network delivers them.
 */
export function obstacleBetween(sender: Router, receiver: Router): Obstacle | undefined {
  return (
    disagreement(sender, receiver, agreements) ??
    otherPassword(sender, receiver) ??
    otherTransport(sender, receiver) ??
    unlistedPeer(sender, receiver) ??
    disagreement(sender, receiver, [sameAddresses])
  );
}

/** Returns true if the adverts of `sender` arrive at `receiver`, which then discards them. */
export function isDiscarded(sender: Router, receiver: Router): boolean {
  if (sender.id !== receiver.id || otherTransport(sender, receiver) !== undefined) return false;
  const isSentThere =
    !isUnicast(sender) || receiver.source === undefined || sender.peers.includes(receiver.source);
  return isSentThere && obstacleBetween(sender, receiver) !== undefined;
}

function placeOf({ instance }: Router, option: string): Place {
  const { options, at } = instance;
  const line = option === 'auth_type' ? authenticationLine(options, option) : optionOf(options, option);
  return line?.at ?? at;
}

function disagreement(sender: Router, receiver: Router, among: readonly Agreement[]): Obstacle | undefined {
  const broken = among
    .filter(
      ({ acceptedSince }) => acceptedSince === undefined || !isKnownFrom(receiver.release, acceptedSince),
    )
    .find(({ valueOn }) => valueOn(sender) !== valueOn(receiver));
  if (broken === undefined) return undefined;
  const { option, valueOn } = broken;
  const values = `${valueOn(receiver)} on ${receiver.server}, but ${valueOn(sender)} on ${sender.server}`;
  return {
    message: `The ${option} of ${receiver.instance.name} is ${values}.`,
    remedy: `Set the same ${option} on all servers.`,
    at: placeOf(receiver, option),
    acceptedSince: receiver.release === undefined ? broken.acceptedSince : undefined,
  };
}

function otherPassword(sender: Router, receiver: Router): Obstacle | undefined {
  if (receiver.authentication === 'none' || sender.passwordId === receiver.passwordId) return undefined;
  const { name, options, at } = receiver.instance;
  return {
    message: `${receiver.server} rejects the auth_pass that ${sender.server} sends for ${name}.`,
    remedy: 'Set the same auth_pass on all servers.',
    at: authenticationLine(options, 'auth_pass')?.at ?? at,
  };
}

function otherTransport(sender: Router, receiver: Router): Obstacle | undefined {
  const transportOf = (router: Router): string =>
    isUnicast(router) ? 'unicast' : `multicast to ${router.multicastGroup}`;
  if (transportOf(sender) === transportOf(receiver)) return undefined;
  const uses = `${transportOf(receiver)} on ${receiver.server}, but ${transportOf(sender)} on ${sender.server}`;
  return {
    message: `${receiver.instance.name} uses ${uses}.`,
    remedy: 'Use unicast_peer on all servers, or the same multicast group.',
    at: placeOf(receiver, 'unicast_peer'),
  };
}

/** Assumes that a server is listed if its file does not name its address. */
function unlistedPeer(sender: Router, receiver: Router): Obstacle | undefined {
  if (!isUnicast(sender)) return undefined;
  const omission = (lister: Router, { server, source }: Router): Obstacle | undefined => {
    if (source === undefined || lister.peers.includes(source)) return undefined;
    return {
      message: `The unicast_peer of ${lister.instance.name} on ${lister.server} lacks ${source}, the address of ${server}.`,
      remedy: 'On each server, list the unicast_src_ip of every other server.',
      at: placeOf(lister, 'unicast_peer'),
    };
  };
  return omission(sender, receiver) ?? (receiver.checksSource ? omission(receiver, sender) : undefined);
}
