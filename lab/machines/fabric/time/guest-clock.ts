import type { Duplex } from 'node:stream';
import { openGate, type Delivery, type Gate, type Report } from './gate.ts';
import type { Heap } from './heap.ts';

/** A frame or serial data that is queued for a guest. `taken` is called when it is sent or discarded. */
export interface QueuedDelivery extends Delivery {
  taken: () => void;
}

/** A machine whose clock is controlled by the clock scheduler, through a QEMU plugin called the gate. */
export interface GuestClock {
  readonly name: string;
  readonly gate: Gate;
  /**
   * `paused` includes machines that have exited or not yet reported. `resuming`: just resumed. `at gate`: can
   * be scheduled.
   */
  state: Report['state'];
  /** True while the fabric is waiting for the plugin to reply. */
  isReplyPending: boolean;
  /** The common clock minus the machine's own clock. The offset grows while the machine is paused. */
  offsetNs: number;
  /** The machine's current time, and the time at which it next has work. Both are on the common clock. */
  nowNs: number;
  wakeNs: number;
  /** The pending deliveries. Their due times are on the common clock. */
  readonly queue: Heap<QueuedDelivery>;
}

/** The largest number of deliveries in one message to the plugin, whose count field has 16 bits. */
const maxDeliveries = 60_000;

/**
 * @param onChange called when the plugin reports unprompted, e.g. after a pause or a resume, and when QEMU
 *   exits
 */
export function createGuestClock(
  name: string,
  socket: Duplex,
  queue: Heap<QueuedDelivery>,
  nowNs: () => number,
  onChange: () => void,
  onSolo: (rounds: number) => void,
): GuestClock {
  const gate = openGate(name, socket, {
    onReport: (report) => {
      guest.state = report.state;
      guest.offsetNs = nowNs() - report.nowNs;
      applyReport(guest, report);
      onChange();
    },
    onSolo,
    onEnd: () => {
      guest.state = 'paused';
      for (let each = guest.queue.take(); each !== undefined; each = guest.queue.take()) each.taken();
      onChange();
    },
  });
  const guest: GuestClock = {
    name,
    gate,
    state: 'paused',
    isReplyPending: false,
    offsetNs: 0,
    nowNs: 0,
    wakeNs: 0,
    queue,
  };
  return guest;
}

function applyReport(guest: GuestClock, { nowNs, wakeNs }: Report): void {
  guest.nowNs = nowNs + guest.offsetNs;
  guest.wakeNs = wakeNs + guest.offsetNs;
}

/** The next time at which the machine has something to do. */
export function nextNs({ wakeNs, queue }: GuestClock): number {
  return Math.min(wakeNs, queue.first()?.dueNs ?? Infinity);
}

/** Returns the first time at which a delivery is due for this machine, or another machine has work. */
export function aloneUntilNs(guest: GuestClock, all: readonly GuestClock[]): number {
  const others = all.filter((each) => each !== guest);
  return Math.min(guest.queue.first()?.dueNs ?? Infinity, ...others.map(nextNs));
}

/** Lets the machine run until this time, and passes it the deliveries that are due before then. */
export async function run(guest: GuestClock, untilNs: number, soloRounds = 0): Promise<void> {
  const { queue, offsetNs } = guest;
  const deliveries: Delivery[] = [];
  for (let next = queue.first(); next !== undefined && next.dueNs < untilNs; next = queue.first()) {
    if (deliveries.length === maxDeliveries) break;
    queue.take();
    deliveries.push({ ...next, dueNs: next.dueNs - offsetNs });
    next.taken();
  }
  await ask(guest, 'run', untilNs - offsetNs, deliveries, soloRounds);
}

export async function ask(guest: GuestClock, ...instruction: Parameters<Gate['ask']>): Promise<void> {
  guest.isReplyPending = true;
  try {
    applyReport(guest, await guest.gate.ask(...instruction));
  } catch {
    // The machine has ended, and `onEnd` reports that.
  } finally {
    guest.isReplyPending = false;
  }
}
