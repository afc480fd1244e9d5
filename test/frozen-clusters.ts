// Provisioning takes longer than most tests, so the suites of `npm test` hand their frozen clusters on.
// Alone, each builds its own.
import { existsSync } from 'node:fs';
import { rename } from 'node:fs/promises';
import { join } from 'node:path';
import { copyFrozen } from '../lab/campaigns/workers/copies.ts';

const shelf = process.env['LAB_TEST_FROZEN'];

/**
 * The cluster whose runs are quickest. It has the name that a night gives it, so that the test of nights can
 * use it, too.
 */
export const quickCluster = {
  name: 'night-heartbeat-sarge',
  stack: 'heartbeat-sarge',
  settings: { 'nfs.leaseTime': 10, 'nfs.graceTime': 10, 'drbd.size': 32, 'probe.intervalMs': 500 },
};

export const setOptions = (settings: Record<string, string | number>) =>
  Object.entries(settings).flatMap(([key, value]) => ['--set', `${key}=${value}`]);

/** Offers a cluster of this working folder to later suites. */
export async function lend(name: string, folder: string): Promise<void> {
  if (shelf === undefined) return;
  const draft = join(shelf, `${name}.new`);
  await copyFrozen(name, join(folder, '.lab'), draft);
  await rename(draft, join(shelf, name));
}

/** Copies a cluster into this working folder, if an earlier suite has built it. */
export async function borrow(name: string, folder: string): Promise<void> {
  if (shelf !== undefined && existsSync(join(shelf, name)))
    await copyFrozen(name, join(shelf, name), join(folder, '.lab'));
}
