import type { Machine } from '../../../machines/machine.ts';
import type { Nic, Node, Topology } from '../../../machines/topology.ts';

/** What the network rules and captures in the guests need to know about the nodes. */
export interface Guests {
  topology: Topology;
  machine: (node: string) => Machine;
  /** The MAC address of a node's NIC, as `52:54:00:00:00:01`; empty where it is not known. */
  macOf: (node: string, nic: string) => string;
  /** Whether `lab` has cut the power of a node. */
  isOff?: (node: string) => boolean;
}

export function nicsOn(node: Node, network: string): Nic[] {
  return node.nics.filter((nic) => nic.network === network);
}

/**
 * Returns the MAC addresses of all of a node's NICs on a network. A bond may send from any of these
 * addresses.
 */
export function macsOn({ macOf }: Guests, node: Node, network: string): string[] {
  const macs = nicsOn(node, network).map((nic) => macOf(node.name, nic.name).toLowerCase());
  return [...new Set(macs.filter((mac) => /^[0-9a-f]{2}(:[0-9a-f]{2}){5}$/.test(mac)))];
}
