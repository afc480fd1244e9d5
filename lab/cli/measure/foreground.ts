import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { unlessThrows } from '../../util/errors.ts';
import type { CliContext } from '../program.ts';

const checkEveryMs = 250;

/**
 * Reads standard input, but a terminal only while lab is its foreground job. The kernel stops a background
 * job that reads its terminal. Returns a function that ends the reading.
 */
export function readInForeground(
  stdin: CliContext['stdin'],
  onInput: (chunk: Buffer | string) => void,
): () => void {
  let timer: NodeJS.Timeout | undefined;
  const followTerminal = (): void => {
    clearTimeout(timer);
    if (!isInBackground(stdin)) {
      stdin.resume();
      return;
    }
    stdin.pause();
    // A shell sends no signal when it brings a running job to the foreground.
    timer = setTimeout(followTerminal, checkEveryMs);
  };
  stdin.pause();
  stdin.on('data', onInput).on('error', () => undefined);
  followTerminal();
  // Ctrl-Z and `bg` move a job to the background.
  process.on('SIGCONT', followTerminal);
  return () => {
    clearTimeout(timer);
    process.off('SIGCONT', followTerminal);
    stdin.off('data', onInput).pause();
  };
}

export function isInBackground(stdin: CliContext['stdin']): boolean {
  if (stdin.isTTY !== true || process.platform === 'win32') return false;
  const [own, foreground] = unlessThrows(processGroups) ?? [];
  return Number(foreground) > 0 && own !== foreground;
}

/** Returns the process group of lab, and the foreground group of its terminal. */
function processGroups(): (string | undefined)[] {
  if (process.platform !== 'linux') {
    const args = ['-o', 'pgid=', '-o', 'tpgid=', '-p', String(process.pid)];
    return execFileSync('/bin/ps', args, { encoding: 'utf8', timeout: 2000 }).trim().split(/\s+/);
  }
  // The fields after the name are state, ppid, pgrp, session, tty_nr and tpgid (proc(5)).
  const fields = readFileSync('/proc/self/stat', 'utf8').split(') ').at(-1)?.split(' ') ?? [];
  return [fields[2], fields[5]];
}
