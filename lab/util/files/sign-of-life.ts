import { once } from 'node:events';
import { open, rm } from 'node:fs/promises';
import { createConnection, createServer } from 'node:net';
import { basename, dirname } from 'node:path';

/**
 * Listens on a Unix socket (on Windows, a named pipe) for as long as this process lives. Unlike a pid, the
 * socket can be checked from any container on this host that mounts the folder.
 * @returns a function that closes the socket; undefined if the file system does not support sockets
 */
export async function openLivenessSocket(path: string): Promise<(() => Promise<void>) | undefined> {
  const server = createServer((connection) => connection.destroy());
  try {
    // Let other users connect too. All they can learn is that this process is running.
    const writableAll = process.platform !== 'win32';
    await withAddress(path, (short) => once(server.listen({ path: short, writableAll }), 'listening'));
  } catch {
    return undefined;
  }
  server.on('error', () => undefined);
  server.unref();
  return async () => {
    await rm(path, { force: true });
    server.close();
  };
}

/**
 * Checks whether the process that created the socket is alive. The result is valid only on the same host, and
 * in the same boot.
 */
export async function checkLiveness(path: string): Promise<'alive' | 'ended' | 'unknown'> {
  const nobodyListens = process.platform === 'win32' ? 'ENOENT' : 'ECONNREFUSED';
  try {
    await withAddress(path, async (short) => {
      const connection = createConnection({ path: short, signal: AbortSignal.timeout(5000) });
      await once(connection, 'connect');
      connection.destroy();
    });
    return 'alive';
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === nobodyListens ? 'ended' : 'unknown';
  }
}

/**
 * Calls `work` with a short path to the socket, through /proc/self/fd, because socket paths are limited to
 * 107 bytes (unix(7)).
 */
async function withAddress<T>(path: string, work: (short: string) => Promise<T>): Promise<T> {
  if (process.platform === 'win32') return await work(`\\\\.\\pipe\\lab-${basename(path)}`);
  await using folder = await open(dirname(path), 'r');
  return await work(`/proc/self/fd/${folder.fd}/${basename(path)}`);
}
