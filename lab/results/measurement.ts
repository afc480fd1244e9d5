import { z } from 'zod';

/** The scenario of a record from `lab measure`. */
export const measurementScenario = 'measurement';

/** The name of the only term in the budget of a measurement without `--max-stall`. */
export const noLimitTerm = 'no limit';

/**
 * `enter` and `interrupt`: the user pressed Enter, or lab got a signal such as Ctrl-C. `time`: its time was
 * up. `quiet`: nothing happened any more after the command. `blocked`: the clients did not come back. `lost`:
 * lab lost all clients.
 */
export const EndReason = z.enum(['enter', 'interrupt', 'time', 'quiet', 'blocked', 'lost']);
export type EndReason = z.infer<typeof EndReason>;

/** The command with which the operator caused the fault. */
export const FaultCommand = z.strictObject({
  /** `…` stands for words that are not known to be harmless. */
  text: z.string(),
  startedMs: z.number(),
  /** null if it was still running when lab ended. */
  endedMs: z.number().nullable(),
  /** null if it did not end, or if a signal ended it. */
  status: z.int().nullable(),
  /** Its last lines if there is no `outputFile`; otherwise empty. */
  output: z.array(z.string()),
  /** The private file that has its output, on the computer that ran lab. */
  outputFile: z.string().optional(),
  /** Its process id, if it or a process of its group was still running when lab ended. */
  runningPid: z.int().optional(),
});
export type FaultCommand = z.infer<typeof FaultCommand>;

/**
 * What a database server is. `replica`: it accepts writes, but replicates from another server.
 * `stopped-replica`: the same, but its replication is stopped. `outsider`: it has left its Galera cluster or
 * its replication group.
 */
export const ServerRole = z.enum(['primary', 'read-only', 'replica', 'stopped-replica', 'outsider']);
export type ServerRole = z.infer<typeof ServerRole>;

/** A database server that has acknowledged commits. */
export const AnsweringServer = z.strictObject({
  /** Its host in the URL, or else the address or name that it gives itself. */
  name: z.string(),
  /** E.g. its timeline or server id, and when it was started. */
  identity: z.string(),
  /** When it acknowledged the first of these commits. */
  fromMs: z.number(),
  /**
   * How it relates to the server before it; null for the first. `takeover`: it is another server. `restart`: it
   * is the same one, started again. `no-promotion`: the same database was started again, and nothing shows
   * that it is on another machine. `unclear`: lab cannot tell, e.g. because a disk may have moved.
   */
  change: z.enum(['takeover', 'restart', 'no-promotion', 'unclear']).nullable(),
});
export type AnsweringServer = z.infer<typeof AnsweringServer>;

/** What lab has found out about the servers of a database. */
export const DatabaseServers = z.strictObject({
  /** In the order in which they answered. */
  answering: z.array(AnsweringServer),
  /** The role of each host of the URL before and after the drill; null if it did not answer. */
  hosts: z.array(
    z.strictObject({
      host: z.string(),
      before: ServerRole.nullable(),
      after: ServerRole.nullable(),
      /** True if it was up at the end, but did not let lab ask for its role. */
      refusedLogin: z.boolean().optional(),
    }),
  ),
  /**
   * The hosts that were primaries at the end, if they did not replicate from each other; otherwise empty. null
   * if lab could not ask.
   */
  separatePrimaries: z.array(z.string()).nullable(),
});
export type DatabaseServers = z.infer<typeof DatabaseServers>;

const MeasuredTarget = z.strictObject({
  /** As the user wrote it, but for the hidden values of a URL. */
  target: z.string(),
  /** The name of its client in this record. */
  client: z.string(),
  /** The absolute path of a folder, if it is known. */
  path: z.string().optional(),
  /** The table that lab created in a database, with its schema if that is known. */
  table: z.string().optional(),
  /** The servers of a database, if they are known. */
  database: DatabaseServers.optional(),
  /** The mount that has the folder; absent for other targets. */
  mount: z.strictObject({ type: z.string(), source: z.string(), options: z.string() }).optional(),
  /** Set if lab lost the client. Its writes are then not among `clients`. */
  whyLost: z.string().optional(),
});

/** A server began to serve the clients. */
export const SeenTakeover = z.strictObject({
  /** null if none of the servers that lab followed had the service before. */
  from: z.string().nullable(),
  to: z.string(),
  atMs: z.number(),
});
export type SeenTakeover = z.infer<typeof SeenTakeover>;

export const Measurement = z.strictObject({
  /** The user's `--name` and `--note`. */
  name: z.string().nullable(),
  note: z.string().nullable(),
  targets: z.array(MeasuredTarget),
  /** The user's `--rpo`. Without it, any loss fails. */
  rpoSeconds: z.number().nonnegative().optional(),
  /** The servers whose journals were followed. */
  servers: z.array(z.strictObject({ name: z.string(), destination: z.string() })),
  /** null if the fault was caused by hand. */
  command: FaultCommand.nullable(),
  endedBy: EndReason,
  /** The signal that ended the measurement before its time, e.g. `SIGTERM`. */
  cutShortBy: z.string().optional(),
  takeovers: z.array(SeenTakeover),
  /** What may make the figures misleading, in whole sentences. */
  cautions: z.array(z.string()),
  /** What lab could not check, and why. */
  notChecked: z.array(z.strictObject({ what: z.string(), why: z.string() })),
  /** What lab could not remove from the clients, in whole sentences. */
  leftovers: z.array(z.string()),
});
export type Measurement = z.infer<typeof Measurement>;
