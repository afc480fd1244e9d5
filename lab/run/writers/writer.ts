import { InfrastructureError } from '../../util/errors.ts';
import type { ClockTrack } from '../../machines/clock.ts';
import { labClock } from '../../util/lab-clock.ts';
import { crcOf, payloadOf } from './written-records.ts';
import type { RunningCommand } from '../../machines/machine.ts';
import type { LedgerEntry, RunningWriter, WriterData } from '../../probe.ts';
import type { Lab } from '../../provider.ts';
import { perlCommand } from '../../util/guest-program.ts';
import type { Sample } from '../../results/stall.ts';

interface GuestSample {
  sequence: number;
  dueMs: number;
  startMs: number;
  endMs: number;
  error: string | null;
}

/** One run of the program on the client. A reboot ends it and resets the clock of its times. */
interface Life {
  samples: GuestSample[];
  clock: Pick<ClockTrack, 'toHost'>;
  startedMs: number;
  first: number;
}

const latestSamples = 9;
/** The program exits after this many seconds, in case lab was killed. */
const lifetimeSeconds = 3600;

/** A program of client-program.ts and its arguments. */
export interface WriterProgram {
  program: string;
  /** Where the records go, as the clients see it. */
  path: string;
  intervalMs: number;
  /** Further arguments of the program. */
  further?: readonly (string | number)[];
  /** Time limit of an operation, where the program has one. */
  operationMs?: number;
  /** Also gets each line of its output. */
  onLine?: (line: string, hostMs: number) => void;
}

/**
 * Starts a writer on a client. It prints a line for each finished operation. The host keeps these lines, so nothing that was
 * acknowledged is forgotten when the client dies.
 * @param zeroMs host time of the run clock's zero
 */
export async function startWriterProgram(
  lab: Lab,
  client: string,
  { program, path, intervalMs, further = [], operationMs = 0, onLine }: WriterProgram,
  zeroMs: number,
): Promise<RunningWriter & { tell(text: string): void }> {
  const machine = lab.machine(client);
  const lives: Life[] = [];
  /** Writes that the server has acknowledged, even if their operation failed afterwards. */
  const owed = new Set<number>();
  let acknowledged = 0;
  let lastAcknowledgedMs: number | undefined;
  let behindMs: number | undefined;
  let running: RunningCommand | undefined;
  let ended = false;
  let mayEnd = false;

  const begin = async (): Promise<void> => {
    const reported = lives.flatMap(({ samples }) => samples.map(({ sequence }) => sequence));
    const first = 1 + [...reported, ...owed].reduce((a, b) => Math.max(a, b), -1);
    const life: Life = { samples: [], clock: machine.monotonicClock, startedMs: labClock.nowMs(), first };
    const command = perlCommand(program, client, path, intervalMs, lifetimeSeconds, first, ...further);
    const started = await machine.stream(`exec ${command}`, (line, hostMs) => {
      onLine?.(line, hostMs);
      if (/^A \d+$/.test(line)) owed.add(Number(line.slice(2)));
      const sample = parseSample(line);
      if (sample === undefined) return;
      life.samples.push(sample);
      if (sample.error !== null) return;
      owed.add(sample.sequence);
      acknowledged += 1;
      lastAcknowledgedMs = hostMs - zeroMs;
      const due = machine.monotonicClock.toHost(sample.dueMs);
      behindMs = due === undefined ? undefined : hostMs - due.hostMs;
    });
    lives.push(life);
    running = started;
    ended = false;
    void started.ended.then(() => {
      if (running === started) ended = true;
    });
  };
  await begin();

  return {
    client,
    get acknowledged() {
      return acknowledged;
    },
    get lastAcknowledgedMs() {
      return lastAcknowledgedMs;
    },
    get usualLatencyMs() {
      const samples = lives.flatMap((life) => life.samples);
      return medianLatencyMs(samples.filter((sample) => sample.error === null).slice(-latestSamples));
    },
    get behindMs() {
      return behindMs;
    },
    get firstDueMs() {
      const [life] = lives;
      const any = life?.samples[0];
      const mapped =
        any === undefined ? undefined : life?.clock.toHost(any.dueMs - any.sequence * intervalMs);
      return mapped === undefined ? undefined : mapped.hostMs - zeroMs;
    },
    get ended() {
      return ended && !mayEnd;
    },
    get away() {
      return ended && mayEnd;
    },
    tell: (text) => {
      if (!ended) running?.write(text);
    },
    leave: () => {
      mayEnd = true;
      const life = lives.at(-1);
      if (life !== undefined) life.clock = machine.monotonicClock.copy();
    },
    restart: async () => {
      if (ended) await begin();
      mayEnd = false;
    },
    stop: async (): Promise<WriterData> => {
      await running?.stop(15_000 + operationMs);
      const samples = lives.flatMap((life) => onRunClock(life, client, zeroMs));
      const ledger: LedgerEntry[] = [...owed]
        .sort((a, b) => a - b)
        .map((sequence) => ({ sequence, crc: crcOf(payloadOf(client, sequence)) }));
      const restarts = lives
        .slice(1)
        .map(({ startedMs, first }) => ({ atMs: startedMs - zeroMs, sequence: first }));
      return {
        client,
        intervalMs,
        samples,
        ledger,
        path,
        ...(restarts.length === 0 ? {} : { restarts }),
      };
    },
  };
}

function onRunClock({ samples, clock }: Life, client: string, zeroMs: number): Sample[] {
  const toRun = (guestMs: number): number => {
    const mapped = clock.toHost(guestMs);
    if (mapped === undefined) throw new InfrastructureError(`the clock of ${client} was never read`);
    return mapped.hostMs - zeroMs;
  };
  return samples.map(({ dueMs, startMs, endMs, error }) => ({
    dueMs: toRun(dueMs),
    startMs: toRun(startMs),
    endMs: toRun(endMs),
    error,
  }));
}

function medianLatencyMs(samples: readonly GuestSample[]): number | undefined {
  const latencies = samples.map(({ dueMs, endMs }) => endMs - dueMs).sort((a, b) => a - b);
  return latencies[Math.floor(latencies.length / 2)];
}

/** `S <sequence> <due> <start> <end> <error or ->`, milliseconds of the client's monotonic clock; the error as in Sample. */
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
