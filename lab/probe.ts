import type { Lab } from './provider.ts';
import type { Workload } from './stack.ts';
import type { Sample } from './results/stall.ts';

/** An acknowledged record, as it must be found when the data is read back. */
export interface LedgerEntry {
  sequence: number;
  /** CRC-32 (ISO 3309) of the payload, eight hex digits. */
  crc: string;
}

/** The results of a writer. They are kept on the host, so they survive a crash of the client. */
export interface WriterData {
  client: string;
  intervalMs: number;
  samples: readonly Sample[];
  /** Acknowledged records, in order. */
  ledger: readonly LedgerEntry[];
  /** Path of the records on the client. */
  path: string;
  /** For each restart after a reboot of the client, its time on the run's clock and its first operation. Absent if there were none. */
  restarts?: readonly { atMs: number; sequence: number }[];
}

/** A program on a client that writes records at a fixed rate and reports each operation. */
export interface RunningWriter {
  readonly client: string;
  /** Number of acknowledged operations, and when the last one arrived on the run's clock. */
  readonly acknowledged: number;
  readonly lastAcknowledgedMs: number | undefined;
  /** Median time of the latest acknowledged operations, from due to acknowledged; undefined before the first one. */
  readonly usualLatencyMs: number | undefined;
  /** Time from when the last acknowledged operation was due until it was reported; undefined before the first one. */
  readonly behindMs: number | undefined;
  /** When operation 0 was due, on the run's clock; operation n is due n intervals later. Undefined until one has ended. */
  readonly firstDueMs: number | undefined;
  /** True when the program ended before stop() was called, without a call of leave(). */
  readonly ended: boolean;
  /** True when the program ended after leave(), until restart(); nothing waits for this client's writes meanwhile. */
  readonly away: boolean;
  /** Call this before injecting a fault on the client. From then on, the program may end and the client's clock may be reset. */
  leave(): void;
  /** Starts the program again if a reboot of the client has ended it; it continues with the next record of the same file. */
  restart(): Promise<void>;
  stop(): Promise<WriterData>;
}

/**
 * Starts the writer of a workload on a client.
 * @param zeroMs host time of the run clock's zero
 */
export type StartWriter = (
  lab: Lab,
  client: string,
  workload: Workload,
  zeroMs: number,
) => Promise<RunningWriter>;

/** Earlier names of these types, which users' files may still import. */
export type ProbeData = WriterData;
export type RunningProbe = RunningWriter;
export type StartProbe = StartWriter;
