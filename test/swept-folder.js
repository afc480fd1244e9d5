import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync } from 'node:fs';

/**
 * Waits for the end of its input, then removes a folder. Programs that were killed may write there for an instant longer, so it
 * tries for 10 s.
 */
const sweep = 'cat; for try in $(seq 50); do rm -rf --one-file-system "$1" && exit; sleep 0.2; done';

/** Makes a folder that is removed when this process ends, even by kill -9. */
export function sweptFolder(prefix) {
  const folder = mkdtempSync(prefix);
  const sweeper = spawn('sh', ['-c', sweep, 'sh', folder], {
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
