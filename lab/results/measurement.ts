import { z } from 'zod';

/** The scenario of a record from `lab measure`. */
export const measurementScenario = 'measurement';

/** The name of the only term in the budget of a measurement without `--max-stall`. */
export const noLimitTerm = 'no limit';

/**
 * `enter` and `interrupt`: the user pressed Enter or Ctrl-C. `time`: its time was up. `quiet`: nothing
 * happened any more after the command. `blocked`: the clients did not come back. `lost`: lab lost all
 * clients.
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
  /** Its last lines, in records before version 15; otherwise empty. */
  output: z.array(z.string()),
  /** The private file that has its output, on the computer that ran lab. */
  outputFile: z.string().optional(),
  /** Its process id, if it or a process of its group was still running when lab ended. */
  runningPid: z.int().optional(),
});
export type FaultCommand = z.infer<typeof FaultCommand>;

const MeasuredTarget = z.strictObject({
  /** As the user wrote it. */
  target: z.string(),
  /** The name of its client in this record. */
  client: z.string(),
  /** The absolute path of a folder. Absent before version 18. */
  path: z.string().optional(),
  /** The table that lab created in a database. */
  table: z.string().optional(),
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

/** What only a measurement of a real cluster has. */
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
  takeovers: z.array(SeenTakeover),
  /** What may make the figures misleading, in whole sentences. */
  cautions: z.array(z.string()),
  /** What lab could not check, and why. */
  notChecked: z.array(z.strictObject({ what: z.string(), why: z.string() })),
  /** What lab could not remove from the clients, in whole sentences. */
  leftovers: z.array(z.string()),
});
export type Measurement = z.infer<typeof Measurement>;
