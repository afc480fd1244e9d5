import { openSync, writeSync } from 'node:fs';
import type { Socket } from 'node:net';
import { join } from 'node:path';
import type { Duplex } from 'node:stream';
import { setLabClock } from '../../../util/time/lab-clock.ts';
import { clockFile, type FabricConfig } from '../config.ts';
import type { Schedule } from '../fence-channel.ts';
import { pressPower } from '../power-switch.ts';
import { startClockScheduler, type ClockScheduler } from './clock-scheduler.ts';
import { createGuestLines, type GuestPort } from './guest-lines.ts';
import { createParticipants, type Participants } from './participants.ts';

/**
 * A lab's virtual clock. It runs as fast as the host can emulate, and pauses while any `lab` process is busy
 * or none is connected.
 */
export interface VirtualTime
  extends Pick<Participants, 'join' | 'notify'>, Pick<ClockScheduler, 'attach' | 'end'> {
  readonly clockFile: string;
  readonly pressPower: typeof pressPower;
  /** Stops the clock after the delay, until the work is done. */
  readonly schedule: Schedule;
  /**
   * Wraps the socket of a guest's NIC or serial port, so that its data moves in virtual time. Returns other
   * sockets as is.
   */
  open(socketName: string, socket: Socket): Duplex;
}

/** How long a machine runs before its output is passed to the others. */
const quantumNs = 250_000;
/**
 * The delay from the end of a quantum until a frame or a command arrives. It must not be 0: a machine that
 * has already reached the end of the quantum would then get the data one nanosecond later than a machine that
 * has not.
 */
const latencyNs = 1000;

export function startVirtualTime(
  { directory, ports }: FabricConfig,
  gates: NonNullable<FabricConfig['gates']>,
  log: (line: string) => void,
): VirtualTime {
  const path = join(directory, clockFile);
  const file = openSync(path, 'w', 0o600);
  const bytes = Buffer.alloc(8);
  const places = new Map<string, GuestPort>(
    gates.flatMap(({ node, lines }) =>
      lines.map((socket, port) => [
        socket,
        { node, port, isNic: ports.some((nic) => nic.socket === socket) },
      ]),
    ),
  );
  const publishTime = (): void => {
    bytes.writeBigInt64LE(BigInt(Math.round(scheduler.clock.nowMs() * 1e6)));
    writeSync(file, bytes, 0, 8, 0);
  };
  const participants = createParticipants(publishTime, () => {
    scheduler.noteChange();
  });
  const lines = createGuestLines(latencyNs, () => scheduler);
  const scheduler = startClockScheduler({ quantumNs, clockUsers: participants, collect: lines.collect, log });
  setLabClock(scheduler.clock);
  return {
    clockFile: path,
    join: participants.join,
    notify: participants.notify,
    pressPower: (...request) => participants.whilePaused(() => pressPower(...request)),
    schedule: (delayMs, work) =>
      scheduler.clock.after(delayMs, () => {
        void participants.whilePaused(work);
        scheduler.noteChange();
      }),
    attach: scheduler.attach,
    open: (socketName, socket) => {
      const place = places.get(socketName);
      return place === undefined ? socket : lines.open(place, socket);
    },
    end: scheduler.end,
  };
}
