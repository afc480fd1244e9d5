import { expect } from 'chai';
import { rm } from 'node:fs/promises';
import type { Server, Socket } from 'node:net';
import { join } from 'node:path';
import { listen } from '../../../../lab/machines/fabric/listen.ts';
import { createSerialLine } from '../../../../lab/machines/fabric/serial-line.ts';
import { dial, eventually, temporaryFolder } from './rig.ts';

describe('a serial line', () => {
  let directory: string;
  let servers: Server[];
  let sockets: Socket[];
  /** The line's side of every connection, by end. */
  let plugged: [Socket[], Socket[]];

  beforeEach(async () => {
    directory = await temporaryFolder();
    sockets = [];
    plugged = [[], []];
    const plug = createSerialLine(() => undefined);
    const end = (at: 0 | 1): Promise<Server> =>
      listen(join(directory, String(at)), (socket) => {
        plug(at, socket);
        plugged[at].push(socket);
      });
    servers = [await end(0), await end(1)];
  });
  afterEach(async () => {
    for (const socket of sockets) socket.destroy();
    for (const server of servers) server.close();
    await rm(directory, { recursive: true });
  });

  interface Machine {
    socket: Socket;
    heard: () => string;
    /** The line's side of the connection. */
    far: Socket;
  }

  async function machine(at: 0 | 1): Promise<Machine> {
    const before = plugged[at].length;
    const socket = await dial(join(directory, String(at)));
    sockets.push(socket);
    let heard = '';
    socket.on('data', (bytes: Buffer) => (heard += bytes.toString()));
    await eventually('the connection', () => plugged[at].length > before);
    const far = plugged[at][before];
    if (far === undefined) throw new Error('no connection');
    return { socket, heard: () => heard, far };
  }

  it('carries bytes both ways, and loses them while the other machine is off', async () => {
    const one = await machine(0);
    one.socket.write('lost');
    await eventually('the lost bytes', () => one.far.bytesRead === 4);
    const other = await machine(1);
    one.socket.write('hello');
    await eventually('hello', () => other.heard() === 'hello', other.heard);
    other.socket.write('yes');
    await eventually('yes', () => one.heard() === 'yes', one.heard);
  });

  it('works again after one machine was restarted, also before the old one is missed', async () => {
    const one = await machine(0);
    const old = await machine(1);
    const next = await machine(1);
    await eventually('the end of the old one', () => old.socket.destroyed);
    one.socket.write('again');
    await eventually('again', () => next.heard() === 'again', next.heard);
    next.socket.write('back');
    await eventually('back', () => one.heard() === 'back', one.heard);
  });

  it('does not pile up what a machine that stands still does not read', async () => {
    const one = await machine(0);
    const still = await machine(1);
    still.socket.pause();
    const sent = Buffer.alloc(4 * 2 ** 20);
    one.socket.write(sent);
    await eventually('all bytes', () => one.far.bytesRead === sent.length);
    expect(still.far.writableLength).to.be.lessThan(2 ** 18);
  });
});
