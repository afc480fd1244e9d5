// What a packet capture says about the writes of a client, without any code of lab.
import { readFileSync } from 'node:fs';

const nfsPort = 2049;

function* segmentsIn(file: string) {
  const capture = readFileSync(file);
  for (let at = 24; at < capture.length; at += 16 + capture.readUInt32LE(at + 8)) {
    const atMs = 1000 * capture.readUInt32LE(at) + capture.readUInt32LE(at + 4) / 1e6;
    const frame = capture.subarray(at + 16, at + 16 + capture.readUInt32LE(at + 8));
    if (frame.length < 54 || frame.readUInt16BE(12) !== 0x0800 || frame[23] !== 6) continue;
    const packet = frame.subarray(14, 14 + frame.readUInt16BE(16));
    const tcp = packet.subarray(4 * (packet.readUInt8(0) & 15));
    const data = tcp.subarray(4 * (tcp.readUInt8(12) >> 4));
    yield { atMs, fromPort: tcp.readUInt16BE(0), toPort: tcp.readUInt16BE(2), data };
  }
}

/**
 * Returns the longest time between the server's last answers to two consecutive writes, less their interval.
 */
export function stallOnWire(file: string, client: string, intervalMs: number): number {
  const recordOfCall = new Map<string, number>();
  const answeredMs = new Map<number, number>();
  for (const { atMs, fromPort, toPort, data } of segmentsIn(file)) {
    // An RPC message begins with its length and the id of its call. A segment may have several.
    for (let at = 0; at + 8 <= data.length; at += 4 + (data.readUInt32BE(at) & 0x7fff_ffff)) {
      const message = data.subarray(at, at + 4 + (data.readUInt32BE(at) & 0x7fff_ffff));
      const call = data.toString('hex', at + 4, at + 8);
      const written = new RegExp(`lab1 ${client} (\\d{10})`).exec(message.toString('latin1'))?.[1];
      if (toPort === nfsPort && written !== undefined) recordOfCall.set(call, Number(written));
      const answered = recordOfCall.get(call);
      if (fromPort === nfsPort && answered !== undefined) answeredMs.set(answered, atMs);
    }
  }
  const times = [...answeredMs.values()];
  return (Math.max(...times.map((ms, n) => ms - (times[n - 1] ?? ms))) - intervalMs) / 1000;
}
