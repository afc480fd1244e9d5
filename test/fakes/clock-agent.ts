import type { ServerChannel } from 'ssh2';
import { hostClock } from '../../lab/util/time/lab-clock.ts';

/**
 * Answers for the program that reports a node's clocks.
 * @param aheadMs how far its wall clock is ahead of the host's
 * @returns false for another command, which it leaves alone
 */
export function tellsClocks(command: string, channel: ServerChannel, aheadMs = 0): boolean {
  if (!command.includes('while (<STDIN>)')) return false;
  channel.on('data', () => {
    channel.write(`${Date.now() + aheadMs} ${hostClock.nowMs()}\n`);
  });
  channel.on('end', () => {
    channel.exit(0);
    channel.end();
  });
  return true;
}

/** By how many milliseconds a command sets the wall clock; undefined where it does not. */
export function shiftOf(command: string): number | undefined {
  const shift = /settimeofday.* -- (-?\d+\.\d{3}) >\/dev\/null$/s.exec(command)?.[1];
  return shift === undefined ? undefined : Number(shift);
}
