/** What a page tells its script about the run. All times are on the clock of the run. */
export interface RunData {
  durationMs: number;
  /** When the last write ended. */
  writesUntilMs: number;
  /** The command that replays the run; null if it cannot be replayed. */
  replay: string | null;
  servers: { server: string; states: { fromMs: number; words: string; look: string; details: string }[] }[];
  faults: { name: string; node: string; injectedMs: number; healedMs: number | null }[];
  clients: ClientWrites[];
}

/** The writes that the chart shows, in order of time. */
export interface ClientWrites {
  client: string;
  dueMs: number[];
  latencyMs: number[];
  /** By the index of the write. */
  error: Record<number, string>;
}

/** What the reader has chosen. A moment starts and ends at the same time. */
export interface Choice {
  startMs: number;
  endMs: number;
  /** The name of a phase. */
  name?: string;
}

/** A row of the table of events. */
export interface EventLine {
  atMs: number;
  source: string;
  /** Empty for an event that belongs to no machine. */
  node: string;
  /** The kind and the subject; empty for a line of a log. */
  label: string;
  text: string;
}
