import type { Duplex } from 'node:stream';
import { InfrastructureError } from '../../../util/errors.ts';

/*
 * In virtual time, the fabric (the lab's virtual switch) keeps the machines in step by running them in short
 * time slices. Each QEMU loads a plugin, the "gate" (providers/qemu/virtual-time/gate.c), and this file talks
 * to it over a socket. The fabric sends an instruction such as "run until time T". At T, the plugin stops the
 * guest, sends a report with its time and state, and waits for the next instruction. A guest that waits like
 * this is "at the gate".
 */

/**
 * The requests that the fabric can send to the plugin, with their codes on the wire. These are not CPU
 * instructions.
 */
const instructions = {
  /**
   * Run until a given time. The instruction carries frames and serial data, each with the time at which it
   * reaches the guest.
   */
  run: 0,
  /**
   * Keep the guest stopped, but let QEMU's main loop handle monitor commands and forwarded ports until the
   * next instruction.
   */
  serve: 1,
  /** End `serve` and send a new report, because the main loop may have woken the guest. */
  report: 2,
} as const;
export type Instruction = keyof typeof instructions;

/** The state of a machine. Times are on its own clock. */
export interface Report {
  nowNs: number;
  /**
   * When the guest next needs to run: now if it is busy, otherwise at its next timer (Infinity if it has
   * none).
   */
  wakeNs: number;
  /**
   * `at gate`: waiting for an instruction. `resuming`: resumed after a pause, and about to send a report
   * without being asked.
   */
  state: 'paused' | 'at gate' | 'resuming';
  /**
   * For the plugin's self-test: a bit mask of the plugin's libc wrappers that QEMU has called (main-loop.c).
   * Only `testClockPlugin` reads it.
   */
  wrappers?: number | undefined;
}

/** A frame or serial data for the guest. */
export interface Delivery {
  dueNs: number;
  /** The index of the NIC or serial port among the plugin's arguments. */
  port: number;
  bytes: Buffer;
}

export interface Gate {
  /**
   * Sends an instruction and returns the report that answers it.
   * @param soloRounds how many extra time slices the machine may run without reporting, while it stays busy
   *   and sends nothing
   * @throws InfrastructureError if QEMU has exited
   */
  ask(
    instruction: Exclude<Instruction, 'serve'>,
    untilNs?: number,
    deliveries?: readonly Delivery[],
    soloRounds?: number,
  ): Promise<Report>;
  /** Lets QEMU serve its monitor and SSH, with the guest stopped, until the next instruction. */
  serve(): void;
  close(): void;
}

const states = ['paused', 'at gate', 'resuming'] as const;
const reportBytes = 24;
const instructionBytes = 16;
const deliveryBytes = 16;

type Request = Parameters<Gate['ask']> | ['serve'];

interface Listeners {
  /**
   * Called for unsolicited reports: the machine was paused, was resumed, or has reached the gate after
   * starting or resuming.
   */
  onReport: (report: Report) => void;
  /**
   * Called before each report is handled, with the number of extra time slices (`soloRounds`) that the
   * machine ran.
   */
  onSolo?: (rounds: number) => void;
  onEnd: () => void;
}

export function openGate(node: string, socket: Duplex, { onReport, onSolo, onEnd }: Listeners): Gate {
  let partial: Buffer = Buffer.alloc(0);
  let pending:
    | { number: number; resolve: (report: Report) => void; reject: (error: Error) => void }
    | undefined;
  let isServing = false;
  let lastNumber = 0;
  let ended: Error | undefined;

  const send = (...request: Request): void => {
    lastNumber = (lastNumber % 0xffff_ffff) + 1;
    socket.write(encode(lastNumber, request));
  };
  const handle = (bytes: Buffer): void => {
    const { replyTo, soloRounds, ...report } = readReport(bytes);
    onSolo?.(soloRounds);
    if (report.state !== 'at gate') isServing = false;
    if (pending !== undefined && (replyTo === pending.number || report.state === 'paused')) {
      const { resolve } = pending;
      pending = undefined;
      resolve(report);
      if (report.state === 'paused') onReport(report);
    } else if (replyTo === 0 && pending === undefined) {
      // QEMU interrupts `serve` when it needs the guest's CPU thread, e.g. for a reset. In that case, send
      // `serve` again.
      if (isServing && report.state === 'at gate') send('serve');
      else onReport(report);
    }
  };
  socket.on('data', (chunk: Buffer) => {
    partial = partial.length === 0 ? chunk : Buffer.concat([partial, chunk]);
    while (partial.length >= reportBytes) {
      handle(partial);
      partial = partial.subarray(reportBytes);
    }
  });
  socket.on('error', () => undefined);
  socket.on('close', () => {
    ended = new InfrastructureError(`the QEMU process of ${node} has exited`);
    pending?.reject(ended);
    pending = undefined;
    onEnd();
  });
  return {
    ask: (...instruction) =>
      new Promise((resolve, reject) => {
        if (ended !== undefined) throw ended;
        isServing = false;
        send(...instruction);
        pending = { number: lastNumber, resolve, reject };
      }),
    serve: () => {
      isServing = true;
      send('serve');
    },
    close: () => socket.destroy(),
  };
}

/** `replyTo` is the number of the instruction that the report answers; 0 for an unsolicited report. */
function readReport(bytes: Buffer): Report & { replyTo: number; soloRounds: number } {
  const nowNs = Number(bytes.readBigInt64LE(0));
  const untilTimerNs = Number(bytes.readBigInt64LE(8));
  const replyTo = bytes.readUInt32LE(16);
  const state = states[bytes[20] ?? 0] ?? 'paused';
  const isIdle = bytes[21] !== 0;
  const wakeNs = !isIdle ? nowNs : untilTimerNs < 0 ? Infinity : nowNs + untilTimerNs;
  return { nowNs, wakeNs, state, replyTo, wrappers: bytes[22], soloRounds: bytes.readUInt8(23) };
}

function encode(
  number: number,
  [instruction, untilNs = 0, deliveries = [], soloRounds = 0]: Request,
): Buffer {
  const size = deliveries.reduce((sum, { bytes }) => sum + deliveryBytes + bytes.length, instructionBytes);
  const encoded = Buffer.allocUnsafe(size);
  encoded.writeBigInt64LE(BigInt(untilNs), 0);
  encoded.writeUInt32LE(number, 8);
  encoded.writeUInt16LE(deliveries.length, 12);
  encoded.writeUInt8(instructions[instruction], 14);
  encoded.writeUInt8(soloRounds, 15);
  let at = instructionBytes;
  for (const { dueNs, port, bytes } of deliveries) {
    encoded.writeBigInt64LE(BigInt(dueNs), at);
    encoded.writeUInt32LE(port, at + 8);
    encoded.writeUInt32LE(bytes.length, at + 12);
    bytes.copy(encoded, at + deliveryBytes);
    at += deliveryBytes + bytes.length;
  }
  return encoded;
}
