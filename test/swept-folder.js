import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync } from 'node:fs';

/**
 * Waits for the end of its input, then removes a folder. Programs that were killed may write there for an
 * instant longer, so it tries for 10 s.
 */
const sweep = 'cat; for try in $(seq 50); do rm -rf --one-file-system "$1" && exit; sleep 0.2; done';
/** The same without a shell and GNU's rm. */
const sweepWithNode = `process.stdin.resume().on('close', () =>
  fs.rmSync(process.argv[1], { recursive: true, force: true, maxRetries: 10, retryDelay: 200 }))`;

/** Makes a folder that is removed when this process ends, even by kill -9. */
export function sweptFolder(prefix) {
  const folder = mkdtempSync(prefix);
  const [program, ...args] =
    process.platform === 'linux' ? ['sh', '-c', sweep, 'sh'] : [process.execPath, '-e', sweepWithNode];
  const sweeper = spawn(program, [...args, folder], {
    windowsHide: true,
    stdio: ['pipe', 'ignore', 'ignore'],
    detached: true,
  });
  const swept = once(sweeper, 'close');
  const remove = async () => {
    sweeper.stdin.end();
    await swept;
  };
  return { folder, remove };
}
