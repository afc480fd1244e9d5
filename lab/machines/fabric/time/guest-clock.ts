import type { Socket } from 'node:net';
import { openGate, type Delivery, type Gate, type Report } from './gate.ts';
import { createHeap, type Heap } from './heap.ts';

/** Something on its way to a guest. `taken` is called when it leaves the fabric. */
export interface Letter extends Delivery {
  taken: () => void;
}

/** A machine whose clock the clock scheduler holds. */
export interface GuestClock {
  readonly name: string;
  readonly gate: Gate;
  /** `away` until its first report, and while the machine is paused. */
  state: 'away' | 'coming' | 'here';
  /** True while it works on an order. */
  isAsked: boolean;
  /** The common clock minus the machine's own one. It grows while the machine is paused. */
  offsetNs: number;
  /** Both on the common clock. */
  nowNs: number;
  wakeNs: number;
  /** On the common clock. */
  readonly mail: Heap<Letter>;
}

const stateAfter = { paused: 'away', coming: 'coming', 'at gate': 'here' } as const;

/** The most that one order may bring. */
const maxDeliveries = 60_000;

export function createMail(): Heap<Letter> {
  return createHeap((a, b) => a.dueNs - b.dueNs);
}

/** @param change is called when the machine has come to its gate by itself, was paused or has ended */
export function createGuestClock(
  name: string,
  socket: Socket,
  mail: Heap<Letter>,
  nowNs: () => number,
  change: (guest: GuestClock) => void,
  onSolo: (rounds: number) => void,
): GuestClock {
  const gate = openGate(name, socket, {
    onReport: (report) => {
      guest.state = stateAfter[report.state];
      guest.offsetNs = nowNs() - report.nowNs;
      hear(guest, report);
      change(guest);
    },
    onSolo,
    onEnd: () => {
      guest.state = 'away';
      for (let letter = guest.mail.take(); letter !== undefined; letter = guest.mail.take()) letter.taken();
      change(guest);
    },
  });
  const guest: GuestClock = {
    name,
    gate,
    state: 'away',
    isAsked: false,
    offsetNs: 0,
    nowNs: 0,
    wakeNs: 0,
    mail,
  };
  return guest;
}

function hear(guest: GuestClock, { nowNs, wakeNs }: Report): void {
  guest.nowNs = nowNs + guest.offsetNs;
  guest.wakeNs = wakeNs + guest.offsetNs;
}

/** The next time at which the machine has something to do. */
export function nextNs({ wakeNs, mail }: GuestClock): number {
  return Math.min(wakeNs, mail.first()?.dueNs ?? Infinity);
}

/** The first time at which the machine gets mail, or another one has something to do. */
export function aloneUntilNs(guest: GuestClock, all: readonly GuestClock[]): number {
  const others = all.filter((each) => each !== guest);
  return Math.min(guest.mail.first()?.dueNs ?? Infinity, ...others.map(nextNs));
}

/** Lets the machine run until this time, and gives it the mail that is due before. */
export async function run(guest: GuestClock, untilNs: number, soloRounds = 0): Promise<void> {
  const { mail, offsetNs } = guest;
  const deliveries: Delivery[] = [];
  for (let next = mail.first(); next !== undefined && next.dueNs < untilNs; next = mail.first()) {
    if (deliveries.length === maxDeliveries) break;
    mail.take();
    deliveries.push({ ...next, dueNs: next.dueNs - offsetNs });
    next.taken();
  }
  await ask(guest, 'run', untilNs - offsetNs, deliveries, soloRounds);
}

/** Ends `gate.serve`. */
export async function look(guest: GuestClock): Promise<void> {
  await ask(guest, 'look');
}

async function ask(guest: GuestClock, ...order: Parameters<Gate['ask']>): Promise<void> {
  guest.isAsked = true;
  try {
    hear(guest, await guest.gate.ask(...order));
  } catch {
    // The machine has ended, which `change` tells.
  } finally {
    guest.isAsked = false;
  }
}
