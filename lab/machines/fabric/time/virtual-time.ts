import { openSync, writeSync } from 'node:fs';
import type { Socket } from 'node:net';
import { join } from 'node:path';
import type { Duplex } from 'node:stream';
import { setLabClock } from '../../../util/lab-clock.ts';
import { clockFile, type FabricConfig } from '../config.ts';
import { pressPower } from '../power-switch.ts';
import { startClockScheduler } from './clock-scheduler.ts';
import { createGuestLines, type Place } from './guest-lines.ts';
import { createParticipants, type Participant } from './participants.ts';

/** The time of a lab whose machines are emulated: it runs when somebody waits for it, and as fast as the machines can. */
export interface VirtualTime {
  readonly clockFile: string;
  join(): Participant;
  /** Has to be called before a participant is told anything. */
  readonly tell: () => void;
  readonly pressPower: typeof pressPower;
  /** Takes the gate of a machine. */
  attach(node: string, socket: Socket): void;
  /** Takes the connection of a guest to one of the fabric's sockets. */
  open(socketName: string, socket: Socket): Duplex;
  end(): void;
}

/** How long a machine runs before others hear of what it sent. */
const quantumNs = 250_000;
/**
 * From the end of that time until a frame or a command arrives. It must not be 0: a machine that already stands at that moment would
 * get it a nanosecond later than one that comes to it.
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
  const places = new Map<string, Place>(
    gates.flatMap(({ node, lines }) =>
      lines.map((socket, port) => [
        socket,
        { node, port, isNic: ports.some((nic) => nic.socket === socket) },
      ]),
    ),
  );
  const participants = createParticipants({
    publish: () => {
      bytes.writeBigInt64LE(BigInt(Math.round(scheduler.clock.nowMs() * 1e6)));
      writeSync(file, bytes, 0, 8, 0);
    },
    changed: () => {
      scheduler.stir();
    },
  });
  const lines = createGuestLines(latencyNs, () => scheduler);
  const scheduler = startClockScheduler({
    quantumNs,
    audience: participants,
    collect: () => lines.collect(),
    log,
  });
  setLabClock(scheduler.clock);
  return {
    clockFile: path,
    join: () => participants.join(),
    tell: () => {
      participants.tell();
    },
    pressPower: (...order) => participants.whileStill(() => pressPower(...order)),
    attach: (node, socket) => {
      scheduler.attach(node, socket);
    },
    open: (socketName, socket) => {
      const place = places.get(socketName);
      return place === undefined ? socket : lines.open(place, socket);
    },
    end: () => {
      scheduler.end();
    },
  };
}
