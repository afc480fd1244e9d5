import { expect } from 'chai';
import { once } from 'node:events';
import { createGuestLines } from '../../../../../lab/machines/fabric/time/guest-lines.ts';
import type { ClockScheduler } from '../../../../../lab/machines/fabric/time/clock-scheduler.ts';
import type { QueuedDelivery } from '../../../../../lab/machines/fabric/time/guest-clock.ts';
import { socketPair } from './machine.ts';

const frame = (text: string): Buffer => {
  const bytes = Buffer.alloc(4 + text.length);
  bytes.writeUInt32BE(text.length);
  bytes.write(text, 4);
  return bytes;
};

describe('the lines of guests in virtual time', () => {
  const create = () => {
    const sent: [string, number, string, number][] = [];
    const send = (node: string, { port, bytes, taken }: Omit<QueuedDelivery, 'dueNs'>, afterNs: number) => {
      sent.push([node, port, bytes.toString(), afterNs]);
      taken();
    };
    return { sent, lines: createGuestLines(5, () => ({ send }) as unknown as ClockScheduler) };
  };

  it('hand over what guests sent after the round, in the order of nodes and ports', async () => {
    const { lines } = create();
    const heard: string[] = [];
    for (const [node, port] of [
      ['b', 0],
      ['a', 1],
      ['a', 0],
    ] as const) {
      const [ours, guest] = await socketPair();
      lines.open({ node, port, isNic: port === 0 }, ours).on('data', (chunk: Buffer) => {
        heard.push(`${node}${port}: ${chunk.toString()}`);
      });
      const came = once(ours, 'data');
      guest.write('hello');
      await came;
    }
    expect(heard).to.deep.equal([]);
    await lines.collect();
    expect(heard).to.deep.equal(['a0: hello', 'a1: hello', 'b0: hello']);
    await lines.collect();
    expect(heard).to.have.length(3);
  });

  it('send each frame by itself, and text in pieces', async () => {
    const { lines, sent } = create();
    const [nic] = await socketPair();
    const [serial] = await socketPair();
    lines.open({ node: 'a', port: 0, isNic: true }, nic).write(Buffer.concat([frame('one'), frame('two')]));
    lines.open({ node: 'a', port: 1, isNic: false }, serial).write('x'.repeat(40_000));
    expect(sent.map(([node, port, text, afterNs]) => [node, port, text.length, afterNs])).to.deep.equal([
      ['a', 0, 3, 5],
      ['a', 0, 3, 5],
      ['a', 1, 32_768, 5],
      ['a', 1, 7_232, 5],
    ]);
  });

  it('keep nothing for the next boot that is sent while a machine ends', async () => {
    const { lines, sent } = create();
    const [ours, guest] = await socketPair();
    const line = lines.open({ node: 'a', port: 0, isNic: false }, ours);
    ours.on('end', () => line.write('hang up'));
    guest.end();
    await once(ours, 'close');
    expect(sent).to.deep.equal([]);
  });

  it('end with the machine, after what it said last', async () => {
    const { lines } = create();
    const [ours, guest] = await socketPair();
    const line = lines.open({ node: 'a', port: 0, isNic: false }, ours);
    const heard: string[] = [];
    line.on('data', (chunk: Buffer) => heard.push(chunk.toString()));
    const ended = once(line, 'close');
    guest.end('last words');
    await ended;
    expect(heard.join('')).to.equal('last words');
  });
});
