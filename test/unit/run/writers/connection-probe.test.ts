import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'chai';
import { execa } from 'execa';
import { clientProgram, hostHeaderOf } from '../../../../lab/run/writers/client-program.ts';

interface Options {
  protocol?: string;
  operations?: number;
  /** With this, the program for a real service runs, and not that for a twin. */
  firstAnswers?: number;
  timeoutMs?: number;
  isClosed?: boolean;
}

/** Returns the errors of the first operations; - for none. */
async function resultsOf(
  answer: (socket: Socket, n: number, request: string) => unknown,
  options: Options = {},
) {
  const { protocol = 'http', operations = 1, firstAnswers, timeoutMs = 20_000, isClosed } = options;
  let requests = 0;
  const server = createServer((socket) =>
    socket.on('error', () => undefined).on('data', (data) => answer(socket, requests++, data.toString())),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  if (isClosed === true) await once(server.close(), 'close');
  const program = clientProgram(firstAnswers === undefined ? 'connection-probe' : 'address-probe');
  const folder = mkdtempSync(join(tmpdir(), 'lab-probe-'));
  writeFileSync(join(folder, 'path'), '/health?deep=1');
  const own =
    firstAnswers === undefined
      ? [protocol, '127.0.0.1', port, timeoutMs, 'www.example:8080']
      : [firstAnswers, protocol, '127.0.0.1', port, 'www.example:8080', join(folder, 'path'), timeoutMs];
  const words = ['sv01', 'none', 1, 60, 0, ...own].map(String);
  const probe = execa('perl', ['-e', program, ...words], { timeout: 30_000 });
  const results: string[] = [];
  for await (const line of probe) {
    if (line.startsWith('S ')) results.push(line.split(' ').at(-1) ?? '');
    if (results.length === operations) probe.stdin.end();
  }
  server.close();
  rmSync(folder, { recursive: true });
  return results.slice(0, operations);
}

const firstResult = async (answer: string) => (await resultsOf((socket) => socket.end(answer))).join();

/** The first four statuses are those of the healthy server. */
async function laterResults(statuses: number[]): Promise<string[]> {
  const answer = (socket: Socket, n: number) => socket.end(`HTTP/1.1 ${statuses[n] ?? 200} X\r\n\r\n`);
  return (await resultsOf(answer, { operations: statuses.length, firstAnswers: 4 })).slice(4);
}

describe('the client that only connects', () => {
  it('needs an open port', async () => {
    expect(await resultsOf(() => undefined, { protocol: 'tcp' })).to.deep.equal(['-']);
    expect(await resultsOf(() => undefined, { protocol: 'tcp', isClosed: true })).to.deep.equal([
      'ECONNREFUSED',
    ]);
  });

  it('needs an answer below 500 from a web server, and names any other', async () => {
    expect(await firstResult('HTTP/1.1 403 Forbidden\r\n\r\n')).to.equal('-');
    expect(await firstResult('HTTP/1.1 503 Unavailable\r\n\r\n')).to.equal('HTTP503');
    expect(await firstResult('HTTP/1.1 103 Early Hints\r\nLink: x\r\n\r\nHTTP/1.1 502 X\r\n\r\n')).to.equal(
      'HTTP502',
    );
    expect(await firstResult('SSH-2.0-OpenSSH_9.2\r\n')).to.equal('EBADMSG');
    expect(await firstResult('')).to.equal('ECONNRESET');
    expect(await resultsOf(() => undefined, { timeoutMs: 100 })).to.deep.equal(['ETIMEDOUT']);
  });

  it('sends GET with the name of the site', async () => {
    const requests: string[] = [];
    await resultsOf((socket, _, request) => socket.end(String(requests.push(request))));
    expect(requests[0]).to.match(/^GET \/ HTTP\/1.1\r\nHost: www.example:8080\r\n/);
    expect([hostHeaderOf('www', 80), hostHeaderOf('www', 81)]).to.deep.equal(['www', 'www:81']);
  });

  it('does not wait for the end of a large or endless page', async () => {
    const head = 'HTTP/1.1 200 OK\r\n\r\n';
    expect(await resultsOf((socket) => socket.write(head))).to.deep.equal(['-']);
    expect(await resultsOf((socket) => socket.write(head + 'x'.repeat(5e6)))).to.deep.equal(['-']);
  });

  it('sends the path to a real service, and names its errors', async () => {
    const real = { firstAnswers: 1 };
    const requests: string[] = [];
    const notHttp = await resultsOf(
      (socket, _, request) => socket.end(`SSH-2.0-Open${requests.push(request)}`),
      real,
    );
    expect(requests[0]).to.match(/^GET \/health\?deep=1 HTTP\/1.1\r\nHost: www.example:8080\r\n/);
    expect([
      ...notHttp,
      ...(await resultsOf(() => undefined, { ...real, protocol: 'tcp' })),
      ...(await resultsOf(() => undefined, { ...real, isClosed: true })),
      ...(await resultsOf(() => undefined, { ...real, timeoutMs: 100 })),
    ]).to.deep.equal(['EBADMSG', '-', 'ECONNREFUSED', 'ETIMEDOUT']);
  });

  it('does not wait for a request that hangs once a real service has failed', async () => {
    const answers = ['HTTP/1.1 503 X\r\n\r\n', undefined];
    const answer = (socket: Socket, n: number) => {
      const text = n < answers.length ? answers[n] : 'HTTP/1.1 200 X\r\n\r\n';
      if (text !== undefined) socket.end(text);
    };
    expect(await resultsOf(answer, { firstAnswers: 1, operations: 2 })).to.deep.equal(['HTTP503', '-']);
  });

  it('accepts only the statuses of the first answers, if it is to compare', async () => {
    expect(await laterResults([200, 200, 200, 200, 301, 401, 404, 200])).to.deep.equal([
      'EREDIRECT',
      'HTTP401',
      'HTTP404',
      '-',
    ]);
    expect(await laterResults([403, 403, 403, 403, 200, 403])).to.deep.equal(['HTTP200', '-']);
    expect(await laterResults([200, 204, 200, 204, 204, 200, 403])).to.deep.equal(['-', '-', 'HTTP403']);
  });

  it('accepts a status that shows no service only beside one that does', async () => {
    expect(await laterResults([404, 404, 404, 404, 404])).to.deep.equal(['HTTP404']);
    const results = await laterResults([404, 401, 404, 401, ...Array<number>(21).fill(404)]);
    expect(results.slice(-3)).to.deep.equal(['-', 'HTTP404', 'HTTP404']);
  });

  it('notices if only the worse of two healthy statuses is left', async () => {
    const only = (status: number) => laterResults([404, 200, 404, 200, ...Array<number>(21).fill(status)]);
    expect((await only(404)).slice(-3)).to.deep.equal(['-', 'HTTP404', 'HTTP404']);
    expect(new Set(await only(200))).to.deep.equal(new Set(['-']));
  });
});
