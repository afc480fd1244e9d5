import type { Socket } from 'node:net';
import { InfrastructureError } from '../../../util/errors.ts';

/*
 * The fabric's end of a machine's gate. The other end, gate.c, is a plugin in QEMU: it holds the guest's clock at the end of the time
 * that was granted, reports, and waits for the next instruction.
 */

/** What a machine does next. */
const instructions = {
  /** Run until a given time. The instruction carries frames and serial data, each with the time at which it reaches the guest. */
  run: 0,
  /** Pause the guest while QEMU's main loop serves the monitor and SSH. The next instruction is `look`. */
  serve: 1,
  /** Report again: what the main loop did may have woken the guest. */
  look: 2,
} as const;
export type Instruction = keyof typeof instructions;

/** The state of a machine. Times are on its own clock. */
export interface Report {
  nowNs: number;
  /** The next time at which the guest does something by itself; Infinity if it has no timer. */
  wakeNs: number;
  /** `at gate`: waiting for an instruction. `coming`: resumed after a pause, and about to send a report without being asked. */
  state: 'paused' | 'at gate' | 'coming';
  /** One bit for each libc function whose calls from QEMU the plugin has intercepted (main-loop.c). Only `proveGate` reads it. */
  wrappers?: number | undefined;
}

/** A frame or serial data for the guest. */
export interface Delivery {
  dueNs: number;
  /** NIC or channel, in the order of the plugin's arguments. */
  port: number;
  bytes: Buffer;
}

export interface Gate {
  /**
   * Sends an instruction and returns the report that answers it.
   * @param soloRounds how many more rounds of the same length the machine may run without reporting, as long as the guest is busy and sends
   * nothing
   * @throws InfrastructureError if the machine has ended
   */
  ask(
    instruction: Exclude<Instruction, 'serve'>,
    untilNs?: number,
    deliveries?: readonly Delivery[],
    soloRounds?: number,
  ): Promise<Report>;
  /** Lets the main loop work until the next instruction. */
  serve(): void;
  close(): void;
}

const states = ['paused', 'at gate', 'coming'] as const;
const reportBytes = 24;
const instructionBytes = 16;
const deliveryBytes = 16;

interface Listeners {
  /** Gets the reports that answer no instruction: the machine came to its gate by itself, or it was paused. */
  onReport: (report: Report) => void;
  /** Gets the number of solo rounds that the machine has used, before their report is handled. */
  onSolo?: (rounds: number) => void;
  onEnd: () => void;
}

export function openGate(node: string, socket: Socket, { onReport, onSolo, onEnd }: Listeners): Gate {
  let partial = Buffer.alloc(0);
  let asked:
    { number: number; resolve: (report: Report) => void; reject: (error: Error) => void } | undefined;
  let isServing = false;
  let last = 0;
  let ended: Error | undefined;

  const send = (
    instruction: Instruction,
    untilNs = 0,
    deliveries: readonly Delivery[] = [],
    soloRounds = 0,
  ): void => {
    last = (last % 0xffff_ffff) + 1;
    socket.write(encode(instruction, last, untilNs, deliveries, soloRounds));
  };
  const handle = (bytes: Buffer): void => {
    const { answers, soloRounds, ...report } = readReport(bytes);
    onSolo?.(soloRounds);
    if (report.state !== 'at gate') isServing = false;
    if (asked !== undefined && (answers === asked.number || report.state === 'paused')) {
      const { resolve } = asked;
      asked = undefined;
      resolve(report);
      if (report.state === 'paused') onReport(report);
    } else if (answers === 0 && asked === undefined) {
      // QEMU's main thread needed the guest's thread, e.g. for a reset. Let the main loop continue to serve.
      if (isServing && report.state === 'at gate') send('serve');
      else onReport(report);
    }
  };
  socket.on('data', (chunk) => {
    partial = partial.length === 0 ? chunk : Buffer.concat([partial, chunk]);
    while (partial.length >= reportBytes) {
      handle(partial);
      partial = partial.subarray(reportBytes);
    }
  });
  socket.on('error', () => undefined);
  socket.on('close', () => {
    ended = new InfrastructureError(`the machine of ${node} has ended`);
    asked?.reject(ended);
    asked = undefined;
    onEnd();
  });
  return {
    ask: (...instruction) =>
      new Promise((resolve, reject) => {
        if (ended !== undefined) {
          reject(ended);
          return;
        }
        isServing = false;
        send(...instruction);
        asked = { number: last, resolve, reject };
      }),
    serve: () => {
      isServing = true;
      send('serve');
    },
    close: () => {
      socket.destroy();
    },
  };
}

/** `answers` is the number of the instruction that the report answers; 0 if the machine sent the report by itself. */
function readReport(bytes: Buffer): Report & { answers: number; soloRounds: number } {
  const nowNs = Number(bytes.readBigInt64LE(0));
  const untilTimerNs = Number(bytes.readBigInt64LE(8));
  const answers = bytes.readUInt32LE(16);
  const state = states[bytes[20] ?? 0] ?? 'paused';
  const isIdle = bytes[21] !== 0;
  const wakeNs = !isIdle ? nowNs : untilTimerNs < 0 ? Infinity : nowNs + untilTimerNs;
  return { nowNs, wakeNs, state, answers, wrappers: bytes[22], soloRounds: bytes.readUInt8(23) };
}

function encode(
  instruction: Instruction,
  number: number,
  untilNs: number,
  deliveries: readonly Delivery[],
  soloRounds: number,
): Buffer {
  const size = deliveries.reduce((sum, { bytes }) => sum + deliveryBytes + bytes.length, instructionBytes);
  const text = Buffer.allocUnsafe(size);
  text.writeBigInt64LE(BigInt(untilNs), 0);
  text.writeUInt32LE(number, 8);
  text.writeUInt16LE(deliveries.length, 12);
  text.writeUInt8(instructions[instruction], 14);
  text.writeUInt8(soloRounds, 15);
  let at = instructionBytes;
  for (const { dueNs, port, bytes } of deliveries) {
    text.writeBigInt64LE(BigInt(dueNs), at);
    text.writeUInt32LE(port, at + 8);
    text.writeUInt32LE(bytes.length, at + 12);
    bytes.copy(text, at + deliveryBytes);
    at += deliveryBytes + bytes.length;
  }
  return text;
}
