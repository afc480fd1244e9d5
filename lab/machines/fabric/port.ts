import type { Duplex } from 'node:stream';
import type { NetworkRule } from './network.ts';

/**
 * Called with every frame that a node sends, at bytes [start, end) of the chunk, before any rule is applied.
 */
export type Tap = (port: Port, chunk: Buffer, start: number, end: number, atMs: number) => void;

/** One network with its ports. */
export interface Segment {
  readonly name: string;
  readonly ports: Port[];
  /** Which port a unicast address was last seen on. Keys are the 48 bits of the address. */
  readonly macs: Map<number, Port>;
  /** Increases with every change of `macs`, so that a port can cache its last lookup. */
  macsVersion: number;
  taps: Tap[];
  rules: RuleState[];
  rulesVersion: number;
  /** The number of frames that delay or rate rules hold back. New frames have to queue behind them. */
  delayedFrames: number;
}

/** The switch's side of one NIC. */
export interface Port {
  readonly node: string;
  readonly nic: string;
  readonly network: Segment;
  socket: Duplex | undefined;
  framesFromNode: number;
  framesToNode: number;
  framesDropped: number;
  lastFrameFromNodeMs: number | null;
  /** The path to each other port, with the rules that apply to it. */
  readonly paths: Map<Port, Path>;
  /** Bytes that rules hold back on their way to this port. */
  waitingBytes: number;
  /**
   * A cache of this port's last MAC address lookups. It is valid while `lastVersion` equals the segment's
   * `macsVersion`.
   */
  lastSource: number;
  lastTarget: number;
  lastTargetPort: Port | undefined;
  lastVersion: number;
  /**
   * Output that waits for `flush`. Frames that are adjacent in one chunk are merged into a span. `spans`
   * holds finished spans; the next three fields describe the current one.
   */
  spans: Buffer[];
  spanChunk: Buffer | undefined;
  spanStart: number;
  spanEnd: number;
  /** The room that is left in the queue to the node. It is recalculated after each `flush`. */
  budgetBytes: number;
}

/** One direction between two ports, with the rules that apply to its frames. */
export interface Path {
  readonly from: Port;
  readonly to: Port;
  /** The segment's `rulesVersion` at the time when `steps` was computed. */
  version: number;
  /** In the order in which they apply: drop, loss, rate, delay. */
  steps: RuleOnPath[];
  /** When the last queued frame leaves. No later frame leaves before this time, so frames stay in order. */
  lastReleaseMs: number;
  waiting: { bytes: Buffer; releaseMs: number }[];
}

interface RuleOnPath {
  rule: RuleState;
  /** For a rate rule: the link is busy with earlier frames until this time. */
  busyUntilMs: number;
}

/** A rule in force. */
export interface RuleState extends NetworkRule {
  readonly id: string;
  readonly endsAtMs: number;
  /**
   * How many frames the rule dropped, delayed or rate-limited. A frame with several receivers counts once for
   * each.
   */
  hits: number;
  /** Cancels the timer that ends the rule. */
  readonly cancel: () => void;
}

/**
 * How much is queued for a node that is not reading, e.g. because it is paused. Further frames are dropped.
 */
export const maxQueueBytes = 4 * 1024 * 1024;

/**
 * Above this queue size, small frames are copied, so that each does not keep a whole 64 KiB read buffer in
 * memory.
 */
const copyAboveBytes = 64 * 1024;

export function createSegment(name: string): Segment {
  return {
    name,
    ports: [],
    macs: new Map(),
    macsVersion: 0,
    taps: [],
    rules: [],
    rulesVersion: 0,
    delayedFrames: 0,
  };
}

export function addPort(segment: Segment, node: string, nic: string): Port {
  const port: Port = {
    node,
    nic,
    network: segment,
    socket: undefined,
    framesFromNode: 0,
    framesToNode: 0,
    framesDropped: 0,
    lastFrameFromNodeMs: null,
    paths: new Map(),
    waitingBytes: 0,
    lastSource: -1,
    lastTarget: -1,
    lastTargetPort: undefined,
    lastVersion: -1,
    spans: [],
    spanChunk: undefined,
    spanStart: 0,
    spanEnd: 0,
    budgetBytes: 0,
  };
  segment.ports.push(port);
  return port;
}

/** Calls the tap for each frame of the segment. @returns a function that removes the tap */
export function addTap(segment: Segment, tap: Tap): () => void {
  segment.taps = [...segment.taps, tap];
  return () => {
    segment.taps = segment.taps.filter((one) => one !== tap);
  };
}

/**
 * Queues bytes [start, end) of the chunk, a frame with its length prefix, for a connected port. Adjacent
 * frames become one write; nothing is copied or written before `flush`.
 * @returns true for the first frame since the port's last flush
 */
export function queueFrame(port: Port, socket: Duplex, chunk: Buffer, start: number, end: number): boolean {
  const first = port.spanChunk === undefined;
  if (first) port.budgetBytes = maxQueueBytes - socket.writableLength - port.waitingBytes;
  if (port.spanChunk !== chunk) {
    closeSpan(port);
    port.spanChunk = chunk;
    port.spanStart = port.spanEnd = start;
  }
  if (port.budgetBytes < end - start) {
    port.framesDropped++;
    return first;
  }
  port.budgetBytes -= end - start;
  port.framesToNode++;
  if (port.spanEnd !== start) {
    closeSpan(port);
    port.spanStart = start;
  }
  port.spanEnd = end;
  return first;
}

function closeSpan(port: Port): void {
  if (port.spanChunk === undefined || port.spanEnd === port.spanStart) return;
  port.spans.push(port.spanChunk.subarray(port.spanStart, port.spanEnd));
}

/** Writes what queueFrame collected. */
export function flush(port: Port): void {
  const { socket } = port;
  closeSpan(port);
  const { spans } = port;
  port.spans = [];
  port.spanChunk = undefined;
  if (socket === undefined) return;
  const isBacklogged = socket.writableLength > copyAboveBytes;
  const [only] = spans;
  if (spans.length === 1 && only !== undefined) socket.write(isBacklogged ? compact(only) : only);
  else {
    socket.cork();
    for (const span of spans) socket.write(isBacklogged ? compact(span) : span);
    socket.uncork();
  }
}

/** Copies a span that would keep a buffer of more than twice its size alive. */
function compact(span: Buffer): Buffer {
  return span.length * 2 < span.buffer.byteLength ? Buffer.from(span) : span;
}
