// What passes between a kind of target and the rest of a measurement.
import type { WriterData } from '../../probe.ts';
import type { DatabaseServers } from '../../results/measurement.ts';
import type { WriterProgram } from '../../run/writers/writer.ts';
import type { Endpoint } from '../kinds/url.ts';
import type { ClientMachine } from './client-machine.ts';
import type { Keeper } from './keeper.ts';
import type { Mount } from './mounts.ts';

/** How a client uses its target. Each kind of target returns this once it has shown that it works. */
export interface Usage {
  /** The kind of its writer in the record. */
  workload: string;
  /** Absent if only the user's own client runs. */
  program?: Omit<WriterProgram, 'intervalMs'>;
  /** The hosts that the target names. */
  endpoints: readonly Endpoint[];
  /** The address of the service at the start, if it has a single one. */
  address?: string | undefined;
  folder?: OwnFolder;
  table?: OwnTable;
}

/** What a kind of target gets to prepare a client. */
export interface OnClient {
  keeper: Keeper;
  machine: ClientMachine;
  /** The client in messages. */
  where: string;
  /** The name of the folder that it may create. */
  folderName: string;
  /** Call this before the thing exists, so that it is removed whenever lab dies. It replaces an earlier call. */
  removeAtEnd: (creation: Creation) => void;
  /** Call this before a connection to hosts that the target does not name. @throws UsageError */
  ensureAllowed: (hosts: readonly string[]) => Promise<void>;
  /** Tells the operator at once, so that it is known even if lab is killed. */
  announce: (text: string) => void;
}

/** Something that lab creates in a measurement. */
export interface Creation {
  /** E.g. `the folder /mnt/a on web1`. */
  title: string;
  /** A shell command that removes it, and succeeds if it is gone. */
  removal: string;
  /** For a thing on several servers: says where it may be left, from what that command has printed. */
  leftovers?: (output: readonly string[]) => string[];
}

/** What a measurement has shown besides the commits. */
export interface Course {
  beganMs: number;
  /** True if a name in the URL began to resolve differently. */
  hasNameChanged: boolean;
}

/** The new table into which a client commits. */
export interface OwnTable {
  /** With its schema. */
  name: string;
  onWriterLine: (line: string) => void;
  /** Asks the hosts for their roles at the end. Returns the primaries, if they are separate. @throws LabError */
  askHosts(signal: AbortSignal): Promise<string[]>;
  /** Returns the address or host name that each primary gives itself now. @throws LabError */
  primaries(signal: AbortSignal): Promise<string[]>;
  /** Returns its records, one per line, from a primary. @throws LabError */
  read(options: { timeoutMs: number; signal: AbortSignal }): Promise<string>;
  /** Call this if the last read has found every acknowledged commit. */
  noteNoLoss(written: WriterData, rows: string): void;
  servers(written: WriterData | undefined, course: Course): DatabaseServers;
  cautions(written: WriterData | undefined): string[];
}

/** The new folder below a target into which a client writes. */
export interface OwnFolder {
  /** The target's path. */
  parent: string;
  /** The target's device and inode, which change if it is unmounted. */
  parentIdentity: string;
  name: string;
  mount: Mount;
  /** False if the file system refuses O_DIRECT. */
  isDirect: boolean;
  bootId: string;
  user: string;
}
