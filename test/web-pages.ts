import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import type { AddressInfo, Server, Socket } from 'node:net';
import { join } from 'node:path';
import { execa } from 'execa';
import { addressRequestProgram } from '../lab/run/writers/client-program.ts';
import { inFolder } from './unit/cli/run-lab.ts';

const mib = 2 ** 20;
const ok = 'HTTP/1.1 200 OK\r\n';
const sized = (length: number, sent = length) => `${ok}Content-Length: ${length}\r\n\r\n${'x'.repeat(sent)}`;
const redirect = (header: string) => `HTTP/1.1 301 Moved\r\n${header}content-length: 0\r\n\r\n`;
const chunked = `${ok}Transfer-Encoding: chunked\r\n\r\n`;
const chunk = (length: number) => `${length.toString(16)}\r\n${'x'.repeat(length)}\r\n`;

/** What a server sends, whether it then closes the connection, and the status or error that follows from it. */
type Page = readonly [text: string, then: 'closes' | 'hangs', result: string];

export const pages: Record<string, Page> = {
  'a whole page with a length': [sized(1000), 'hangs', '200'],
  'the largest page': [sized(2 * mib), 'hangs', '200'],
  'whole chunks with a trailer': [
    `${chunked}${chunk(70_000)}1;a=b\r\nx\r\n0\r\nSum: 1\r\n\r\n`,
    'hangs',
    '200',
  ],
  'no content': ['HTTP/1.1 204 No Content\r\n\r\n', 'hangs', '204'],
  'a redirect without a destination': [redirect(''), 'hangs', 'EREDIRECT'],
  'a redirect to itself': [redirect('Location: /\r\n'), 'hangs', 'EREDIRECT'],
  'a redirect to another host': [redirect('Location: //127.0.0.2:1/\r\n'), 'hangs', 'EREDIRECT'],
  'a redirect with a login': [redirect('Location: http://127.0.0.1@127.0.0.2:1/\r\n'), 'hangs', 'EREDIRECT'],
  'a redirect to another protocol': [redirect('Location: ftp://127.0.0.1:1/\r\n'), 'hangs', 'EREDIRECT'],
  'a redirect to a closed port': [redirect('Location: http://127.0.0.1:1/\r\n'), 'hangs', 'ECONNREFUSED'],
  'a page that ends with its connection': [`${ok}\r\n<html>`, 'closes', '200'],
  'a page that lacks its last byte': [sized(1000, 999), 'closes', 'EPARTIAL'],
  'a large page that breaks off late': [sized(mib, mib - 1), 'closes', 'EPARTIAL'],
  'a huge page that breaks off early': [sized(100 * mib, 6), 'closes', 'EPARTIAL'],
  'chunks without the last one': [chunked + chunk(100), 'closes', 'EPARTIAL'],
  'half a chunk': [`${chunked}64\r\nxx`, 'closes', 'EPARTIAL'],
  'headers that break off': [`${ok}Content-Type: text/ht`, 'closes', 'EPARTIAL'],
  'a refusal that breaks off': ['HTTP/1.1 401 X\r\nContent-Length: 9\r\n\r\nx', 'closes', 'EPARTIAL'],
  'an error that breaks off': ['HTTP/1.1 502 X\r\nContent-Length: 9\r\n\r\nx', 'closes', '502'],
  'a page with a length that hangs': [sized(1000, 6), 'hangs', 'ETIMEDOUT'],
  'chunks that hang': [chunked + chunk(100), 'hangs', 'ETIMEDOUT'],
  'a page without a length that hangs': [`${ok}\r\n<html>`, 'hangs', 'ETIMEDOUT'],
  'a page that is one byte too large': [sized(2 * mib + 1), 'hangs', 'EFBIG'],
  'chunks without an end': [chunked + chunk(mib).repeat(5), 'hangs', 'EFBIG'],
};

/** Returns the status or the error that the client of a drill gets for a page. */
export const resultOfPage = (
  [text, then, result]: Page,
  protocol: 'http' | 'https',
  createServer: (onConnection: (socket: Socket) => void) => Server,
  env: NodeJS.ProcessEnv = {},
): Promise<string> =>
  inFolder(async (folder) => {
    const server = createServer((socket) => {
      socket.on('error', () => undefined);
      socket.once('data', () => (then === 'closes' ? socket.end(text) : socket.write(text)));
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const { port } = server.address() as AddressInfo;
    writeFileSync(join(folder, 'path'), '/');
    const limitMs = result === 'ETIMEDOUT' ? 500 : 20_000;
    const words = [protocol, '127.0.0.1', port, `127.0.0.1:${port}`, join(folder, 'path'), limitMs];
    const program = `use strict; use warnings; ${addressRequestProgram()}
      my %answer = ask(@ARGV); print $answer{error} // $answer{status}`;
    try {
      const { all } = await execa('perl', ['-e', program, ...words.map(String)], { env, all: true });
      return all;
    } finally {
      server.close();
    }
  });
