import { dirname } from 'node:path';
import { removeProject } from './unmake.ts';
import { spawnDetached } from '../../machines/detached.ts';

/**
 * Calls `work`, which creates a temporary machine in `folder`, and then removes both. If lab is killed first,
 * a detached process (the sweeper) removes them. The caller must hold the lock `<folder>.lock`.
 */
export async function withScratchMachine(folder: string, work: () => Promise<void>): Promise<void> {
  const sweeper = spawnDetached(new URL('sweeper/main.ts', import.meta.url), folder, {
    stdio: ['pipe', 'ignore', 'ignore'],
    cwd: dirname(folder),
  });
  // If the sweeper cannot start, the next box preparation removes any leftover machine.
  sweeper.once('error', () => undefined);
  await using cleanup = new AsyncDisposableStack();
  cleanup.defer(() => void sweeper.kill());
  cleanup.defer(() => removeProject(folder));
  await work();
}
