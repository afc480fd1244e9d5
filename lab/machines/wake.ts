import { hasVirtualTime, labClock } from '../util/lab-clock.ts';
import { labToken } from '../util/lab-token.ts';
import type { Machine } from './machine.ts';
import { guestProgram, perlCommand } from '../util/guest-program.ts';
import { shellQuote } from '../util/shell-quote.ts';
import { waitFor, type WaitOptions } from '../util/wait.ts';

const commandTimeoutMs = 20_000;

/** Waits until a machine can run a command. `title` is the machine's name in error messages. */
export async function untilTakesCommands(
  machine: Machine,
  title: string,
  options: WaitOptions,
): Promise<void> {
  await waitFor(
    `${title} to take commands`,
    async () => ({ done: true, value: await machine.exec('true', { timeoutMs: commandTimeoutMs }) }),
    options,
  );
}

/** Waits until a machine that was just booted or restored runs a first command. In real time, it then sets its clock. */
export async function wake(
  machine: Machine,
  awaited: string,
  firstCommand: () => string,
  options: WaitOptions,
): Promise<void> {
  machine.setAway(undefined); // It no longer counts as unreachable.
  machine.wallClock.reset();
  machine.monotonicClock.reset();
  await waitFor(
    awaited,
    async () => {
      await machine.exec(firstCommand(), { timeoutMs: commandTimeoutMs });
      await alignClock(machine);
      return { done: true, value: true };
    },
    options,
  );
}

/** Returns the command that sets the wall clock to the host's time, late by the command's latency. A no-op in virtual time. */
export function setClockCommand(): string {
  if (hasVirtualTime()) return ':';
  return `date -u -s @${(Date.now() / 1000).toFixed(3)} >/dev/null`;
}

/**
 * Sets the wall clock of a machine that has just started to the host's time, as exactly as it can be read. Otherwise NTP would
 * set it 20 s after a restore, in the middle of a measurement.
 */
async function alignClock(machine: Machine): Promise<void> {
  if (hasVirtualTime()) return;
  await machine.calibrate(8); // Read its clocks eight times.
  const hostNowMs = labClock.nowMs();
  // The host time at which the guest's clock shows the current time. It lies in the future if that clock is behind.
  const guestReachesNow = machine.wallClock.toHost(Date.now());
  if (guestReachesNow === undefined) return;
  const program = guestProgram(new URL('shift-clock.pl', import.meta.url));
  const guestLagMs = (guestReachesNow.hostMs - hostNowMs).toFixed(3);
  await machine.exec(`${perlCommand(program, guestLagMs)} >/dev/null`, { timeoutMs: commandTimeoutMs });
  machine.wallClock.reset();
}

/**
 * Returns the command that adds fresh randomness, so that two machines restored from the same state differ. Under `qemu` in real time, the
 * kernel also reseeds its generator itself (device vmgenid; "crng reseeded due to virtual machine fork").
 */
export function seedCommand(node: string): string {
  return `echo ${shellQuote(labToken(`randomness of ${node}`, 64))} > /dev/urandom`;
}
