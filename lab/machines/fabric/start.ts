import { randomUUID } from 'node:crypto';
import { open, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { HostError, InfrastructureError, messageOf } from '../../util/errors.ts';
import { hostClock } from '../../util/time/lab-clock.ts';
import { waitFor } from '../../util/time/wait.ts';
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
import { makeFolder } from '../../util/files/make-folder.ts';
import { spawnDetached } from '../detached.ts';
import { lastConsoleLines } from '../console-file.ts';

const startTimeoutMs = 10_000;
const stopTimeoutMs = 5000;
const pollEveryMs = 20;

/**
 * Starts the fabric (the lab's virtual switch) as a detached process, unless it is already running, and waits
 * until it answers.
 * @throws UsageError for an invalid configuration; HostError if a fabric with a different configuration runs
 *   in the folder; InfrastructureError with the last lines of its log if it does not start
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
  await using log = await open(join(directory, logFile), 'a+', 0o600);
  const child = spawnDetached(new URL('main.ts', import.meta.url), configPath, {
    stdio: ['ignore', log.fd, log.fd],
    cwd: '/',
  });
  let exitReason: string | undefined;
  child.once('error', (error) => {
    exitReason = error.message;
  });
  child.once('exit', (status, signal) => {
    exitReason = signal === null ? `it ended with status ${String(status)}` : `it was killed by ${signal}`;
  });
  child.unref();
  try {
    return await waitUntilItAnswers(config, () => exitReason);
  } catch (error) {
    if (exitReason === undefined && !(error instanceof HostError)) child.kill('SIGKILL');
    throw error;
  }
}

/**
 * Ends the folder's fabric and removes its sockets. A process that has merely reused the fabric's pid is left
 * alone.
 * @throws InfrastructureError when it survives SIGKILL
 */
export async function stopFabric(directory: string): Promise<void> {
  const running = await runningFabric(directory);
  for (const signal of ['SIGTERM', 'SIGKILL'] as const) {
    if (running === undefined || !isAlive(running)) break;
    try {
      process.kill(running.pid, signal);
      await waitFor(
        `fabric ${running.pid} to exit`,
        () => (isAlive(running) ? { done: false, state: 'still running' } : { done: true, value: undefined }),
        { timeoutMs: stopTimeoutMs, everyMs: pollEveryMs, clock: hostClock },
      );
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

async function waitUntilItAnswers(
  config: FabricConfig,
  exitReason: () => string | undefined,
): Promise<{ pid: number }> {
  const found = await waitFor<{ pid: number } | Error>(
    `the fabric in ${config.directory}`,
    async () => {
      const whyExited = exitReason();
      try {
        return { done: true, value: await verifyConfig(config) };
      } catch (error) {
        if (error instanceof HostError) return { done: true, value: error };
        if (whyExited !== undefined && (await runningFabric(config.directory)) === undefined)
          return { done: true, value: await startupError(config.directory, whyExited) };
        return { done: false, state: messageOf(error) };
      }
    },
    { timeoutMs: startTimeoutMs, everyMs: pollEveryMs, clock: hostClock },
  ).catch(async (error: unknown) => {
    throw await startupError(config.directory, messageOf(error));
  });
  if (found instanceof Error) throw found;
  return found;
}

async function verifyConfig(config: FabricConfig): Promise<{ pid: number }> {
  using connection = await connectFabric(config.directory, { timeoutMs: 2000 });
  const { pid, config: running } = await connection.hello();
  if (isDeepStrictEqual(running, config)) return { pid };
  throw new HostError(
    `fabric ${pid} runs in ${config.directory} with another configuration`,
    'run lab down first',
  );
}

async function startupError(directory: string, why: string): Promise<InfrastructureError> {
  const path = join(directory, logFile);
  const last = await lastConsoleLines(path, 10);
  return new InfrastructureError(
    `the fabric did not start: ${why}${last === '' ? '' : `\n${last}`}`,
    `see ${path}`,
  );
}
