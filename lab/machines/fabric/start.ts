import { randomUUID } from 'node:crypto';
import { constants } from 'node:fs';
import { open, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { HostError, InfrastructureError, messageOf } from '../../util/errors.ts';
import { hostClock } from '../../util/lab-clock.ts';
import { waitFor } from '../../util/wait.ts';
import { connectFabric } from './client.ts';
import {
  configFile,
  logFile,
  parseFabricConfig,
  pidFile,
  readFabricConfig,
  socketsOf,
  type FabricConfig,
  type FabricSettings,
} from './config.ts';
import { identify, runningFabric, type ProcessIdentity } from './identity.ts';
import { makeFolder } from '../../util/make-folder.ts';
import { spawnDetached } from '../detached.ts';
import { lastConsoleLines } from '../console-file.ts';

const startTimeoutMs = 10_000;
const stopTimeoutMs = 5000;
const pollEveryMs = 20;

/**
 * Makes sure that a fabric with this configuration runs, as a process of its own that outlives the caller, and that its control socket
 * answers. The runtime folder is made when it is missing.
 * @throws UsageError for an invalid configuration; HostError if a fabric with a different configuration runs in the folder;
 * InfrastructureError with the last lines of its log when it does not come up
 */
export async function startFabric(settings: FabricSettings): Promise<{ pid: number }> {
  const config = parseFabricConfig(settings);
  const { directory } = config;
  await makeFolder(directory, { mode: 0o700 });
  const running = await runningFabric(directory);
  if (running !== undefined) return waitUntilItAnswers(config, () => undefined);

  const configPath = join(directory, configFile);
  const draft = `${configPath}.${randomUUID()}`;
  await writeFile(draft, `${JSON.stringify(config, null, 2)}\n`, { mode: 0o600 });
  await rename(draft, configPath);
  const log = await open(
    join(directory, logFile),
    constants.O_CREAT | constants.O_APPEND | constants.O_RDWR,
    0o600,
  );
  const child = spawnDetached(new URL('main.ts', import.meta.url), configPath, {
    stdio: ['ignore', log.fd, log.fd],
    cwd: '/',
  });
  let death: string | undefined;
  child.once('error', (error) => {
    death = error.message;
  });
  child.once('exit', (status, signal) => {
    death = signal === null ? `it ended with status ${String(status)}` : `it was ended by ${signal}`;
  });
  child.unref();
  try {
    return await waitUntilItAnswers(config, () => death);
  } catch (error) {
    if (death === undefined && !(error instanceof HostError)) child.kill('SIGKILL');
    throw error;
  } finally {
    await log.close();
  }
}

/**
 * Ends the folder's fabric and removes its sockets. Does nothing when none runs; never signals another process.
 * @throws InfrastructureError when it survives SIGKILL
 */
export async function stopFabric(directory: string): Promise<void> {
  const running = await runningFabric(directory);
  for (const signal of ['SIGTERM', 'SIGKILL'] as const) {
    if (running === undefined || !isAlive(running)) break;
    try {
      process.kill(running.pid, signal);
      await waitForTheEnd(running);
    } catch (error) {
      if (signal === 'SIGKILL' && isAlive(running)) throw error;
    }
  }
  const config = await readFabricConfig(join(directory, configFile)).catch(() => undefined);
  const sockets = config === undefined ? [] : socketsOf(config);
  for (const name of [...sockets, pidFile]) await rm(join(directory, name), { force: true });
}

function isAlive({ pid, startedAt }: ProcessIdentity): boolean {
  return identify(pid)?.startedAt === startedAt;
}

async function waitForTheEnd(fabric: ProcessIdentity): Promise<void> {
  await waitFor(
    `the end of fabric ${fabric.pid}`,
    () => (isAlive(fabric) ? { done: false, state: 'it runs' } : { done: true, value: undefined }),
    { timeoutMs: stopTimeoutMs, everyMs: pollEveryMs, clock: hostClock },
  );
}

async function waitUntilItAnswers(
  config: FabricConfig,
  death: () => string | undefined,
): Promise<{ pid: number }> {
  const found = await waitFor<{ pid: number } | Error>(
    `the fabric in ${config.directory}`,
    async () => {
      const dead = death();
      try {
        return { done: true, value: await ask(config) };
      } catch (error) {
        if (error instanceof HostError) return { done: true, value: error };
        if (dead !== undefined && (await runningFabric(config.directory)) === undefined)
          return { done: true, value: await deathReport(config.directory, dead) };
        return { done: false, state: messageOf(error) };
      }
    },
    { timeoutMs: startTimeoutMs, everyMs: pollEveryMs, clock: hostClock },
  ).catch(async (error: unknown) => {
    throw await deathReport(config.directory, messageOf(error));
  });
  if (found instanceof Error) throw found;
  return found;
}

async function ask(config: FabricConfig): Promise<{ pid: number }> {
  const connection = await connectFabric(config.directory, { timeoutMs: 2000 });
  try {
    const { pid, config: running } = await connection.hello();
    if (isDeepStrictEqual(running, config)) return { pid };
    throw new HostError(
      `fabric ${pid} runs in ${config.directory} with another configuration`,
      'run lab down first',
    );
  } finally {
    connection.close();
  }
}

async function deathReport(directory: string, why: string): Promise<InfrastructureError> {
  const path = join(directory, logFile);
  const last = await lastConsoleLines(path, 10);
  return new InfrastructureError(
    `the fabric did not start: ${why}${last === '' ? '' : `\n${last}`}`,
    `see ${path}`,
  );
}
