import type { Duplex } from 'node:stream';
import { labClock } from '../../util/time/lab-clock.ts';
import type { FabricConfig } from './config.ts';
import { createDelayLine, discardTo, hold, type DelayLine } from './delay-line.ts';
import type { FabricPort } from './fabric.ts';
import { admit, pathBetween, refused } from './path.ts';
import { addPort, createSegment, queueFrame, type Port, type Segment } from './port.ts';

/** A learning Ethernet switch (IEEE 802.1D without spanning tree): one segment per network. */
export interface Switch {
  readonly segments: ReadonlyMap<string, Segment>;
  readonly ports: readonly Port[];
  readonly delayLine: DelayLine;
  readonly log: (line: string) => void;
  readonly random: () => number;
  /** The number in the id of the newest rule, e.g. 3 for `r3`. */
  lastRule: number;
}

/** Size of the big-endian length prefix before every frame (QEMU, net/stream.c). */
export const lengthBytes = 4;
/** An Ethernet header: two MAC addresses and the EtherType. */
const minFrameBytes = 14;
/** No NIC sends a longer frame, so a larger length means that the stream has lost its framing. */
const maxFrameBytes = 65 * 1024;

/**
 * Limit on the learned MAC addresses per network, so that a guest that makes up addresses cannot exhaust the
 * memory.
 */
const maxMacs = 8192;

export function createSwitch(
  { networks, ports }: Pick<FabricConfig, 'networks' | 'ports'>,
  log: (line: string) => void,
  random: () => number = Math.random,
): Switch {
  const segments = new Map(networks.map((name) => [name, createSegment(name)]));
  const made = ports.flatMap(({ node, nic, network }) => {
    const segment = segments.get(network);
    return segment === undefined ? [] : [addPort(segment, node, nic)];
  });
  return { segments, ports: made, delayLine: createDelayLine(), log, random, lastRule: 0 };
}

/**
 * The result of switchChunk. `consumedBytes` counts complete frames; `garbage` describes the error if the
 * stream is corrupt.
 */
export interface Switched {
  consumedBytes: number;
  garbage: string | undefined;
}

/**
 * Switches every whole frame at the start of the chunk, which came from the port's node. Receiving ports are
 * added to `touched`; the caller flushes them.
 */
export function switchChunk(fabric: Switch, port: Port, chunk: Buffer, touched: Port[]): Switched {
  const atMs = labClock.nowMs();
  const segment = port.network;
  const size = chunk.length;
  let start = 0;
  let garbage: string | undefined;
  while (size - start >= lengthBytes) {
    const length = chunk.readUInt32BE(start);
    if (length < minFrameBytes || length > maxFrameBytes) {
      garbage = `a frame of ${length} bytes is not possible`;
      break;
    }
    const frame = start + lengthBytes;
    const end = frame + length;
    if (end > size) break;
    port.framesFromNode++;
    learn(segment, port, macAt(chunk, frame + 6));
    for (const tap of segment.taps) tap(port, chunk, frame, end, atMs);
    const target = isGroup(chunk, frame) ? undefined : portOf(segment, port, macAt(chunk, frame));
    if (target !== undefined) forward(fabric, port, target, chunk, start, end, atMs, touched);
    else for (const other of segment.ports) forward(fabric, port, other, chunk, start, end, atMs, touched);
    start = end;
  }
  if (start > 0) port.lastFrameFromNodeMs = atMs;
  return { consumedBytes: start, garbage };
}

function forward(
  fabric: Switch,
  from: Port,
  to: Port,
  chunk: Buffer,
  start: number,
  end: number,
  atMs: number,
  touched: Port[],
): void {
  if (to === from || to.socket === undefined) return;
  if (from.network.rules.length > 0 || from.network.delayedFrames > 0) {
    const path = pathBetween(from, to);
    const leavesMs = admit(path, end - start - lengthBytes, atMs, fabric.random);
    if (leavesMs === refused) return;
    if (leavesMs > atMs || path.waiting.length > 0) {
      hold(fabric.delayLine, path, chunk.subarray(start, end), leavesMs);
      return;
    }
  }
  if (queueFrame(to, to.socket, chunk, start, end)) touched.push(to);
}

function macAt(chunk: Buffer, at: number): number {
  return chunk.readUInt16BE(at) * 0x1_0000_0000 + chunk.readUInt32BE(at + 2);
}

/** Broadcast and multicast have the lowest bit of the first byte set. */
function isGroup(chunk: Buffer, at: number): boolean {
  return ((chunk[at] ?? 0) & 1) === 1;
}

/**
 * Learns which port a unicast source address is on. Also clears the port's cached destination, which may now
 * be stale.
 */
function learn(segment: Segment, port: Port, mac: number): void {
  if (port.lastSource === mac && port.lastVersion === segment.macsVersion) return;
  const isUnicast = Math.floor(mac / 0x100_0000_0000) % 2 === 0;
  if (isUnicast && segment.macs.get(mac) !== port) {
    const oldest = segment.macs.size < maxMacs ? undefined : segment.macs.keys().next().value;
    if (oldest !== undefined) segment.macs.delete(oldest);
    segment.macs.set(mac, port);
    segment.macsVersion++;
  }
  port.lastSource = mac;
  port.lastTarget = -1;
  port.lastVersion = segment.macsVersion;
}

function portOf(segment: Segment, port: Port, mac: number): Port | undefined {
  if (port.lastTarget !== mac) {
    port.lastTargetPort = segment.macs.get(mac);
    port.lastTarget = mac;
  }
  return port.lastTargetPort;
}

/**
 * Makes a socket the port's connection; closes any older connection, e.g. from a machine that was replaced.
 */
export function plug(fabric: Switch, port: Port, socket: Duplex): void {
  if (port.socket !== undefined) {
    fabric.log(`${port.node} ${port.nic}: a new connection replaces the old one`);
    unplug(fabric, port, port.socket);
  }
  port.socket = socket;
}

/**
 * Closes the socket. If it is the port's current one, also forgets the port's MAC addresses and delayed
 * frames.
 */
export function unplug(fabric: Switch, port: Port, socket: Duplex): void {
  socket.destroy();
  if (port.socket !== socket) return;
  port.socket = undefined;
  const { macs } = port.network;
  for (const [mac, holder] of macs) if (holder === port) macs.delete(mac);
  port.network.macsVersion++;
  discardTo(fabric.delayLine, port);
}

export function portStates(fabric: Switch): FabricPort[] {
  return fabric.ports.map((port) => ({
    node: port.node,
    nic: port.nic,
    network: port.network.name,
    connected: port.socket !== undefined,
    framesFromNode: port.framesFromNode,
    framesToNode: port.framesToNode,
    framesDropped: port.framesDropped,
    lastFrameFromNodeMs: port.lastFrameFromNodeMs,
  }));
}

/** Closes all ports and ends all timers. */
export function closeSwitch(fabric: Switch): void {
  for (const port of fabric.ports) if (port.socket !== undefined) unplug(fabric, port, port.socket);
  fabric.delayLine.cancel();
  fabric.delayLine.paths.clear();
  for (const segment of fabric.segments.values()) {
    for (const { cancel } of segment.rules) cancel();
    segment.rules = [];
  }
}
