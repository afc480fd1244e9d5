import type { Socket } from 'node:net';
import { openGate, type Delivery, type Gate, type Report } from './gate.ts';
import { createHeap, type Heap } from './heap.ts';

/** Something on its way to a guest. `taken` is called when it leaves the fabric. */
export interface Letter extends Delivery {
  taken: () => void;
}

/** A machine whose clock the conductor holds. */
export interface Player {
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
export function createPlayer(
  name: string,
  socket: Socket,
  mail: Heap<Letter>,
  nowNs: () => number,
  change: (player: Player) => void,
  onSolo: (rounds: number) => void,
): Player {
  const gate = openGate(name, socket, {
    onReport: (report) => {
      player.state = stateAfter[report.state];
      player.offsetNs = nowNs() - report.nowNs;
      hear(player, report);
      change(player);
    },
    onSolo,
    onEnd: () => {
      player.state = 'away';
      for (let letter = player.mail.take(); letter !== undefined; letter = player.mail.take()) letter.taken();
      change(player);
    },
  });
  const player: Player = {
    name,
    gate,
    state: 'away',
    isAsked: false,
    offsetNs: 0,
    nowNs: 0,
    wakeNs: 0,
    mail,
  };
  return player;
}

function hear(player: Player, { nowNs, wakeNs }: Report): void {
  player.nowNs = nowNs + player.offsetNs;
  player.wakeNs = wakeNs + player.offsetNs;
}

/** The next time at which the machine has something to do. */
export function nextNs({ wakeNs, mail }: Player): number {
  return Math.min(wakeNs, mail.first()?.dueNs ?? Infinity);
}

/** The first time at which the machine gets mail, or another one has something to do. */
export function aloneUntilNs(player: Player, all: readonly Player[]): number {
  const others = all.filter((each) => each !== player);
  return Math.min(player.mail.first()?.dueNs ?? Infinity, ...others.map(nextNs));
}

/** Lets the machine run until this time, and gives it the mail that is due before. */
export async function run(player: Player, untilNs: number, soloRounds = 0): Promise<void> {
  const { mail, offsetNs } = player;
  const deliveries: Delivery[] = [];
  for (let next = mail.first(); next !== undefined && next.dueNs < untilNs; next = mail.first()) {
    if (deliveries.length === maxDeliveries) break;
    mail.take();
    deliveries.push({ ...next, dueNs: next.dueNs - offsetNs });
    next.taken();
  }
  await ask(player, 'run', untilNs - offsetNs, deliveries, soloRounds);
}

/** Ends `gate.serve`. */
export async function look(player: Player): Promise<void> {
  await ask(player, 'look');
}

async function ask(player: Player, ...order: Parameters<Gate['ask']>): Promise<void> {
  player.isAsked = true;
  try {
    hear(player, await player.gate.ask(...order));
  } catch {
    // The machine has ended, which `change` tells.
  } finally {
    player.isAsked = false;
  }
}
