import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync } from 'node:fs';
import type { Socket } from 'node:net';

/**
 * Waits for the end of its input. Then it kills the machines whose pid files are in a folder, and removes
 * that, unless $2 is set. Programs that were killed may write there for an instant longer, so it tries for 10 s.
 */
const sweep = `cat
find "$1" -xdev -name '*.pid' -type f 2>/dev/null | while read -r file; do
  read -r pid _ <"$file"
  if grep -qsaF -- "$1/" "/proc/$pid/cmdline"; then kill -KILL "$pid"; fi
done
[ -z "$2" ] || exit
for try in $(seq 50); do rm -rf --one-file-system "$1" && exit; sleep 0.2; done`;
/** The same without a shell and GNU's rm, for hosts that have no such machines. */
const sweepWithNode = `process.stdin.resume().on('close', () =>
  fs.rmSync(process.argv[1], { recursive: true, force: true, maxRetries: 10, retryDelay: 200 }))`;

export interface SweptFolder {
  folder: string;
  /** Sweeps now, and waits for that. */
  remove: () => Promise<void>;
}

/**
 * Makes a folder that is removed when this process ends, even by kill -9. The machines that run in it end too.
 * @param keepsFiles ends only the machines
 */
export function sweptFolder(prefix: string, keepsFiles = false): SweptFolder {
  const folder = mkdtempSync(prefix);
  const [program, ...args] =
    process.platform === 'linux' ? ['sh', '-c', sweep, 'sh'] : [process.execPath, '-e', sweepWithNode];
  const sweeper = spawn(program, [...args, folder, keepsFiles ? 'keep' : ''], {
    windowsHide: true,
    stdio: ['pipe', 'ignore', 'ignore'],
    detached: true,
  });
  sweeper.unref();
  (sweeper.stdin as Socket).unref();
  const swept = once(sweeper, 'close');
  const remove = async (): Promise<void> => {
    sweeper.ref();
    sweeper.stdin.end();
    await swept;
  };
  return { folder, remove };
}
