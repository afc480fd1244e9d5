import { createWriteStream } from 'node:fs';
import { once } from 'node:events';
import { hostFailure } from '../../util/errors.ts';
import { hasVirtualTime, labClock } from '../../util/time/lab-clock.ts';
import { addTap, type Segment, type Tap } from './port.ts';

export interface Capture {
  /** Flushes and closes the file. @throws HostError when it could not be written */
  stop(): Promise<{ file: string; frames: number; missed: number }>;
}

/** How much may be queued for a slow disk. Further frames are dropped and counted. */
const maxQueueBytes = 32 * 1024 * 1024;
const snapLengthBytes = 262_144;
/** The date at which the clock of a lab in virtual time begins. */
const virtualStartMs = Date.UTC(2035, 0);

/**
 * Captures every frame that the segment's nodes send, in the classic pcap format with nanoseconds, link type
 * Ethernet (draft-ietf-opsawg-pcap). Timestamps are the host's date and time; in virtual time, they are
 * `virtualStartMs` plus the lab's clock.
 * @throws HostError when the file cannot be opened
 */
export async function startCapture(segment: Segment, file: string): Promise<Capture> {
  const stream = createWriteStream(file, { mode: 0o600 });
  await once(stream, 'open').catch((cause: unknown) => {
    throw hostFailure(`cannot write the capture ${file}`, cause, 'choose a file in an existing folder');
  });
  let failure: Error | undefined;
  stream.on('error', (error) => {
    failure = error;
  });
  // Virtual time uses a fixed start date, so that identical runs produce identical files.
  const startedMs = hasVirtualTime() ? virtualStartMs : Date.now() - labClock.nowMs();
  const wallMinusLabNs = BigInt(Math.round(startedMs * 1000)) * 1000n;
  let frames = 0;
  let missed = 0;
  stream.write(fileHeader());
  const tap: Tap = (_port, chunk, start, end, atMs) => {
    if (failure !== undefined || stream.writableLength > maxQueueBytes) {
      missed++;
      return;
    }
    const wallNs = BigInt(Math.round(atMs * 1000)) * 1000n + wallMinusLabNs;
    stream.write(packetRecord(chunk, start, end, wallNs));
    frames++;
  };
  const removeTap = addTap(segment, tap);
  const closed = new Promise<void>((resolve) => stream.once('close', resolve));
  return {
    stop: async () => {
      removeTap();
      stream.end();
      await closed;
      if (failure !== undefined) throw hostFailure(`the capture ${file} is incomplete`, failure);
      return { file, frames, missed };
    },
  };
}

function fileHeader(): Buffer {
  const header = Buffer.alloc(24);
  header.writeUInt32LE(0xa1b2_3c4d, 0);
  header.writeUInt16LE(2, 4);
  header.writeUInt16LE(4, 6);
  header.writeUInt32LE(snapLengthBytes, 16);
  header.writeUInt32LE(1, 20);
  return header;
}

function packetRecord(chunk: Buffer, start: number, end: number, wallNs: bigint): Buffer {
  const bytes = Buffer.allocUnsafe(16 + end - start);
  bytes.writeUInt32LE(Number(wallNs / 1_000_000_000n), 0);
  bytes.writeUInt32LE(Number(wallNs % 1_000_000_000n), 4);
  bytes.writeUInt32LE(end - start, 8);
  bytes.writeUInt32LE(end - start, 12);
  chunk.copy(bytes, 16, start, end);
  return bytes;
}
