import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { expect } from 'chai';
import { execa } from 'execa';
import { clientProgram } from '../../../../lab/run/writers/client-program.ts';

/** Returns the error of the first operation; - for none. */
async function firstResult(protocol: string, answer: string | undefined, timeoutMs = 20_000) {
  const server = createServer((socket) =>
    socket.on('error', () => undefined).on('data', () => socket.write(answer ?? '')),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  // Nothing listens at this address.
  const address = answer === undefined ? '127.0.0.2' : '127.0.0.1';
  const words = ['sv01', 'none', 60_000, 60, 0, protocol, address, port, timeoutMs].map(String);
  const probe = execa('perl', ['-e', clientProgram('connection-probe'), ...words], { timeout: 30_000 });
  try {
    const [line] = (await once(probe.stdout, 'data')) as [Buffer];
    return line.toString().trim().split(' ').at(-1);
  } finally {
    probe.stdin.end();
    await probe;
    server.close();
  }
}

describe('the client that only connects', () => {
  it('needs an open port', async () => {
    expect([await firstResult('tcp', ''), await firstResult('tcp', undefined)]).to.deep.equal([
      '-',
      'ECONNREFUSED',
    ]);
  });

  it('needs an answer below 500 from a web server', async () => {
    expect(await firstResult('http', 'HTTP/1.1 403 Forbidden\r\n\r\n')).to.equal('-');
    expect(await firstResult('http', 'HTTP/1.1 503 Unavailable\r\n\r\n')).to.equal('EBADMSG');
    expect(await firstResult('http', '', 100)).to.equal('ETIMEDOUT');
  });
});
