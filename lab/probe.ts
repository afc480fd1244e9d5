import type { Lab } from './provider.ts';
import type { Sample } from './results/clients/stall.ts';

/** What the clients do while a scenario runs. `lab` has a writer for each kind. */
export type Workload = FileAppend | HttpPut | SqlCommit | Connect;

/**
 * Each operation appends a record to the client's own file in `directory`, which must exist on the client.
 * Writes bypass the client's cache (O_DIRECT and O_DSYNC).
 */
export interface NfsAppend {
  kind: 'nfs-append';
  directory: string;
  intervalMs: number;
}

/** Like `NfsAppend`, but on a Samba share. */
export interface SmbAppend extends Omit<NfsAppend, 'kind'> {
  kind: 'smb-append';
}

/**
 * Like `NfsAppend`, but to a file system on a block device of the client, such as an iSCSI disk. Each record
 * has its own sector.
 */
export interface BlockAppend extends Omit<NfsAppend, 'kind'> {
  kind: 'block-append';
}

export type FileAppend = NfsAppend | SmbAppend | BlockAppend;

/**
 * Each operation writes a record to the client's own file below `directory` on a web server, using PUT with
 * Content-Range.
 */
export interface HttpPut {
  kind: 'http-put';
  /** The addresses of the web server. They are assigned to the clients in turn. */
  addresses: readonly string[];
  port: number;
  directory: string;
  intervalMs: number;
  /** An operation that is not answered by then has failed. */
  timeoutMs: number;
  /** The writer reads every Nth record back with GET. 0 turns that off. */
  readEvery: number;
}

/** Commits one row per operation, to a table of the writer's own. */
export interface SqlCommit {
  kind: 'sql-commit';
  /** Empty. */
  directory: string;
  intervalMs: number;
  /** Returns the arguments of commit-writer.pl for the writer with this path. */
  argumentsFor(path: string): Promise<string[]>;
}

/**
 * Opens one connection per operation, and writes nothing. With `http`, it waits for the answer to a request.
 */
export interface Connect {
  kind: 'connect';
  http: boolean;
  address: string;
  port: number;
  /** Empty. */
  directory: string;
  intervalMs: number;
  /** An operation that is not answered by then has failed. */
  timeoutMs: number;
}

/**
 * A record (the data of one write) that was acknowledged, and so must be there when the data is read back.
 */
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
  /**
   * One entry for each restart of the writer after a client reboot: the time on the run's clock, and the
   * number of the first operation. Absent if the writer was never restarted.
   */
  restarts?: readonly { atMs: number; sequence: number }[];
  /** The HTTP statuses of the first answers, if later answers were compared with them. */
  healthyStatuses?: readonly number[];
  /** Set if the last operation never returned: the time at which lab stopped waiting for it. */
  abandonedMs?: number;
}

/** A program on a client that writes records at a fixed rate and reports each operation. */
export interface RunningWriter {
  readonly client: string;
  /** The number of acknowledged operations. */
  readonly acknowledged: number;
  /** When the last acknowledgement arrived, on the run's clock. */
  readonly lastAcknowledgedMs: number | undefined;
  /** The times of a second or more between two acknowledgements, as they arrived. Only for progress. */
  readonly silencesMs?: readonly number[];
  /**
   * Median latency of the latest operations, from their scheduled start to their acknowledgement. Undefined
   * until one is acknowledged.
   */
  readonly usualLatencyMs: number | undefined;
  /**
   * Time from when the last acknowledged operation was due until it was reported; undefined before the first
   * one.
   */
  readonly behindMs: number | undefined;
  /**
   * When operation 0 was due, on the run's clock; operation n is due n intervals later. Undefined until an
   * operation ends.
   */
  readonly firstDueMs: number | undefined;
  /** True if the program ended unexpectedly, i.e. before stop() or leave() was called. */
  readonly ended: boolean;
  /**
   * True if the writer ended after leave() and has not been restarted. Meanwhile, scenarios do not wait for
   * its writes.
   */
  readonly away: boolean;
  /**
   * Call this before injecting a fault on the client. From then on, the program may end and the client's
   * clock may be reset.
   */
  leave(): void;
  /**
   * Starts the program again if a reboot of the client has ended it; it continues with the next record of the
   * same file.
   */
  restart(): Promise<void>;
  /**
   * Waits for the operation in progress, and ends the program. With `hurry`, an operation that hangs is soon
   * given up.
   */
  stop(options?: { hurry: boolean }): Promise<WriterData>;
}

/**
 * Starts the writer of a workload on a client.
 * @param runStartMs the host time at which the run's clock reads zero
 */
export type StartWriter = (
  lab: Lab,
  client: string,
  workload: Workload,
  runStartMs: number,
) => Promise<RunningWriter>;
