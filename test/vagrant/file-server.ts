import { once } from 'node:events';
import { createReadStream, statSync } from 'node:fs';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';

/** Returns true if it has answered the request itself. */
export type Mischief = (path: string, request: IncomingMessage, response: ServerResponse) => boolean;

/** Serves a folder as a mirror does, with ranges. It is also a proxy that finds every host in that folder. */
export async function serveFolder(folder: string, host = '127.0.0.1') {
  const served = {
    url: '',
    /** As `/a/file`, or as `/a/file from 1000` for a range. */
    requests: [] as string[],
    mischief: (() => false) as Mischief,
    close: () => {
      server.closeAllConnections();
      server.close();
    },
  };
  const server = createServer((request, response) => {
    const path = decodeURIComponent(new URL(request.url ?? '', 'http://any').pathname);
    const start = Number(/^bytes=(\d+)-$/.exec(request.headers.range ?? '')?.[1] ?? 0);
    served.requests.push(`${request.url ?? ''}${start > 0 ? ` from ${start}` : ''}`);
    if (served.mischief(path, request, response)) return;
    const found = statSync(join(folder, path), { throwIfNoEntry: false });
    if (found?.isFile() !== true) return void response.writeHead(404).end();
    if (start >= found.size && start > 0) return void response.writeHead(416).end();
    const range = start > 0 ? { 'content-range': `bytes ${start}-${found.size - 1}/${found.size}` } : {};
    response.writeHead(start > 0 ? 206 : 200, { 'content-length': found.size - start, ...range });
    createReadStream(join(folder, path), { start }).pipe(response);
  });
  await once(server.listen(0, host), 'listening');
  served.url = `http://${host}:${(server.address() as AddressInfo).port}`;
  return served;
}
