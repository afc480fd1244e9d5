import type { Duplex } from 'node:stream';

/**
 * A paused machine does not read. Once this many bytes are queued for it, more bytes are dropped, as on a
 * real serial port.
 */
const maxWaitingBytes = 4096;

/**
 * Creates a null-modem cable between two machines. Data that is sent while the receiver is off is lost.
 * @returns a function that connects a machine to one end of the cable, and closes any earlier connection to
 *   that end
 */
export function createSerialLine(log: (line: string) => void): (end: 0 | 1, socket: Duplex) => void {
  const ends: [Duplex | undefined, Duplex | undefined] = [undefined, undefined];
  return (end, socket) => {
    ends[end]?.destroy();
    ends[end] = socket;
    socket.on('data', (bytes: Buffer) => {
      const peer = ends[end === 0 ? 1 : 0];
      if (peer?.writable === true && peer.writableLength < maxWaitingBytes) peer.write(bytes);
    });
    socket.on('error', (error) => {
      log(`serial line: ${error.message}`);
    });
    socket.on('close', () => {
      if (ends[end] === socket) ends[end] = undefined;
    });
  };
}
