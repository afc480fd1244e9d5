import type { PlanStep } from '../../../lab/plans/plan.ts';
import type { WriterData } from '../../../lab/probe.ts';
import type { Budget, PhaseMarker, Setting, Settings, Takeover, Workload } from '../../../lab/stack.ts';
import type { Timing } from '../../../lab/stack/prediction.ts';
import type { Client } from '../machines.ts';

/** What the servers need before a kind of service can start. */
export interface Preparation {
  steps: PlanStep[];
  /** Commands for the first server, while it has the file systems mounted. */
  fill: string[];
}

type Writer = Pick<WriterData, 'client' | 'path'>;

/** How the records of the writers are read back. */
export interface Records {
  /** Prints those of a writer, on another client. */
  read(writer: Writer): string;
  /** The folder, file or device in which the servers keep them. */
  path: string;
  /** Prints a line of base64 for each writer, on a server. @param place a word for the shell: `path` in a snapshot of the replica */
  fromReplica(place: string, writers: readonly Writer[]): string;
}

/** How the clients use the measured service. Commands run on a client. */
export interface Usage {
  title: string;
  port: number;
  clients: Client[];
  settings: Setting[];
  validate?: (settings: Settings) => string[];
  /** Once the service runs. */
  steps(settings: Settings): PlanStep[];
  /** Gives a client the service again after its boot. */
  attach?: (client: string, settings: Settings) => string;
  /** Succeeds if the service works. */
  probe(client: string): string;
  workload(settings: Settings): Workload;
  /** Absent if the clients write nothing. */
  records?: Records;
  /** The phases from the start of the service to the next write. */
  phases(takeover: Takeover, settings: Settings): PhaseMarker[];
  terms(awaySeconds: number, takeover: Takeover, settings: Settings): Budget['terms'];
  timing(takeover: Takeover, settings: Settings): Timing['clients'];
}
