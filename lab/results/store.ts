import type { RunRecord } from './record.ts';
import type { RunSummary } from './run-summary.ts';

/** A run whose record cannot be read. Lists of runs mention it, and nothing changes or deletes it. */
export interface UnreadableRun {
  run: string;
  problem: string;
}

export interface StoreContents {
  /** In the order in which they were added, which does not depend on the clock. */
  runs: RunSummary[];
  unreadable: UnreadableRun[];
  /** Reasons why the index on disk could not be updated. The returned runs are correct anyway. */
  notes: string[];
}

/** Data that is stored with a run in addition to its record. */
interface RunExtras {
  /** Id of the night that the run belongs to; null for a manual run. */
  night: string | null;
  /** Texts to keep beside the record, by their path in the run's folder. */
  files: ReadonlyMap<string, string>;
}

/** Selects the runs to delete. A run is deleted if it meets all conditions and is not protected. */
export interface Retention {
  /** Only runs older than this are deleted. */
  olderThanDays?: number;
  /** This many of the newest runs are always kept. */
  keep?: number;
  /** The runs of this many of the newest nights are always kept. */
  keepNights: number;
}

export interface Pruning {
  remove: { run: string; why: string; bytes: number }[];
  /** Runs that meet the conditions, with the reason why they are kept. */
  protected: { run: string; why: string }[];
  /** Nights that have no runs left. */
  nights: string[];
  /** Folders that killed commands left behind while writing or deleting a run. */
  leftovers: string[];
}

/**
 * A results folder: runs, their records and the index of them. Several processes may use one at the same
 * time.
 */
export interface Store {
  readonly folder: string;
  read(): Promise<StoreContents>;
  summaries(): Promise<RunSummary[]>;
  /** @throws InfrastructureError if the record is invalid; HostError if it is missing */
  readRecord(run: string): Promise<RunRecord>;
  /** Creates the folder. @throws HostError if it cannot be written, or too little space is left for a run */
  makeReady(): Promise<void>;
  /**
   * Saves a run atomically.
   * @returns its folder, and a note if the index could not be updated; the next reader then corrects it
   * @throws HostError when it cannot be written, as on a full disk; no partial run is left behind
   */
  keep(record: RunRecord, extras?: Partial<RunExtras>): Promise<{ directory: string; note?: string }>;
  /**
   * Saves the facts of a run that has not been judged yet, like `keep`. `finish` must follow.
   * @returns its folder
   */
  begin(facts: RunRecord, files: RunExtras['files']): Promise<string>;
  /**
   * Replaces the facts of a run with its judged record, and adds it to the index.
   * @throws HostError; the facts are kept
   */
  finish(record: RunRecord, night: string | null): Promise<{ note?: string }>;
  /**
   * Adds a run to the index; its folder must already exist.
   * @throws HostError if the index cannot be written
   */
  add(record: RunRecord, night?: string | null): Promise<void>;
  /** Rebuilds the index from the folders of the runs. */
  rebuild(): Promise<StoreContents>;
  /**
   * Returns what would be removed; with `remove`, removes it.
   * @throws HostError if baseline.json cannot be read or a run cannot be removed
   */
  prune(retention: Retention, options: { remove: boolean }): Promise<Pruning>;
}
