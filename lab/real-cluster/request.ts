import type { Settings } from '../stack.ts';
import type { Progress } from '../util/progress.ts';
import type { ServerAccess } from './servers/server-machine.ts';
import type { Server, Target } from './targets.ts';

/** What the user has asked `lab measure` for. */
export interface MeasureRequest {
  targets: readonly Target[];
  servers: readonly Server[];
  access: ServerAccess;
  /** `probe.intervalMs`, and the settings of the user's own client. */
  settings: Settings;
  /** The command that causes the fault; empty if the user does that by hand. */
  command: readonly string[];
  forMs: number | undefined;
  maxStallSeconds: number | undefined;
  /** How long a client goes on without a connection to lab. */
  offlineSeconds: number;
  name: string | undefined;
  note: string | undefined;
}

/** What a client is doing right now. */
export interface ClientStatus {
  name: string;
  state: 'working' | 'blocked' | 'unreachable' | 'lost';
  /** For a blocked client: for how long. */
  blockedMs: number;
  acknowledged: number;
  onlyConnects: boolean;
}

/** The person who causes the fault, and watches the measurement. */
export interface Operator {
  progress: Progress;
  /** Before the measurement has begun, this abandons it. */
  abandon: AbortSignal;
  /** Called once all clients work. The result's `end` settles when the operator ends the measurement. */
  begin(): { end: Promise<'enter' | 'interrupt'> };
  show(clients: readonly ClientStatus[]): void;
  /**
   * Called when the measurement is over. The result fires if the operator does not want to wait for the rest.
   */
  conclude(): AbortSignal;
}
