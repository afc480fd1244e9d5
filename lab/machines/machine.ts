import type { Readable } from 'node:stream';
import type { ClockTrack } from './clock.ts';
import type { WallClock } from './wall-clock.ts';

export interface ExecOptions {
  /** Default 60 000. */
  timeoutMs?: number;
  signal?: AbortSignal | undefined;
  /** For the command's standard input. A stream is read until it or the command ends. */
  input?: string | Buffer | Readable | undefined;
  /** Gets output as it arrives; `stdout` and `stderr` of the result are then empty. */
  onOutput?: ((from: 'stdout' | 'stderr', chunk: Buffer) => void) | undefined;
  /** Do not throw when the status is not 0. */
  allowFailure?: boolean;
}

export interface ExecResult {
  stdout: string;
  stderr: string;
  /** null when a signal ended it. */
  status: number | null;
}

/** A command that keeps running on a node and whose lines arrive as they are printed. */
export interface RunningCommand {
  write(text: string): void;
  /**
   * Closes standard input and waits for the command to exit; closes the channel after timeoutMs. Returns the
   * exit status, or null if a signal ended the command or the connection was lost.
   */
  stop(timeoutMs: number): Promise<number | null>;
  /** Settles when the command ended for whatever reason, a lost connection included. */
  readonly ended: Promise<number | null>;
}

/** Runs commands on one node of a lab, over a connection that the faults of a scenario do not affect. */
export interface Machine {
  readonly name: string;
  /**
   * @throws CommandError when the status is not 0 and allowFailure is not set; TimeoutError;
   *   InfrastructureError when the connection is lost.
   */
  exec(command: string, options?: ExecOptions): Promise<ExecResult>;
  /**
   * `onLine` gets each line of standard output and the time of its arrival on the lab's clock (see labClock).
   */
  stream(command: string, onLine: (line: string, hostMs: number) => void): Promise<RunningCommand>;
  /** Writes a file with these permission bits; an existing file is replaced atomically. */
  upload(path: string, content: string | Buffer, mode: number): Promise<void>;
  download(path: string): Promise<Buffer>;
  /** The node's wall clock (CLOCK_REALTIME), from which its logs get their timestamps. */
  readonly wallClock: WallClock;
  /** The node's monotonic clock, which writers use; it starts again when the node boots. */
  readonly monotonicClock: ClockTrack;
  /** Reads both clocks `readings` times; the readings with the shortest round trip are used. */
  calibrate(readings: number): Promise<void>;
  /** Drops the connection; the next exec opens a new one. */
  disconnect(): void;
  /**
   * Marks the node as unreachable, with the reason. The connection is dropped, and every command fails at
   * once instead of after a timeout. `undefined` removes the mark.
   */
  setAway(reason: string | undefined): void;
}
