import { rm } from 'node:fs/promises';
import { createServer, type Server, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { flush, type Port } from './port.ts';
import { lengthBytes, plug, switchChunk, unplug, type Switch } from './switch.ts';

/** Listens on a Unix socket. First removes any stale socket file at this path. */
export async function listen(path: string, onConnection: (socket: Socket) => void): Promise<Server> {
  await rm(path, { force: true });
  const server = createServer(onConnection);
  await new Promise<void>((resolve, reject) => {
    server.once('error', reject);
    server.listen(path, resolve);
  });
  return server;
}

/** Connects a socket to a port, and switches its frames until it closes or sends garbage. */
export function attachPort(fabric: Switch, port: Port, socket: Duplex): void {
  plug(fabric, port, socket);
  let partial = partialFrom(Buffer.alloc(0));
  socket.on('data', (read: Buffer) => {
    const touched: Port[] = [];
    let framingError: string | undefined;
    let chunk = read;
    const switchNow = (bytes: Buffer): void => {
      const switched = switchChunk(fabric, port, bytes, touched);
      framingError = switched.garbage;
      if (framingError === undefined) partial = partialFrom(bytes.subarray(switched.consumedBytes));
    };
    // Only a frame that is split across reads is reassembled by copying; the rest of the chunk is used in
    // place.
    while (partial.heldBytes > 0 && chunk.length > 0 && framingError === undefined) {
      const taken = chunk.subarray(0, partial.wantedBytes - partial.heldBytes);
      chunk = chunk.subarray(taken.length);
      partial.parts.push(taken);
      partial.heldBytes += taken.length;
      if (partial.heldBytes === partial.wantedBytes) switchNow(Buffer.concat(partial.parts));
    }
    if (chunk.length > 0 && framingError === undefined) switchNow(chunk);
    for (const target of touched) flush(target);
    if (framingError === undefined) return;
    fabric.log(`${port.node} ${port.nic}: ${framingError}; the connection is closed`);
    unplug(fabric, port, socket);
  });
  socket.on('error', (error) => {
    fabric.log(`${port.node} ${port.nic}: ${error.message}`);
  });
  for (const event of ['end', 'close'])
    socket.on(event, () => {
      unplug(fabric, port, socket);
    });
}

interface PartialFrame {
  parts: Buffer[];
  heldBytes: number;
  /**
   * The size of the complete frame with its length prefix, or only the size of the prefix while that is
   * incomplete.
   */
  wantedBytes: number;
}

function partialFrom(rest: Buffer): PartialFrame {
  const wantedBytes = lengthBytes + (rest.length < lengthBytes ? 0 : rest.readUInt32BE(0));
  return { parts: rest.length === 0 ? [] : [rest], heldBytes: rest.length, wantedBytes };
}
