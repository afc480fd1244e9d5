import { labClock } from '../util/lab-clock.ts';
import { InfrastructureError, TimeoutError } from '../util/errors.ts';
import type { Machine } from './machine.ts';
import { guestProgram, perlCommand } from '../util/guest-program.ts';

/** A small program on a node that reports its clocks on request. Discard it after a timeout, because the answer may still come. */
export interface ClockAgent {
  read(): Promise<{ sentMs: number; receivedMs: number; wallMs: number; monotonicMs: number }>;
  end(): void;
}

export async function startClockAgent(machine: Pick<Machine, 'name' | 'stream'>): Promise<ClockAgent> {
  let onReply: ((line: string, receivedMs: number) => void) | undefined;
  let failPending: () => void = () => undefined;
  let hasExited = false;
  const program = guestProgram(new URL('clock-agent.pl', import.meta.url));
  const running = await machine.stream(`exec ${perlCommand(program)}`, (line, hostMs) =>
    onReply?.(line, hostMs),
  );
  void running.ended.then(() => {
    hasExited = true;
    failPending();
  });
  let queue: Promise<unknown> = Promise.resolve();
  const readOnce = (): ReturnType<ClockAgent['read']> =>
    new Promise((resolve, reject) => {
      failPending = () => {
        cancelTimeout();
        onReply = undefined;
        reject(new InfrastructureError(`${machine.name}: the clock agent is gone`));
      };
      const cancelTimeout = labClock.after(10_000, () => {
        onReply = undefined;
        reject(new TimeoutError(`${machine.name} to report its time`, 10_000, 'no answer'));
      });
      if (hasExited) {
        failPending();
        return;
      }
      const sentMs = labClock.nowMs();
      onReply = (line, receivedMs) => {
        cancelTimeout();
        onReply = undefined;
        const [wallMs, monotonicMs] = line.split(' ').map(Number);
        if (wallMs === undefined || monotonicMs === undefined || !Number.isFinite(wallMs + monotonicMs))
          reject(new InfrastructureError(`${machine.name}: its clock answered ${JSON.stringify(line)}`));
        else resolve({ sentMs, receivedMs, wallMs, monotonicMs });
      };
      running.write('\n');
    });
  return {
    read: () => {
      const result = queue.then(readOnce, readOnce);
      queue = result.catch(() => undefined);
      return result;
    },
    end: () => {
      void running.stop(1000);
    },
  };
}
