import { expect } from 'chai';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { appendFile, cp, readFile, writeFile } from 'node:fs/promises';
import { connect, createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { takePart } from '../../../../../lab/machines/fabric/time/take-part.ts';
import type { ClockParticipation } from '../../../../../lab/machines/fabric/time/take-part.ts';
import { hasVirtualTime, hostClock, hostWork, labClock } from '../../../../../lab/util/time/lab-clock.ts';
import { pause, waitFor, within } from '../../../../../lab/util/time/wait.ts';
import { inFolder } from '../../../cli/run-lab.ts';

describe('a process that takes part in virtual time', () => {
  /** A fabric whose time goes on at once when the process sleeps. */
  const inVirtualTime = (act: (sleeps: number[], part: ClockParticipation) => Promise<void>) =>
    inFolder(async (folder) => {
      const file = join(folder, 'clock');
      const setClock = (ms: number) => {
        const bytes = Buffer.alloc(8);
        bytes.writeBigInt64LE(BigInt(Math.round(ms * 1e6)));
        writeFileSync(file, bytes);
      };
      setClock(0);
      const sleeps: number[] = [];
      let wake: () => void = () => undefined;
      const part = takePart(file, {
        sleep: async (untilMs) => {
          if (untilMs === Infinity) {
            await new Promise<void>((resolve) => (wake = resolve));
            return;
          }
          sleeps.push(untilMs);
          setClock(untilMs);
        },
        wake: () => {
          wake();
          return Promise.resolve();
        },
      });
      try {
        await within('the test', 5000, act(sleeps, part), hostClock);
      } finally {
        part.leave();
        wake();
      }
      expect(hasVirtualTime()).to.equal(false);
    });

  it('waits for hours within milliseconds, and wakes up at the exact time', () =>
    inVirtualTime(async (sleeps) => {
      await pause(3_600_000);
      expect(labClock.nowMs()).to.equal(3_600_000);
      await pause(0.25);
      expect(labClock.nowMs()).to.equal(3_600_000.25);
      expect(sleeps).to.deep.equal([3_600_000, 3_600_000.25]);
    }));

  it('reaches a time that differs from the clock only by a rounding error', () =>
    inVirtualTime(async () => {
      await pause(0.3);
      const untilMs = 0.1 + 0.2;
      expect(labClock.nowMs()).to.be.below(untilMs);
      await pause(untilMs - labClock.nowMs());
      expect(labClock.nowMs()).to.be.at.least(untilMs);
    }));

  it('reads what has come on other sockets, and their end, before it lets the clock run again', () =>
    inFolder(async (folder) => {
      writeFileSync(join(folder, 'clock'), Buffer.alloc(8));
      const server = createServer().listen(join(folder, 'socket'));
      const pair = async () => {
        const near = connect(join(folder, 'socket'));
        const [far] = (await once(server, 'connection')) as [Socket];
        return { near, far };
      };
      const [control, guest, rebooted] = [await pair(), await pair(), await pair()];
      const order: string[] = [];
      guest.near.on('data', () => order.push('output of a guest'));
      rebooted.near.resume().on('close', () => order.push('end of a guest'));
      let part: ClockParticipation | undefined;
      const secondSleep = new Promise<void>((resolve) => {
        const sleep = async (): Promise<void> => {
          if (order.push('sleep') > 1) {
            resolve();
            return new Promise(() => undefined);
          }
          // A report of a frame wakes the process. The rest of the round and its end come while it reads
          // that.
          control.far.write('frame');
          await once(control.near, 'data');
          guest.far.write('output');
          rebooted.far.destroy();
        };
        part = takePart(join(folder, 'clock'), { sleep, wake: () => Promise.resolve() });
      });
      await within('the test', 5000, secondSleep, hostClock).finally(() => {
        part?.leave();
        for (const { near, far } of [control, guest, rebooted]) for (const end of [near, far]) end.destroy();
        server.close();
      });
      expect(order).to.deep.equal(['sleep', 'output of a guest', 'end of a guest', 'sleep']);
    }));

  it('lets time stand still while the host works for it', () =>
    inVirtualTime(async (sleeps) => {
      let end: () => void = () => undefined;
      const work = hostWork(new Promise<void>((resolve) => (end = resolve)));
      const waits = pause(10);
      await pause(30, undefined, hostClock);
      expect(sleeps).to.deep.equal([]);
      expect(labClock.nowMs()).to.equal(0);
      end();
      await work;
      await waits;
      expect(sleeps).to.deep.equal([10]);
    }));

  const fileWork = {
    readFile: () => readFile(import.meta.filename),
    writeFile: (path: string) => writeFile(path, 'text'),
    appendFile: (path: string) => appendFile(path, 'text'),
    cp: (path: string) => cp(import.meta.dirname, path, { recursive: true }),
  };
  for (const [name, work] of Object.entries(fileWork))
    it(`lets time stand still during ${name}`, () =>
      inFolder((folder) =>
        inVirtualTime(async (sleeps) => {
          const waits = pause(10);
          for (let n = 0; n < 50; n++) await work(join(folder, String(n)));
          expect(sleeps).to.deep.equal([]);
          await waits;
          expect(sleeps).to.deep.equal([10]);
        }),
      ));

  it('refuses to follow the clocks of two labs, which would mix up their times', () =>
    inVirtualTime(() => {
      const fabric = { sleep: () => Promise.resolve(), wake: () => Promise.resolve() };
      expect(() => takePart('/other/clock', fabric)).to.throw('another cluster');
      return Promise.resolve();
    }));

  it('gives up a wait at the limit of the lab’s time', () =>
    inVirtualTime(async () => {
      const failure = await waitFor('a takeover', () => Promise.resolve({ done: false, state: 'none' }), {
        timeoutMs: 60_000,
      }).catch((error: unknown) => error);
      expect(failure).to.have.property('message').that.includes('a takeover');
      expect(labClock.nowMs()).to.be.within(60_000, 60_100);
    }));

  it('continues from the last time of the lab when the fabric dies, until it leaves', () =>
    inVirtualTime(async (_sleeps, part) => {
      const hundredDaysMs = 8.64e9;
      const cancelled = labClock.after(hundredDaysMs, () => expect.fail('was cancelled'));
      await pause(hundredDaysMs - 1);
      const soon = pause(2);
      part.lose();
      expect(hasVirtualTime()).to.equal(true);
      // The host's clock shows the time since its start, and would be far off.
      expect(labClock.nowMs()).to.be.within(hundredDaysMs - 1, hundredDaysMs + 5000);
      cancelled();
      await soon;
      const beforeMs = labClock.nowMs();
      await pause(5);
      expect(labClock.nowMs()).to.be.within(beforeMs + 4, beforeMs + 5000);
      part.leave();
      expect(hasVirtualTime()).to.equal(false);
    }));

  it('ends its waits by the clock of the host when the lab has gone', async () => {
    let waits: Promise<void> | undefined;
    await inVirtualTime(() => {
      waits = pause(20);
      return Promise.resolve();
    });
    await within('the wait', 5000, waits ?? expect.fail('no wait'), hostClock);
  });
});
