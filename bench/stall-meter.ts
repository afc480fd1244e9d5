import { labClock } from '../lab/util/time/lab-clock.ts';
import { InfrastructureError } from '../lab/util/errors.ts';
import type { RunningWriter } from '../lab/probe.ts';
import { startWriter } from '../lab/run/writers/start-writer.ts';
import type { Lab } from '../lab/provider.ts';
import type { Settings, Stack } from '../lab/stack.ts';
import { longestStall } from '../lab/results/clients/stall.ts';
import { clientsOf } from '../lab/machines/topology.ts';
import { pause, waitFor } from '../lab/util/time/wait.ts';
import { mainWorkload } from '../lab/stack/lookups.ts';

export interface MeasuredFreeze {
  /** How long the server really stood still, by the lab's clock around QMP's stop and cont. */
  frozenMs: number;
  measuredMs: number;
  errorMs: number;
}

/**
 * How long before its usual end a write is caught by the freeze. A freeze that fits between two writes would
 * be shorter for the client than for the server; one that catches a write near its end adds its whole length
 * to the time between two acknowledgements, and the little that is left to do then is not counted twice. In
 * virtual time a write takes about 3 ms, and is caught in its middle.
 */
const beforeEndMs = 27;
const settleWrites = 10;

/**
 * Freezes the active server for known times while a client writes, and measures each freeze as a scenario
 * would. A freeze begins while a write is in flight.
 */
export async function measureFreezes(
  lab: Lab,
  stack: Stack,
  settings: Settings,
  freezesMs: readonly number[],
): Promise<MeasuredFreeze[]> {
  const client = clientsOf(lab.topology)[0]?.name ?? '';
  const [server = ''] = await stack.active(lab);
  await lab.machine(client).calibrate(20);
  const runStartMs = labClock.nowMs();
  const workload = mainWorkload(stack, settings);
  const { intervalMs } = workload;
  const writer = await startWriter(lab, client, workload, runStartMs);
  const windows: { fromMs: number; resumedMs: number; toMs: number }[] = [];
  for (const freezeMs of freezesMs) {
    await settled(writer, intervalMs);
    await lab.machine(client).calibrate(5);
    const usualMs = writer.usualLatencyMs ?? 0;
    const intoWriteMs = Math.max(usualMs / 2, usualMs - beforeEndMs);
    await until(
      lab,
      runStartMs + nextDueMs(writer, labClock.nowMs() - runStartMs + 50, intervalMs) + intoWriteMs,
    );
    await lab.pause(server);
    const fromMs = labClock.nowMs() - runStartMs;
    await until(lab, runStartMs + fromMs + freezeMs);
    const resumedMs = labClock.nowMs() - runStartMs;
    await lab.resume(server);
    await settled(writer, intervalMs);
    windows.push({ fromMs, resumedMs, toMs: labClock.nowMs() - runStartMs });
  }
  await lab.machine(client).calibrate(20);
  const { samples } = await writer.stop();
  return windows.map(({ fromMs, resumedMs, toMs }) => {
    const stall = longestStall(samples, intervalMs, { fromMs, toMs });
    if (stall === undefined) throw new InfrastructureError('the client acknowledged nothing');
    const frozenMs = resumedMs - fromMs;
    const measuredMs = stall.seconds * 1000;
    return { frozenMs, measuredMs, errorMs: measuredMs - frozenMs };
  });
}

function nextDueMs(writer: RunningWriter, afterMs: number, intervalMs: number): number {
  const first = writer.firstDueMs;
  if (first === undefined) throw new InfrastructureError('the writer has not begun');
  return first + Math.ceil((afterMs - first) / intervalMs) * intervalMs;
}

/** Until the writer keeps its schedule again, and for some writes more. */
async function settled(writer: RunningWriter, intervalMs: number): Promise<void> {
  await waitFor(
    `${writer.client} to keep its schedule`,
    () => {
      const behindMs = writer.behindMs ?? Infinity;
      return Promise.resolve(
        behindMs < 2 * intervalMs
          ? { done: true, value: true }
          : { done: false, state: `${behindMs.toFixed(0)} ms late` },
      );
    },
    { timeoutMs: 60_000, everyMs: 20 },
  );
  await writes(writer, settleWrites);
}

async function writes(writer: RunningWriter, count: number): Promise<void> {
  const before = writer.acknowledged;
  await waitFor(
    `${count} writes of ${writer.client}`,
    () => {
      const made = writer.acknowledged - before;
      return Promise.resolve(
        made >= count ? { done: true, value: made } : { done: false, state: String(made) },
      );
    },
    { timeoutMs: 60_000, everyMs: 20 },
  );
}

/**
 * In real time, the last milliseconds are spun, for a timer is late by one or two. Virtual time would not
 * pass meanwhile.
 */
async function until(lab: Lab, atMs: number): Promise<void> {
  const isExact = lab.accelerator === 'virtual';
  const sleepMs = atMs - labClock.nowMs() - (isExact ? 0 : 4);
  if (sleepMs > 0) await pause(sleepMs);
  while (!isExact && labClock.nowMs() < atMs);
}
