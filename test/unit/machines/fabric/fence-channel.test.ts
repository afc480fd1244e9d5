import { once } from 'node:events';
import { rm } from 'node:fs/promises';
import { createServer, type Server, type Socket } from 'node:net';
import { join } from 'node:path';
import { expect } from 'chai';
import { hostClock } from '../../../../lab/util/time/lab-clock.ts';
import { InfrastructureError } from '../../../../lab/util/errors.ts';
import type { NetworkEvent } from '../../../../lab/machines/fabric/network-event.ts';
import {
  createFenceQueue,
  type FenceQueue,
  type SwitchPower,
} from '../../../../lab/machines/fabric/fence-channel.ts';
import { dial, eventually, temporaryFolder } from './rig.ts';

const powerSwitch = ['nfs01', 'nfs02'].map((node) => ({
  node,
  channel: `${node}.fence`,
}));

describe('the fence channel', () => {
  let directory: string;
  let log: string[];
  let pressed: string[];
  let told: NetworkEvent[];
  let servers: Server[];
  let dialled: Socket[];
  /** The fabric's ends of the channels. */
  let served: Map<string, Socket>;
  /** What pressing does; it settles when the test says so. */
  let press: SwitchPower;
  let room: FenceQueue;
  /** The delayed requests; the test ends their delays. */
  let scheduled: { delayMs: number; work: () => Promise<void> }[];

  beforeEach(async () => {
    directory = await temporaryFolder();
    served = new Map();
    scheduled = [];
    [log, pressed, told, servers, dialled] = [[], [], [], [], []];
    press = (_node, action) =>
      Promise.resolve({ state: action === 'off' ? 'off' : 'on', atMs: hostClock.nowMs() });
    room = createFenceQueue(
      powerSwitch.map(({ node }) => node),
      (line) => void log.push(line),
      (node, action) => {
        pressed.push(`${node} ${action}`);
        return press(node, action);
      },
      (delayMs, work) => void scheduled.push({ delayMs, work }),
    );
    room.watch((networkEvent) => void told.push(networkEvent));
    for (const { node, channel } of powerSwitch) {
      const server = createServer((socket) => {
        served.set(node, socket);
        room.serve(node, socket);
      });
      server.listen(join(directory, channel));
      await once(server, 'listening');
      servers.push(server);
    }
  });
  afterEach(async () => {
    for (const socket of dialled) socket.destroy();
    for (const server of servers) server.close();
    await rm(directory, { recursive: true });
  });

  async function channelOf(
    node: string,
  ): Promise<{ socket: Socket; lines: () => string[]; say: (text: string) => void }> {
    const socket = await dial(join(directory, `${node}.fence`));
    dialled.push(socket);
    let text = '';
    socket.on('data', (chunk: Buffer) => {
      text += chunk.toString();
    });
    return {
      socket,
      lines: () => text.split('\n').slice(0, -1),
      say: (sent) => void socket.write(sent),
    };
  }

  async function answers(node: string, sent: string, count = 1): Promise<string[]> {
    const { lines, say } = await channelOf(node);
    say(sent);
    await eventually(
      'the answers',
      () => lines().length >= count,
      () => lines().join('; '),
    );
    return lines();
  }

  it('powers the other server, tells it to who watches, and remembers it', async () => {
    expect(await answers('nfs02', 'a1 reboot nfs01\n')).to.deep.equal(['a1 ok on']);
    expect(pressed).to.deep.equal(['nfs01 reboot']);
    expect(
      told.map((each) =>
        each.kind === 'fencing' ? [each.node, each.target, each.action, each.outcome] : [],
      ),
    ).to.deep.equal([
      ['nfs02', 'nfs01', 'reboot', 'asked'],
      ['nfs02', 'nfs01', 'reboot', 'done'],
    ]);
    const [fencing] = room.fencings();
    expect(fencing).to.include({ by: 'nfs02', node: 'nfs01', action: 'reboot', state: 'on' });
    expect(fencing?.atMs).to.be.within(hostClock.nowMs() - 5000, hostClock.nowMs());
    await answers('nfs02', 'a2 off nfs01\n');
    expect(room.fencings().map(({ action }) => action)).to.deep.equal(['off']);
  });

  it('tells the state of any server, its own too, and touches nothing by it', async () => {
    expect(await answers('nfs02', 'a status nfs01\nb status nfs02\nc list\n', 3)).to.deep.equal([
      'a ok on',
      'b ok on',
      'c ok nfs01 nfs02',
    ]);
    expect(told).to.deep.equal([]);
    expect(room.fencings()).to.deep.equal([]);
  });

  const refused: [string, string][] = [
    ['a1 reboot sv01', 'a1 error there is no server sv01 in this cluster'],
    ['a1 off nfs03', 'a1 error there is no server nfs03 in this cluster'],
    ['a1 reboot nfs02', 'a1 error nfs02 cannot fence itself'],
    ['a1 explode nfs01', 'a1 error not a request: "a1 explode nfs01"'],
    ['a1 reboot nfs02 3000', 'a1 error nfs02 cannot fence itself'],
    ['a1 outcome nfs01', 'a1 error nfs02 has not asked to fence nfs01'],
    ['a1 reboot', 'a1 error reboot of which server?'],
  ];
  for (const [line, answer] of refused)
    it(`refuses ${line}`, async () => {
      expect(await answers('nfs02', `${line}\n`)).to.deep.equal([answer]);
      expect(pressed).to.deep.equal([]);
      expect(told).to.deep.equal([]);
    });

  it('answers nothing that it could not address, and goes on', async () => {
    const sent = `\n\u0000\u0001\n- reboot nfs01\n${'x'.repeat(5000)}\nok1 list\n`;
    expect(await answers('nfs02', sent)).to.deep.equal(['ok1 ok nfs01 nfs02']);
    expect(log.join('\n')).to.include('fence channel of nfs02: not a request');
    expect(pressed).to.deep.equal([]);
  });

  it('says that it failed, in one line, and remembers nothing', async () => {
    press = () => Promise.reject(new InfrastructureError('the monitor\nis gone'));
    expect(await answers('nfs02', 'a1 off nfs01\n')).to.deep.equal(['a1 error the monitor is gone']);
    expect(told.at(-1)).to.include({ outcome: 'failed', reason: 'the monitor\nis gone' });
    expect(room.fencings()).to.deep.equal([]);
    press = () => Promise.resolve({ state: 'on', atMs: hostClock.nowMs() });
    expect(await answers('nfs02', 'a2 status nfs01\n')).to.deep.equal(['a2 ok on']);
  });

  it('answers only once it is done', async () => {
    let finish: () => void = () => undefined;
    press = () =>
      new Promise((resolve) => {
        finish = () => {
          resolve({ state: 'on', atMs: hostClock.nowMs() });
        };
      });
    const { lines, say } = await channelOf('nfs02');
    say('a1 reboot nfs01\n');
    await eventually('the press', () => pressed.length === 1);
    expect(lines()).to.deep.equal([]);
    finish();
    await eventually('the answer', () => lines().length === 1);
  });

  it('carries out a request that was waiting when its sender was switched off', async () => {
    let finish: () => void = () => undefined;
    const isFinished = new Promise<void>((resolve) => (finish = resolve));
    press = () => isFinished.then(() => ({ state: 'on', atMs: hostClock.nowMs() }));
    const [one, other] = [await channelOf('nfs01'), await channelOf('nfs02')];
    one.say('a1 reboot nfs02\n');
    await eventually('the first press', () => pressed.length === 1);
    other.say('b1 reboot nfs01\n');
    await eventually('both requests', () => told.length === 2);
    finish();
    await eventually('both fencings', () => room.fencings().length === 2);
    expect(pressed).to.deep.equal(['nfs02 reboot', 'nfs01 reboot']);
  });

  describe('with a slow device', () => {
    const endDelays = async (): Promise<void> => {
      for (const { work } of scheduled.splice(0)) await work();
    };

    it('accepts at once, switches after the delay, and then reports the outcome', async () => {
      const { lines, say } = await channelOf('nfs02');
      say('a1 off nfs01 3000\na2 outcome nfs01\na3 list\n');
      await eventually('the first answers', () => lines().length === 2);
      expect(lines()).to.deep.equal(['a1 ok accepted', 'a3 ok nfs01 nfs02']);
      expect([pressed, scheduled.map(({ delayMs }) => delayMs)]).to.deep.equal([[], [3000]]);
      await endDelays();
      await eventually('the outcome', () => lines().length === 3);
      expect([lines()[2], pressed]).to.deep.equal(['a2 ok off', ['nfs01 off']]);
    });

    const races = [
      ['reboot', ['nfs02 reboot', 'nfs01 reboot']],
      ['off-on', ['nfs02 reboot', 'nfs01 off']],
    ] as const;
    for (const [action, expected] of races)
      it(`lets two servers switch each other off with ${action}`, async () => {
        await answers('nfs01', `a1 ${action} nfs02 3000\n`);
        await answers('nfs02', `b1 ${action} nfs01 3000\n`);
        await endDelays();
        expect(pressed).to.deep.equal(expected);
      });

    it('cuts the power although the machine of the sender has ended', async () => {
      const { socket, say } = await channelOf('nfs02');
      say('b1 off-on nfs01 3000\n');
      await eventually('the request', () => scheduled.length === 1);
      socket.destroy();
      await eventually('the end of the channel', () => served.get('nfs02')?.closed === true);
      await endDelays();
      expect(pressed).to.deep.equal(['nfs01 off']);
    });

    it('reports a failure as the outcome', async () => {
      press = () => Promise.reject(new InfrastructureError('the monitor is gone'));
      await answers('nfs02', 'a1 reboot nfs01 1\n');
      await endDelays();
      expect(await answers('nfs02', 'a2 outcome nfs01\n')).to.deep.equal(['a2 error the monitor is gone']);
    });
  });

  it('does not let requests pile up', async () => {
    press = () => new Promise(() => undefined);
    const { lines, say } = await channelOf('nfs02');
    for (let n = 0; n < 20; n++) say(`r${n} status nfs01\n`);
    await eventually('the refusals', () => lines().length === 12);
    expect(lines()[0]).to.equal('r8 error too many requests are waiting');
  });

  it('outlives an asker that goes before its answer', async () => {
    const { socket, say } = await channelOf('nfs02');
    say('a1 reboot nfs01\n');
    await eventually('the press', () => pressed.length === 1);
    socket.destroy();
    expect(await answers('nfs02', 'a2 list\n')).to.deep.equal(['a2 ok nfs01 nfs02']);
  });
});
