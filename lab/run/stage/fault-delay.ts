import { seededRandom } from '../../util/seeded-random.ts';
import type { FaultDelay } from '../../results/record.ts';
import type { BasicStage } from '../../scenario.ts';
import { pause } from '../../util/time/wait.ts';
import type { Journal } from '../observe/journal.ts';

/** Identifies a run among its repeats. */
export interface Repeat {
  seed: number;
  /** This is repeat number `run` (starting at 1) out of `of`. */
  run: number;
  of: number;
  /** The delay as a share of the heartbeat interval. Without it, the delay is drawn from the seed. */
  share?: number;
}

/**
 * Draws a delay of up to one heartbeat interval for the first fault. A restored lab always continues from the
 * same instant, so without a delay every run would inject its fault at the same point between two heartbeats.
 * The delay of a run does not depend on the number of runs.
 */
export function drawFaultDelay(heartbeatIntervalMs: number, scenario: string, repeat: Repeat): FaultDelay {
  const { share = seededRandom(repeat.seed, scenario, String(repeat.run)), ...numbers } = repeat;
  return { ...numbers, heartbeatIntervalMs, waitMs: Math.floor(share * heartbeatIntervalMs) };
}

/**
 * Wraps the scenario's API (`Stage`) so that it waits before the first window or fault, whichever comes
 * first.
 */
export function delayFirstFault<Stage extends BasicStage>(
  stage: Stage,
  delay: FaultDelay | null,
  journal: Journal,
  signal: AbortSignal,
): Stage {
  if (delay === null) return stage;
  const { waitMs } = delay;
  let hasWaited = false;
  const wait = async (): Promise<void> => {
    if (hasWaited) return;
    hasWaited = true;
    const text = `the first fault is delayed by ${waitMs} ms`;
    journal.note({ source: 'lab', kind: 'fault-delayed', text });
    await pause(waitMs, signal);
  };
  return {
    ...stage,
    inject: async (fault, node) => {
      await wait();
      return await stage.inject(fault, node);
    },
    window: async (request, during) => {
      await wait();
      await stage.window(request, during);
    },
  };
}
