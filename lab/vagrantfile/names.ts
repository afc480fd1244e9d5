import { createHash } from 'node:crypto';
import type { Node, Topology } from '../machines/topology.ts';

/** What the hypervisor calls a node's machine: the name of a libvirt domain or of a VirtualBox machine. */
export function machineName(lab: string, node: string): string {
  return safeName(`${lab}-${node}`);
}

/**
 * What the hypervisor calls a network. The name includes the lab, because labs use the same IP addresses and
 * must not share a network.
 */
export function networkName(lab: string, network: string): string {
  return safeName(`${lab}-${network}`);
}

/**
 * Removes characters that are unsafe in a path or in libvirt's XML, into which vagrant-libvirt writes names
 * unescaped. vagrant-libvirt removes the same characters from domain names (0.11.2,
 * action/set_name_of_domain.rb).
 */
export function safeName(name: string): string {
  return name.replace(/[^A-Za-z0-9._-]/g, '');
}

/** One end of a null-modem cable, on a node's second serial port. */
export interface SerialEnd {
  peer: string;
  /** Names the cable; the same at both ends. */
  cable: string;
  /** True at the end whose machine is defined first, and so starts first. */
  first: boolean;
  /** The TCP port on the host's loopback interface, for providers that carry the cable over TCP. */
  port: number;
}

export function serialCableEnd(lab: string, topology: Topology, node: Node): SerialEnd | undefined {
  const line = topology.serialLines?.find(({ between }) => between.includes(node.name));
  if (line === undefined) return undefined;
  const order = topology.nodes.map((each) => each.name);
  const [one, other] = [...line.between].sort((a, b) => order.indexOf(a) - order.indexOf(b));
  if (one === undefined || other === undefined) return undefined;
  const first = node.name === one;
  const cable = safeName(`${one}-${other}`);
  return { peer: first ? other : one, cable, first, port: portOf(`${lab}/${cable}`) };
}

/** Returns a port below the ephemeral range (Linux: from 32768) and above the ports of common services. */
export function portOf(text: string): number {
  return 20_000 + (createHash('sha256').update(text).digest().readUInt16BE() % 10_000);
}
