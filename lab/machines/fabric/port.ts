import type { Duplex } from 'node:stream';
import type { Path } from './path.ts';
import type { RuleState } from './rules.ts';

/** Called with every frame that a node sends, at bytes [start, end) of the chunk, before any rule is applied. */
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
  /** A cache of this port's last MAC address lookups. It is valid while `lastVersion` equals the segment's `macsVersion`. */
  lastSource: number;
  lastTarget: number;
  lastTargetPort: Port | undefined;
  lastVersion: number;
  /**
   * Output that waits for `flush`. A "run" is a series of frames that are adjacent in one chunk. `runs` holds the finished runs; the next
   * three fields describe the current run.
   */
  runs: Buffer[];
  runChunk: Buffer | undefined;
  runStart: number;
  runEnd: number;
  /** The room that is left in the queue to the node. It is recalculated after each `flush`. */
  budgetBytes: number;
}

/** The size of the queue to a node that does not read. Further frames are dropped. */
export const maxQueueBytes = 4 * 1024 * 1024;

/** Above this queue size, small frames are copied, so that each does not keep a whole 64 KiB read buffer in memory. */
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
    runs: [],
    runChunk: undefined,
    runStart: 0,
    runEnd: 0,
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
 * Queues bytes [start, end) of the chunk, a frame with its length prefix, for a connected port. Adjacent frames become one write;
 * nothing is copied or written before `flush`.
 * @returns true for the first frame since the port's last flush
 */
export function queueFrame(port: Port, socket: Duplex, chunk: Buffer, start: number, end: number): boolean {
  const first = port.runChunk === undefined;
  if (first) port.budgetBytes = maxQueueBytes - socket.writableLength - port.waitingBytes;
  if (port.runChunk !== chunk) {
    closeRun(port);
    port.runChunk = chunk;
    port.runStart = port.runEnd = start;
  }
  if (port.budgetBytes < end - start) {
    port.framesDropped++;
    return first;
  }
  port.budgetBytes -= end - start;
  port.framesToNode++;
  if (port.runEnd !== start) {
    closeRun(port);
    port.runStart = start;
  }
  port.runEnd = end;
  return first;
}

function closeRun(port: Port): void {
  if (port.runChunk === undefined || port.runEnd === port.runStart) return;
  port.runs.push(port.runChunk.subarray(port.runStart, port.runEnd));
}

/** Writes what queueFrame collected. */
export function flush(port: Port): void {
  const { socket } = port;
  closeRun(port);
  const { runs } = port;
  port.runs = [];
  port.runChunk = undefined;
  if (socket === undefined) return;
  const isBacklogged = socket.writableLength > copyAboveBytes;
  const [only] = runs;
  if (runs.length === 1 && only !== undefined) socket.write(isBacklogged ? compact(only) : only);
  else {
    socket.cork();
    for (const run of runs) socket.write(isBacklogged ? compact(run) : run);
    socket.uncork();
  }
}

/** Copies a run that would keep a buffer of more than twice its size alive. */
function compact(run: Buffer): Buffer {
  return run.length * 2 < run.buffer.byteLength ? Buffer.from(run) : run;
}

/** Writes one delayed frame, including its length prefix. */
export function writeFrame(port: Port, bytes: Buffer): void {
  if (port.socket === undefined) return;
  port.framesToNode++;
  port.socket.write(bytes);
}
