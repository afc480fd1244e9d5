import { labClock } from '../../util/time/lab-clock.ts';
import { dropRuleOf, passesAtOnce, refreshRules } from './path.ts';
import { maxQueueBytes, type Path, type Port } from './port.ts';

/** Delayed frames, and the timer that releases them. Node's timers are accurate to about 1 ms. */
export interface DelayLine {
  readonly paths: Set<Path>;
  cancel: () => void;
  dueMs: number;
}

export function createDelayLine(): DelayLine {
  return { paths: new Set(), cancel: () => undefined, dueMs: Infinity };
}

/** Keeps a copy of a frame, and sends it at releaseMs. Drops it if the receiver's queue is full. */
export function hold(line: DelayLine, path: Path, frame: Buffer, releaseMs: number): void {
  const { to } = path;
  if (to.waitingBytes + (to.socket?.writableLength ?? 0) + frame.length > maxQueueBytes) {
    to.framesDropped++;
    return;
  }
  path.waiting.push({ bytes: Buffer.from(frame), releaseMs });
  path.lastReleaseMs = releaseMs;
  to.waitingBytes += frame.length;
  to.network.delayedFrames++;
  line.paths.add(path);
  if (releaseMs < line.dueMs) schedule(line, releaseMs);
}

/**
 * Sends the frames that are due. If a path's last delay or rate rule has been removed, sends all of its
 * frames.
 */
export function sendDueFrames(line: DelayLine): void {
  const nowMs = labClock.nowMs();
  let nextMs = Infinity;
  for (const path of line.paths) {
    refreshRules(path);
    const releasesAll = passesAtOnce(path);
    const firstKept = releasesAll ? -1 : path.waiting.findIndex(({ releaseMs }) => releaseMs > nowMs);
    const due = path.waiting.splice(0, firstKept === -1 ? path.waiting.length : firstKept);
    send(path, due);
    const next = path.waiting[0];
    if (next === undefined) line.paths.delete(path);
    else nextMs = Math.min(nextMs, next.releaseMs);
  }
  schedule(line, nextMs);
}

/** Drops delayed frames to a disconnected port. */
export function discardTo(line: DelayLine, port: Port): void {
  for (const path of line.paths) {
    if (path.to !== port) continue;
    dequeue(path, path.waiting);
    path.waiting = [];
    line.paths.delete(path);
  }
}

function send(path: Path, frames: Path['waiting']): void {
  const dropRule = dropRuleOf(path);
  dequeue(path, frames);
  if (dropRule !== undefined) dropRule.hits += frames.length;
  else if (path.to.socket !== undefined) {
    path.to.framesToNode += frames.length;
    path.to.socket.cork();
    for (const { bytes } of frames) path.to.socket.write(bytes);
    path.to.socket.uncork();
  }
}

function dequeue(path: Path, frames: Path['waiting']): void {
  path.to.network.delayedFrames -= frames.length;
  for (const { bytes } of frames) path.to.waitingBytes -= bytes.length;
}

function schedule(line: DelayLine, dueMs: number): void {
  line.cancel();
  line.dueMs = dueMs;
  if (dueMs === Infinity) return;
  line.cancel = labClock.after(Math.max(0, dueMs - labClock.nowMs()), () => {
    sendDueFrames(line);
  });
}
