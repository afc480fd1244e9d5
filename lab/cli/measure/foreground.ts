import { execFileSync } from 'node:child_process';
import { unlessThrows } from '../../util/errors.ts';
import type { CliContext } from '../program.ts';
import { processStat, type ProcessStat } from '../../util/programs/process-stat.ts';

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
  const groups = process.platform === 'linux' ? processStat('self') : unlessThrows(groupsFromPs);
  return groups !== undefined && groups.foregroundGroup > 0 && groups.group !== groups.foregroundGroup;
}

function groupsFromPs(): Pick<ProcessStat, 'group' | 'foregroundGroup'> {
  const args = ['-o', 'pgid=', '-o', 'tpgid=', '-p', String(process.pid)];
  const printed = execFileSync('/bin/ps', args, { encoding: 'utf8', timeout: 2000 });
  const [group = NaN, foregroundGroup = NaN] = printed.trim().split(/\s+/).map(Number);
  return { group, foregroundGroup };
}
