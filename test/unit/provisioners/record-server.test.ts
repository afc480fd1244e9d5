import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { connect, createServer, type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { expect } from 'chai';
import { waitFor } from '../../../lab/util/time/wait.ts';

describe('the server that stands in for an unknown service', () => {
  const folder = mkdtempSync(join(tmpdir(), 'lab-records-'));
  const records = join(folder, 'lab');
  let server: ChildProcess;
  let port = 0;
  const send = async (...parts: string[]) => {
    const socket = connect(port, '127.0.0.1');
    await once(socket, 'connect');
    for (const part of parts) await new Promise((resolve) => socket.write(part, resolve));
    return (await text(socket)).replace(/^HTTP\/1.0 (\d+)[^]*?\r\n\r\n/, '$1 ');
  };
  const put = (from: number, body: string) =>
    send(
      `PUT /lab0/a HTTP/1.1\r\nContent-Range: bytes ${from}-${from + body.length - 1}/*\r\n`,
      `Content-Length: ${body.length}\r\n\r\n`,
      body,
    );

  before(async () => {
    const spare = createServer().listen(0, '127.0.0.1');
    await new Promise((resolve) => spare.once('listening', resolve));
    ({ port } = spare.address() as AddressInfo);
    await new Promise((resolve) => spare.close(resolve));
    const program = fileURLToPath(
      new URL('../../../provisioners/twin/services/record-server.pl', import.meta.url),
    );
    server = spawn('perl', [program, `127.0.0.1:${port}`, records]);
    await waitFor('the server', async () => ({ done: true, value: await put(0, 'x') }), {
      timeoutMs: 10_000,
      everyMs: 20,
    });
  });
  after(() => {
    server.kill();
    rmSync(folder, { recursive: true });
  });

  it('acknowledges nothing while its file system is not mounted, and then stores each record at its place', async () => {
    expect(await put(0, 'one')).to.equal('503 ');
    mkdirSync(records);
    expect([await put(3, 'two'), await put(0, 'one')]).to.deep.equal(['204 ', '204 ']);
    expect(readFileSync(join(records, 'a'), 'utf8')).to.equal('onetwo');
    expect(await send('GET /lab0/a HTTP/1.1\r\nRange: bytes=3-4\r\n\r\n')).to.equal('206 tw');
    expect(await send('GET /lab0/a HTTP/1.0\r\n\r\n')).to.equal('200 onetwo');
    expect(await send('GET /lab0/b HTTP/1.0\r\n\r\n')).to.equal('404 ');
  });
});
