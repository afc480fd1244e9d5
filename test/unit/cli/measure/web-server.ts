import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { until } from '../../real-cluster/rig.ts';
import { recordIn, startMeasuring, unwrapped } from './measuring.ts';

/** Returns the status for request `n`; undefined leaves it unanswered, `cut` breaks off its page, and `to` redirects it. */
export type Answer = (n: number, request: IncomingMessage) => number | 'cut' | { to: string } | undefined;

export async function webServer(healthy: Answer) {
  let answer = healthy;
  let requests = 0;
  const server = createServer((request, response) => {
    const status = answer(requests++, request);
    if (status === 'cut') response.writeHead(200).write('<html>', () => request.socket.destroy());
    else if (typeof status === 'object') response.writeHead(302, { location: status.to }).end();
    else if (status !== undefined) response.writeHead(status).end();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    url: `http://localhost:${(server.address() as AddressInfo).port}`,
    requests: () => requests,
    change: (next: Answer) => {
      answer = next;
      requests = 0;
    },
    close: () => {
      server.close().closeAllConnections();
    },
  };
}

/** Measures a web server that changes its answers, and presses Enter after so many further requests. */
export async function measure(folder: string, healthy: Answer, broken: Answer, requests: number) {
  const server = await webServer(healthy);
  const { running, untilSaid } = startMeasuring(folder, process.env, server.url, '--max-stall', '10');
  try {
    await untilSaid('Cause the failover now');
    server.change(broken);
    await until(`${requests} requests`, () => server.requests() >= requests);
    running.stdin.write('\n');
    const { exitCode, stdout } = await running;
    const record = recordIn(folder);
    return { exitCode, record, text: unwrapped(stdout) };
  } finally {
    running.kill('SIGKILL');
    server.close();
  }
}
