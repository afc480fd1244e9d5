import type { RunningCommand } from '../../machines/machine.ts';
import { perlCommand } from '../../util/programs/guest-program.ts';
import { labClock } from '../../util/time/lab-clock.ts';
import { waitFor, type PollResult } from '../../util/time/wait.ts';
import { clientProgram } from './client-program.ts';
import type { LockTry } from './nfs-lock.ts';
import type { WriterMachine } from './writer.ts';

/**
 * The interval between attempts to get the lock. Each attempt only costs a few small requests to the server.
 */
const tryEveryMs = 5000;
/** The programs end after this many seconds, even if nobody stops them. */
const lifetimeSeconds = 3600;
/** Because of clock error, an attempt may appear to start up to this long before `tryNow` requested it. */
const clockToleranceMs = 50;

/** When the lock was taken or released, on the clock of the run. `error` is an errno name. */
interface LockAction {
  atMs: number;
  error: string | null;
}

interface LockProgram {
  /** When the program exited unexpectedly, on the clock of the run; null if it did not. */
  endedMs(): number | null;
  stop(timeoutMs: number): Promise<void>;
}

/** The client that holds the lock. `taken` and `release` wait for its answer, and may throw TimeoutError. */
interface LockHolder extends LockProgram {
  mountOptions(): string | null;
  taken(timeoutMs: number, signal: AbortSignal): Promise<LockAction>;
  release(timeoutMs: number, signal: AbortSignal): Promise<LockAction>;
}

/** The client that tries to get the lock. */
interface LockContender extends LockProgram {
  readonly tries: readonly LockTry[];
  /**
   * Starts a new attempt, after any attempt in progress. Returns null if the program exits meanwhile.
   * @throws TimeoutError
   */
  tryNow(timeoutMs: number, signal: AbortSignal): Promise<LockTry | null>;
}

export async function startLockHolder(
  machine: WriterMachine,
  path: string,
  runStartMs: number,
): Promise<LockHolder> {
  let mountOptions: string | null = null;
  let taken: LockAction | undefined;
  let released: LockAction | undefined;
  const command = await machine.stream(commandFor('lock-holder', machine, path), (line, hostMs) => {
    const [, mount] = /^M (\S*)$/.exec(line) ?? [];
    if (mount !== undefined) mountOptions = mount;
    const answer = parseLockLine(line);
    if (answer === undefined || answer.what === 'T') return;
    const action = {
      atMs: toHostMs(machine, answer.endMs, hostMs) - runStartMs,
      error: answer.result === '-' ? null : answer.result,
    };
    if (answer.what === 'H') taken = action;
    else released = action;
  });
  return {
    ...programOf(command, runStartMs),
    mountOptions: () => mountOptions,
    taken: (timeoutMs, signal) =>
      untilSeen(`${machine.name} to lock ${path}`, () => taken, timeoutMs, signal),
    release: (timeoutMs, signal) => {
      command.write('release\n');
      return untilSeen(`${machine.name} to release the lock`, () => released, timeoutMs, signal);
    },
  };
}

export async function startLockContender(
  machine: WriterMachine,
  path: string,
  runStartMs: number,
): Promise<LockContender> {
  const tries: LockTry[] = [];
  const command = await machine.stream(commandFor('lock-contender', machine, path), (line, hostMs) => {
    const answer = parseLockLine(line);
    if (answer?.what !== 'T') return;
    const endMs = toHostMs(machine, answer.endMs, hostMs) - runStartMs;
    tries.push({ startMs: endMs - (answer.endMs - answer.startMs), endMs, result: answer.result });
  });
  const program = programOf(command, runStartMs);
  return {
    ...program,
    tries,
    tryNow: (timeoutMs, signal) => {
      const askedMs = labClock.nowMs() - runStartMs - clockToleranceMs;
      // Skip the attempts that are already answered, because the clock tolerance could otherwise match one of
      // them.
      const answered = tries.length;
      command.write('try\n');
      const newAttempt = (): LockTry | null | undefined =>
        tries.slice(answered).find((each) => each.startMs >= askedMs) ??
        (program.endedMs() === null ? undefined : null);
      return untilSeen(`${machine.name} to try the lock`, newAttempt, timeoutMs, signal);
    },
  };
}

function programOf(command: RunningCommand, runStartMs: number): LockProgram {
  let endedMs: number | null = null;
  let stopping = false;
  void command.ended.then(() => {
    if (!stopping) endedMs = labClock.nowMs() - runStartMs;
  });
  return {
    endedMs: () => endedMs,
    stop: async (timeoutMs) => {
      stopping = true;
      await command.stop(timeoutMs);
    },
  };
}

/**
 * Parses a line of output: `H` (lock taken), `R` (released) or `T` (attempt). Times are on the client's
 * monotonic clock.
 */
export function parseLockLine(
  line: string,
): { what: 'H' | 'R' | 'T'; startMs: number; endMs: number; result: string } | undefined {
  const [, what, start, end, result] =
    /^([HRT]) (\d+\.\d+) (\d+\.\d+) (-|refused|granted|disputed|[A-Z][A-Z0-9]*)$/.exec(line) ?? [];
  if (what !== 'H' && what !== 'R' && what !== 'T') return undefined;
  return { what, startMs: Number(start), endMs: Number(end), result: result ?? '' };
}

function commandFor(name: 'lock-holder' | 'lock-contender', machine: WriterMachine, path: string): string {
  return `exec ${perlCommand(clientProgram(name), machine.name, path, tryEveryMs, lifetimeSeconds)}`;
}

/**
 * Converts a time of the client's clock to host time. Returns the line's arrival time if the clock was not
 * read yet.
 */
function toHostMs(machine: WriterMachine, guestMs: number, hostMs: number): number {
  return machine.monotonicClock.toHost(guestMs)?.hostMs ?? hostMs;
}

async function untilSeen<T>(
  awaited: string,
  poll: () => T | undefined,
  timeoutMs: number,
  signal: AbortSignal,
): Promise<T> {
  const pollOnce = (): PollResult<T> => {
    const value = poll();
    return value === undefined ? { done: false, state: 'no answer' } : { done: true, value };
  };
  return await waitFor(awaited, pollOnce, { timeoutMs, everyMs: 50, signal });
}
