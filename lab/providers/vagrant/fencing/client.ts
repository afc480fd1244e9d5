import { existsSync } from 'node:fs';
import { open, readdir, rm } from 'node:fs/promises';
import { join, parse } from 'node:path';
import { fenceAgentPath, fenceDevice, type Fencing } from '../../../machines/fabric/fencing.ts';
import type { NetworkEvent } from '../../../machines/fabric/network-event.ts';
import type { Machine } from '../../../machines/machine.ts';
import { InfrastructureError, TimeoutError } from '../../../util/errors.ts';
import { lockPurpose } from '../../../util/files/file-lock.ts';
import { readOrEmpty, replaceFile } from '../../../util/files/files.ts';
import { waitFor } from '../../../util/time/wait.ts';
import { fencingFiles, readFenceEvents, type FenceConfig } from './files.ts';
import { spawnDetached } from '../../../machines/detached.ts';

/** Returns false if the cluster uses fencing, but its fencing process is not running. */
export async function hasFenceServerIfNeeded(directory: string): Promise<boolean> {
  const { folder, lock } = fencingFiles(directory);
  const usesFencing = existsSync(folder);
  return !usesFencing || (await lockPurpose(lock)) !== undefined;
}

/**
 * Starts the fencing process of a cluster, unless it is already running with this configuration or the
 * cluster needs none.
 */
export async function startFencing(directory: string, config: FenceConfig): Promise<void> {
  const files = fencingFiles(directory);
  const previous = readOrEmpty(files.config);
  if (previous !== '' && previous !== JSON.stringify(config)) await stopFencing(directory);
  if (await hasFenceServerIfNeeded(directory)) return;
  await replaceFile(files.config, JSON.stringify(config), { mode: 0o600 });
  const log = await open(files.log, 'a', 0o600);
  spawnDetached(new URL('../../fence-server/main.ts', import.meta.url), directory, {
    stdio: ['ignore', log.fd, log.fd],
    // Run it outside the lab's folder, because Windows cannot delete a folder that is the working directory
    // of a process.
    cwd: parse(directory).root,
  })
    .on('error', () => undefined)
    .unref();
  await log.close();
  await waitForFenceServer(directory, 'start', () => hasFenceServerIfNeeded(directory));
}

/**
 * Stops the cluster's fencing process, if any, and waits for it to exit. Whichever version of lab started it,
 * it exits when its configuration is deleted, which is the only JSON file in its folder.
 */
export async function stopFencing(directory: string): Promise<void> {
  const { folder, lock } = fencingFiles(directory);
  const files = await readdir(folder).catch(() => []);
  for (const file of files) if (file.endsWith('.json')) await rm(join(folder, file), { force: true });
  await waitForFenceServer(directory, 'end', async () => (await lockPurpose(lock)) === undefined);
}

/**
 * Waits until a node can reach the fencing process on the host. Tests this with the fence agent or, if the
 * agent is not installed, by checking that the fence device exists.
 */
export async function untilFencingWorks(
  directory: string,
  server: Machine,
  signal: AbortSignal,
): Promise<void> {
  if (!existsSync(fencingFiles(directory).folder)) return;
  const command = `if [ -x ${fenceAgentPath} ]; then ${fenceAgentPath} -o list; else test -c ${fenceDevice}; fi`;
  const works = async (): Promise<boolean> =>
    (await server.exec(command, { signal, allowFailure: true })).status === 0;
  await waitForFenceServer(directory, `connect to ${server.name}`, works, signal);
}

async function waitForFenceServer(
  directory: string,
  verb: string,
  isDone: () => Promise<boolean>,
  signal?: AbortSignal,
): Promise<void> {
  await waitFor(
    `the fencing process to ${verb}`,
    async () => ((await isDone()) ? { done: true, value: true } : { done: false, state: 'still waiting' }),
    { timeoutMs: 120_000, everyMs: 200, signal },
  ).catch((error: unknown) => {
    if (!(error instanceof TimeoutError)) throw error;
    throw new InfrastructureError(error.message, `see ${fencingFiles(directory).log}`, error);
  });
}

/** Returns the last fencing of each server. */
export async function lastFencings(directory: string): Promise<Fencing[]> {
  const results = (await readFenceEvents(directory)).flatMap(({ result }) => result ?? []);
  return [...new Map(results.map((each) => [each.node, each])).values()];
}

/**
 * Returns whether fencing could explain a server being off: the last request to fence it is pending, failed,
 * or left it off.
 */
export async function isFencedOff(directory: string, node: string): Promise<boolean> {
  const events = await readFenceEvents(directory);
  const last = events.findLast(({ event }) => event.kind === 'fencing' && event.target === node);
  return last !== undefined && last.result?.state !== 'on';
}

/** Polls the fencing process's event file, and reports each new fence request and outcome. */
export async function watchFencing(
  directory: string,
  report: (networkEvent: NetworkEvent) => void,
): Promise<{ stop(): Promise<void> }> {
  let seen = (await readFenceEvents(directory)).length;
  let reading = Promise.resolve();
  const read = (): Promise<void> =>
    (reading = reading.then(async () => {
      const events = await readFenceEvents(directory);
      for (const { event } of events.slice(seen)) report(event);
      seen = events.length;
    }));
  const timer = setInterval(() => void read().catch(() => undefined), 100).unref();
  return {
    stop: async () => {
      clearInterval(timer);
      await read();
    },
  };
}
