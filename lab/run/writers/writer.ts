import { InfrastructureError } from '../../util/errors.ts';
import type { ClockTrack } from '../../machines/clock.ts';
import { labClock } from '../../util/time/lab-clock.ts';
import { crcOf, payloadOf } from './written-records.ts';
import type { Machine, RunningCommand } from '../../machines/machine.ts';
import type { LedgerEntry, RunningWriter, WriterData } from '../../probe.ts';
import { perlCommand } from '../../util/programs/guest-program.ts';
import type { Sample } from '../../results/clients/stall.ts';

/** A sample whose times are on the client's monotonic clock. */
type GuestSample = Sample & { sequence: number };

/** One run of the program on the client. A reboot ends it and resets the client's monotonic clock. */
interface ProgramRun {
  samples: GuestSample[];
  clock: Pick<ClockTrack, 'toHost'>;
  startedMs: number;
  /** The sequence number of its first operation. */
  first: number;
}

/** `usualLatencyMs` is the median of this many of the latest acknowledged operations. */
const latestSamples = 9;
const defaultLifetimeSeconds = 3600;

/** All that a writer needs of its client. */
export type WriterMachine = Pick<Machine, 'name' | 'stream' | 'monotonicClock'>;

export interface WriterMachines {
  machine(client: string): WriterMachine;
}

/** One of the Perl programs from client-program.ts, and its arguments. */
export interface WriterProgram {
  program: string;
  /** The path that the program writes to, as seen from the client. */
  path: string;
  intervalMs: number;
  extraArguments?: readonly (string | number)[];
  /** How much longer than 15 s `stop` waits for the last operation to return. */
  extraStopMs?: number;
  /** The program exits after this time, in case lab was killed (default: an hour). */
  lifetimeSeconds?: number | undefined;
  /** Called with each line of the program's output. */
  onLine?: (line: string, hostMs: number) => void;
}

/**
 * Starts a writer on a client. It prints a line for each finished operation. The host keeps these lines, so
 * nothing that was acknowledged is forgotten when the client dies.
 * @param runStartMs when the run began, on `labClock`
 */
export async function startWriterProgram(
  lab: WriterMachines,
  client: string,
  {
    program,
    path,
    intervalMs,
    extraArguments = [],
    extraStopMs = 0,
    lifetimeSeconds = defaultLifetimeSeconds,
    onLine,
  }: WriterProgram,
  runStartMs: number,
): Promise<RunningWriter & { writeToStdin(text: string): void }> {
  const machine = lab.machine(client);
  const runs: ProgramRun[] = [];
  /**
   * The numbers of the acknowledged writes. The HTTP writer prints `A <number>` after a PUT, which counts
   * even if its read-back fails.
   */
  const confirmed = new Set<number>();
  /** The address probe prints `H <status>` for each status of its first answers. */
  const healthyStatuses: number[] = [];
  let running: RunningCommand | undefined;
  let hasExited = false;
  let isExitExpected = false;

  const begin = async (): Promise<void> => {
    const reported = runs.flatMap(({ samples }) => samples.map(({ sequence }) => sequence));
    const first = 1 + [...reported, ...confirmed].reduce((a, b) => Math.max(a, b), -1);
    const startedMs = labClock.nowMs();
    const run: ProgramRun = { samples: [], clock: machine.monotonicClock, startedMs, first };
    const command = perlCommand(program, client, path, intervalMs, lifetimeSeconds, first, ...extraArguments);
    const started = await machine.stream(`exec ${command}`, (line, hostMs) => {
      onLine?.(line, hostMs);
      if (/^A \d+$/.test(line)) confirmed.add(Number(line.slice(2)));
      if (/^H \d+$/.test(line)) healthyStatuses.push(Number(line.slice(2)));
      const sample = parseSample(line);
      if (sample === undefined) return;
      run.samples.push(sample);
      if (sample.error !== null) return;
      confirmed.add(sample.sequence);
      writer.acknowledged += 1;
      const silenceMs = hostMs - runStartMs - (writer.lastAcknowledgedMs ?? Infinity);
      // The first write after a restart follows the client's own downtime.
      if (silenceMs >= 1000 && run.samples.length > 1) writer.silencesMs.push(silenceMs);
      writer.lastAcknowledgedMs = hostMs - runStartMs;
      const due = machine.monotonicClock.toHost(sample.dueMs);
      writer.behindMs = due === undefined ? undefined : hostMs - due.hostMs;
    });
    runs.push(run);
    running = started;
    hasExited = false;
    void started.ended.then(() => {
      if (running === started) hasExited = true;
    });
  };

  const writer = {
    client,
    acknowledged: 0,
    lastAcknowledgedMs: undefined as number | undefined,
    silencesMs: [] as number[],
    get usualLatencyMs() {
      const samples = runs.flatMap((run) => run.samples).filter(({ error }) => error === null);
      const latencies = samples.slice(-latestSamples).map(({ dueMs, endMs }) => endMs - dueMs);
      return latencies.sort((a, b) => a - b)[Math.floor(latencies.length / 2)];
    },
    behindMs: undefined as number | undefined,
    get firstDueMs() {
      const [run] = runs;
      const sample = run?.samples[0];
      // Writes are due at fixed intervals, so count back from this sample to write 0.
      const mapped =
        sample === undefined ? undefined : run?.clock.toHost(sample.dueMs - sample.sequence * intervalMs);
      return mapped === undefined ? undefined : mapped.hostMs - runStartMs;
    },
    // The program has exited, although no fault has taken its client down.
    get ended() {
      return hasExited && !isExitExpected;
    },
    // The program is not running, because the scenario has taken the client down.
    get away() {
      return hasExited && isExitExpected;
    },
    writeToStdin: (text: string) => {
      if (!hasExited) running?.write(text);
    },
    // Called just before a fault takes the client down.
    leave: () => {
      isExitExpected = true;
      const run = runs.at(-1);
      // The fault may reset the client's clock, so save the present mapping to host time for the samples
      // taken so far.
      if (run !== undefined) run.clock = machine.monotonicClock.copy();
    },
    restart: async () => {
      if (hasExited) await begin();
      isExitExpected = false;
    },
    stop: async ({ hurry } = { hurry: false }): Promise<WriterData> => {
      // The program exits as soon as its current operation returns.
      const askedMs = labClock.nowMs();
      const timeoutMs = hurry ? 1000 : 15_000 + extraStopMs;
      const exitCode = await running?.stop(timeoutMs);
      const isStuck = exitCode === null && !isExitExpected && labClock.nowMs() - askedMs > timeoutMs / 2;
      const samples = runs.flatMap((run) => onRunClock(run, client, runStartMs));
      const ledger: LedgerEntry[] = [...confirmed]
        .sort((a, b) => a - b)
        .map((sequence) => ({ sequence, crc: crcOf(payloadOf(client, sequence)) }));
      const restarts = runs
        .slice(1)
        .map(({ startedMs, first }) => ({ atMs: startedMs - runStartMs, sequence: first }));
      const data = {
        client,
        intervalMs,
        samples,
        ledger,
        path,
        ...(restarts.length > 0 && { restarts }),
        ...(healthyStatuses.length > 0 && { healthyStatuses }),
      };
      return isStuck ? { ...data, abandonedMs: labClock.nowMs() - runStartMs } : data;
    },
  };
  await begin();
  return writer;
}

function onRunClock({ samples, clock }: ProgramRun, client: string, runStartMs: number): Sample[] {
  const toRun = (guestMs: number): number => {
    const mapped = clock.toHost(guestMs);
    if (mapped === undefined) throw new InfrastructureError(`the clock of ${client} was never read`);
    return mapped.hostMs - runStartMs;
  };
  return samples.map(({ dueMs, startMs, endMs, error }) => ({
    dueMs: toRun(dueMs),
    startMs: toRun(startMs),
    endMs: toRun(endMs),
    error,
  }));
}

/**
 * Parses `S <sequence> <due> <start> <end> <error or ->`. Times are milliseconds on the client's monotonic
 * clock.
 */
export function parseSample(line: string): GuestSample | undefined {
  const found = /^S (\d+) (\d+\.\d+) (\d+\.\d+) (\d+\.\d+) (-|[A-Z][A-Z0-9]*)$/.exec(line);
  if (found === null) return undefined;
  const [, sequence, due, start, end, error] = found;
  return {
    sequence: Number(sequence),
    dueMs: Number(due),
    startMs: Number(start),
    endMs: Number(end),
    error: error === '-' || error === undefined ? null : error,
  };
}
