import { rm } from 'node:fs/promises';
import { dirname } from 'node:path';
import { forgetLab } from './all-labs.ts';
import { destroyMachines } from './unmake.ts';
import { spawnDetached } from '../../machines/detached.ts';

/** Removes a folder of Vagrant with its machines. */
export async function removeScratchMachine(folder: string): Promise<void> {
  await destroyMachines(folder);
  await rm(folder, { recursive: true, force: true });
  await forgetLab(folder);
}

/**
 * Runs work that makes a machine in this folder, and removes both afterwards. If this process is killed, another one does that.
 * The caller holds the lock `<folder>.lock`.
 */
export async function withScratchMachine(folder: string, work: () => Promise<void>): Promise<void> {
  const sweeper = spawnDetached(new URL('sweeper/main.ts', import.meta.url), folder, {
    stdio: ['pipe', 'ignore', 'ignore'],
    cwd: dirname(folder),
  });
  // Without a sweeper, the next preparation removes the machine.
  sweeper.once('error', () => undefined);
  try {
    await work();
  } finally {
    await removeScratchMachine(folder).finally(() => sweeper.kill());
  }
}
