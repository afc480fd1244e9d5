import { open, rm } from 'node:fs/promises';
import { createConnection, createServer } from 'node:net';
import { basename, dirname } from 'node:path';

export interface SignOfLife {
  end(): Promise<void>;
}

/**
 * Listens on a Unix socket until this process ends, however it ends. Unlike a process id, the socket can be checked from any
 * container of this host that has the folder. On Windows it is a named pipe.
 * @returns undefined where the file system has no sockets
 */
export async function showLife(path: string): Promise<SignOfLife | undefined> {
  const server = createServer((connection) => connection.destroy());
  try {
    await withAddress(
      path,
      (short) =>
        new Promise<void>((resolve, reject) => {
          server.once('error', reject);
          // Other users may connect too; they learn only that this process lives.
          server.listen({ path: short, writableAll: process.platform !== 'win32' }, resolve);
        }),
    );
  } catch {
    return undefined;
  }
  server.on('error', () => undefined);
  server.unref();
  return {
    end: async () => {
      await rm(path, { force: true });
      server.close();
    },
  };
}

/** Whether the process that made the socket is alive. Only a process of the same boot can tell. */
export async function seeLife(path: string): Promise<'alive' | 'ended' | 'unknown'> {
  try {
    return await withAddress(
      path,
      (short) =>
        new Promise((resolve) => {
          const connection = createConnection({ path: short, signal: AbortSignal.timeout(5000) });
          connection.once('connect', () => {
            connection.destroy();
            resolve('alive');
          });
          connection.once('error', (error: NodeJS.ErrnoException) => {
            resolve(
              error.code === (process.platform === 'win32' ? 'ENOENT' : 'ECONNREFUSED') ? 'ended' : 'unknown',
            );
          });
        }),
    );
  } catch {
    return 'unknown';
  }
}

/** Paths of sockets hold at most 107 bytes (unix(7)), so a folder of any depth is named by its descriptor. */
async function withAddress<T>(path: string, work: (short: string) => Promise<T>): Promise<T> {
  if (process.platform === 'win32') return await work(`\\\\.\\pipe\\lab-${basename(path)}`);
  const folder = await open(dirname(path), 'r');
  try {
    return await work(`/proc/self/fd/${folder.fd}/${basename(path)}`);
  } finally {
    await folder.close();
  }
}
