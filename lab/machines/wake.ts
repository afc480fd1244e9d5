import { hasVirtualTime, labClock } from '../util/time/lab-clock.ts';
import { hexToken } from '../util/ids/lab-token.ts';
import type { Machine } from './machine.ts';
import { guestProgram, perlCommand } from '../util/programs/guest-program.ts';
import { shellQuote } from '../util/programs/shell-quote.ts';
import { waitFor, type WaitOptions } from '../util/time/wait.ts';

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

/**
 * Waits until a machine that was just booted or restored runs a first command. Then sets the machine's clock,
 * except in virtual time.
 */
export async function wake(
  machine: Machine,
  awaited: string, // For the timeout message, e.g. 'nfs01 to answer SSH'.
  firstCommand: () => string,
  options: WaitOptions,
): Promise<void> {
  machine.setAway(undefined); // Clears the reason why the machine was unreachable.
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

/**
 * Returns the command that sets the wall clock to the host's time as of this call. In virtual time, the
 * command does nothing.
 */
export function setClockCommand(): string {
  if (hasVirtualTime()) return ':';
  return `date -u -s @${(Date.now() / 1000).toFixed(3)} >/dev/null`;
}

/**
 * Sets the wall clock of a machine that has just started to the host's time, as exactly as possible.
 * Otherwise, about 20 s later, NTP would step the clock in the middle of a measurement.
 */
async function alignClock(machine: Machine): Promise<void> {
  if (hasVirtualTime()) return;
  await machine.calibrate(8); // Measures the offset of its clocks from the host's, with eight readings.
  const hostNowMs = labClock.nowMs();
  // When will the guest's clock show what the host's clock shows now? The time until then is how far the
  // guest lags behind.
  const guestCatchesUp = machine.wallClock.toHost(Date.now());
  if (guestCatchesUp === undefined) return;
  const program = guestProgram(new URL('shift-clock.pl', import.meta.url));
  const guestLagMs = (guestCatchesUp.hostMs - hostNowMs).toFixed(3);
  await machine.exec(`${perlCommand(program, guestLagMs)} >/dev/null`, { timeoutMs: commandTimeoutMs });
  machine.wallClock.reset();
}

/**
 * Returns the command that adds fresh randomness, so that two machines restored from the same state differ.
 * Under `qemu` in real time, the kernel also reseeds its generator itself (device vmgenid; "crng reseeded due
 * to virtual machine fork").
 */
export function seedCommand(node: string): string {
  return `echo ${shellQuote(hexToken(`randomness of ${node}`, 64))} > /dev/urandom`;
}
