import type { Duplex } from 'node:stream';

/** Name of the virtio-serial port on which a guest's command server receives commands. */
export const commandPort = 'lab.commands';

/**
 * The first byte of a message between the host and the guest's command server (server.pl). To the guest: S
 * start, I input, E end of input, H hang up, A acknowledge output, Q request a greeting, W accept the
 * greeting. To the host: L greeting, O stdout, R stderr, X exit status, C command closed, A acknowledge
 * input.
 */
export type Kind = 'S' | 'I' | 'E' | 'H' | 'A' | 'Q' | 'W' | 'L' | 'O' | 'R' | 'X' | 'C';

export interface Message {
  /** A Kind, unless the stream is garbage. */
  kind: string;
  /**
   * Identifies the command. In `L` and `W` between the guest and the relay, it identifies the guest's current
   * boot.
   */
  number: number;
  data: Buffer;
}

const headBytes = 9;
/** A longer message is an error: it means that the stream has lost its framing. */
const maxDataBytes = 64 * 1024 * 1024;
/** Input is split into messages with at most this much data. */
export const chunkBytes = 32_768;
/** Flow control: how much of a command's input or output may be unacknowledged. */
export const windowBytes = 1024 * 1024;

export function encodeMessage(kind: string, number: number, data: Buffer = Buffer.alloc(0)): Buffer {
  const encoded = Buffer.allocUnsafe(headBytes + data.length);
  encoded.write(kind, 'latin1');
  encoded.writeUInt32BE(number, 1);
  encoded.writeUInt32BE(data.length, 5);
  data.copy(encoded, headBytes);
  return encoded;
}

export function encodeCount(count: number): Buffer {
  const data = Buffer.alloc(4);
  data.writeUInt32BE(count);
  return data;
}

/**
 * Calls `onMessage` for each message of a socket. Destroys the socket with an error if its stream is garbage.
 */
export function readMessages(socket: Duplex, onMessage: (message: Message) => void): void {
  let parts: Buffer[] = [];
  let heldBytes = 0;
  let wantedBytes = headBytes;
  const splitIntoMessages = (chunk: Buffer): void => {
    parts.push(chunk);
    heldBytes += chunk.length;
    if (heldBytes < wantedBytes) return;
    let rest = Buffer.concat(parts);
    for (;;) {
      wantedBytes = headBytes;
      if (rest.length < headBytes) break;
      const length = rest.readUInt32BE(5);
      if (length > maxDataBytes) throw new RangeError(`a message of ${length} bytes is not possible`);
      wantedBytes = headBytes + length;
      if (rest.length < wantedBytes) break;
      const data = rest.subarray(headBytes, wantedBytes);
      const message = { kind: rest.toString('latin1', 0, 1), number: rest.readUInt32BE(1), data };
      rest = rest.subarray(wantedBytes);
      onMessage(message);
    }
    parts = rest.length === 0 ? [] : [rest];
    heldBytes = rest.length;
  };
  socket.on('data', (chunk: Buffer) => {
    try {
      splitIntoMessages(chunk);
    } catch (error) {
      socket.destroy(error instanceof Error ? error : undefined);
    }
  });
}
