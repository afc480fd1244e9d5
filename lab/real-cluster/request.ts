import type { Settings } from '../stack.ts';
import type { Progress } from '../util/progress.ts';
import type { Target } from './kinds/target.ts';
import type { Measured } from './measured-storage.ts';
import type { ServerAccess } from './servers/server-machine.ts';
import type { Server } from './targets.ts';

/** What the user has asked `lab measure` for. */
export interface MeasureRequest {
  targets: readonly Target[];
  servers: readonly Server[];
  access: ServerAccess;
  /** `probe.intervalMs`, and the settings of the user's own client. */
  settings: Settings;
  /** The same, with only the harmless words of commands. */
  shownSettings: Settings;
  /** The command that causes the fault; empty if the user does that by hand. */
  command: readonly string[];
  forMs: number | undefined;
  /** The recovery time objective. */
  maxStallSeconds: number | undefined;
  /** The recovery point objective; undefined if any loss fails. */
  rpoSeconds: number | undefined;
  /** How long a client goes on without a connection to lab. */
  offlineSeconds: number;
  name: string | undefined;
  note: string | undefined;
}

/** The folders on this computer. They depend on what is measured, because they must outlive its failure. */
export interface LocalFolders {
  /** @throws LabError if the results could not be saved after the fault */
  prepareResults(measured: Measured): Promise<void>;
  /** Creates a folder for output that may hold secrets, and returns its path. */
  makePrivate(measured: Measured): Promise<string>;
}

/** What a client is doing right now. */
export interface ClientStatus {
  name: string;
  state: 'working' | 'blocked' | 'unreachable' | 'lost';
  /** For a blocked client: for how long. */
  blockedMs: number;
  acknowledged: number;
  /** What `acknowledged` counts, e.g. `commit`. */
  operation: string;
}

/** The person who causes the fault, and watches the measurement. */
export interface Operator {
  progress: Progress;
  /** Before the measurement has begun, this abandons it. */
  abandon: AbortSignal;
  /** Called once all clients work. The result's `end` settles when the operator ends the measurement. */
  begin(): { end: Promise<'enter' | 'interrupt'> };
  /** Prints what the operator must know even if progress is not shown. */
  warn(text: string): void;
  show(clients: readonly ClientStatus[]): void;
  /**
   * Called when the measurement is over. The result fires if the operator does not want to wait for the rest.
   */
  conclude(): AbortSignal;
  /** The signals that lab has got since the measurement began, each with what it has ended. */
  signals: readonly { name: NodeJS.Signals; ended: 'measurement' | 'checks' }[];
}
