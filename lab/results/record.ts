import { z } from 'zod';
import { Application } from './clients/applications.ts';
import { ClusterFacts, phaseTimerFields } from './cluster/cluster-facts.ts';
import { Inspections } from './cluster/inspection.ts';
import { traitsOfWorkload } from './clients/workloads.ts';
import { FailingStretch, Samples } from './clients/stall.ts';
import { TimelineEvent } from './events/timeline.ts';
import { Proviso, TwinFacts } from './cluster/twin-facts.ts';
import { highest } from './figures.ts';
import { Harm } from './harms.ts';
import { Measurement, noLimitTerm } from './measurement.ts';
import { FaultEffects } from './events/fault-effects.ts';

export { Samples };

/** Version of the record's schema. lab migrates older records and rejects newer ones. */
export const recordSchema = 21;

export const Verdict = z.enum(['pass', 'fail', 'unknown']);
export type Verdict = z.infer<typeof Verdict>;

export const RunKind = z.enum(['built', 'project', 'real']);
export type RunKind = z.infer<typeof RunKind>;

/** A part of a stall. The seconds of all observed phases add up to the stall, to the millisecond. */
export const Phase = z.strictObject({
  /** E.g. `detect`. */
  name: z.string(),
  /** null if its end was not observed. */
  seconds: z.number().nonnegative().nullable(),
  /** Whether its end was observed. */
  observed: z.boolean(),
  startMs: z.number().nullable(),
  endMs: z.number().nullable(),
  /** Earlier phases that were not observed. Their time is included. */
  includes: z.array(z.string()),
  /** The event that ended the phase, and its source. */
  evidence: z.string(),
  /** Accuracy of its length. */
  uncertaintyMs: z.number().nonnegative(),
  /** The id of its cause, e.g. `failed-action`. It is absent if the cause is not known. */
  cause: z.string().optional(),
  ...phaseTimerFields,
});
export type Phase = z.infer<typeof Phase>;

/** The shortest stall, from the settings. Only older records also have a range, from earlier runs. */
export const Prediction = z.strictObject({
  /** The shortest stall that the timers allow. */
  floorSeconds: z.number().nonnegative(),
  /** null without earlier runs. */
  expectedSeconds: z.number().nonnegative().nullable(),
  /** The expected range. */
  band: z
    .strictObject({ fromSeconds: z.number().nonnegative(), toSeconds: z.number().nonnegative() })
    .nullable(),
  /** What the expected stall consists of, or the shortest stall if there are no earlier runs. */
  terms: z.array(z.strictObject({ name: z.string(), seconds: z.number(), from: z.string() })),
  /** How many earlier runs were used. */
  records: z.int().nonnegative(),
  /** A description of those runs. */
  basis: z.string(),
});
export type Prediction = z.infer<typeof Prediction>;

/** The longest stall that passes. */
const Budget = z.strictObject({
  seconds: z.number().positive(),
  /** The terms that add up to the budget, and where each term comes from. */
  terms: z.array(
    z.strictObject({
      name: z.string(),
      seconds: z.number().nonnegative(),
      from: z.string(),
      /** The phases that this term covers. */
      phases: z.array(z.string()).optional(),
    }),
  ),
});

/** The longest stall of one client in a window. */
const StallOfClient = z.strictObject({
  client: z.string(),
  seconds: z.number().nonnegative(),
  /** The last acknowledgement, plus the interval of the writer. */
  startMs: z.number(),
  /** The next acknowledgement, or the end of the window. */
  endMs: z.number(),
  /** The stall lasted until the end of the window, so its length is a lower bound. */
  open: z.boolean(),
  /** Set for a client of an additional service; overrides the window's budget. */
  budget: Budget.optional(),
});

/** A part of the run in which clients may stall for one reason. */
export const Window = z.strictObject({
  /** E.g. `failover`, `failback`, `rejoin` or `outage`. */
  name: z.string(),
  title: z.string(),
  startMs: z.number(),
  endMs: z.number(),
  /** The longest stall of each client in the window. */
  stalls: z.array(StallOfClient),
  /** A client that the scenario broke, and that is therefore not measured. */
  without: z.string().optional(),
  /** The client of the first service that waited longest; null if no write was acknowledged. */
  worst: z.string().nullable(),
  /** The stall of that client. */
  stallSeconds: z.number().nonnegative().nullable(),
  phases: z.array(Phase),
  budget: Budget,
  /** null if the stall was not predicted, as on a real cluster. */
  prediction: Prediction.nullable(),
});
export type Window = z.infer<typeof Window>;

/** The result of reading the acknowledged writes back from one client or replica. */
export const ReadBack = z.strictObject({
  /** E.g. `client sv02` or `replica nfs01`. */
  reader: z.string(),
  /** The number of writes that the reader found. */
  records: z.int().nonnegative(),
  /** The number of acknowledged writes that the reader did not find. */
  lost: z.int().nonnegative(),
  /** The number of acknowledged writes that the reader found altered. */
  damaged: z.int().nonnegative(),
  /** First few sequence numbers that are lost or damaged. */
  examples: z.array(z.int()),
  /** All lost or damaged sequence numbers, as `[first, last]` ranges. Absent if they are not known. */
  missing: z.array(z.tuple([z.int(), z.int()])).optional(),
  /**
   * True if the reader is a replica that is not UpToDate. The writes that it lacks may still arrive, so they
   * do not count as lost.
   */
  cutOff: z.boolean().optional(),
});
export type ReadBack = z.infer<typeof ReadBack>;

/** What one client wrote, and whether it was kept. */
export const ClientResult = z.strictObject({
  name: z.string(),
  /** The service that it uses, if there are several. */
  service: z.string().optional(),
  /** The kind of its writer, e.g. `nfs-append`, `sql-commit`, `own-client` or `unknown`. */
  workload: z.string(),
  /** The client's longest stall in the first window, e.g. the failover; null if none was measured. */
  stallSeconds: z.number().nonnegative().nullable(),
  /** Writes that were started. */
  operations: z.int().nonnegative(),
  acknowledged: z.int().nonnegative(),
  /** The number of failed writes for each error, e.g. `EIO` or `HTTP503`. */
  errors: z.record(z.string(), z.int().positive()),
  /** The HTTP statuses with which a real web server answered before the fault. Any other one is an error. */
  healthyStatuses: z.array(z.int()).optional(),
  /**
   * Acknowledged writes that at least one reader did not find, ignoring replicas that are not UpToDate; null
   * if they could not be read back.
   */
  lost: z.int().nonnegative().nullable(),
  /** Like `lost`, but for writes that were found altered. */
  damaged: z.int().nonnegative().nullable(),
  /** Periods in which writes failed instead of waiting. */
  failing: z.array(FailingStretch),
  readBacks: z.array(ReadBack),
  samples: Samples,
  /** Restarts of the writer after a boot of the client, each with the index of the next write. */
  restarts: z.array(z.strictObject({ atMs: z.number(), operation: z.int().nonnegative() })).optional(),
});
export type ClientResult = z.infer<typeof ClientResult>;

/** What was broken, where and when. */
export const FaultResult = z.strictObject({
  name: z.string(),
  /** Absent if the fault states none. */
  effects: FaultEffects.optional(),
  node: z.string(),
  injectedAt: z.string().nullable(),
  provenAt: z.string().nullable(),
  /** When it was proven to be healed. */
  healedAt: z.string().nullable(),
  /** The same three moments on the clock of the run. */
  injectedMs: z.number().nullable(),
  provenMs: z.number().nullable(),
  healedMs: z.number().nullable(),
  /** What showed that the fault took effect. */
  proof: z.array(z.string()),
});
export type FaultResult = z.infer<typeof FaultResult>;

/** A period in which a node held the service. */
export const HoldingPeriod = z.strictObject({
  /**
   * How that was seen. `address`: the node had the service address, or in older records sent frames with it.
   * `announcement`: it announced the address by ARP. `service`: it sent data from the port of the service.
   * `replica`: it was primary in DRBD, or mounted a shared disk.
   */
  of: z.enum(['address', 'announcement', 'service', 'replica']),
  node: z.string(),
  /** The MAC address that was announced. A node may have several. */
  mac: z.string().optional(),
  /** The address, DRBD resource or mount point, if there are several. */
  subject: z.string().optional(),
  fromMs: z.number(),
  toMs: z.number(),
  /** The uncertainty of both times; set only in virtual time. */
  uncertaintyMs: z.strictObject({ from: z.number().nonnegative(), to: z.number().nonnegative() }).optional(),
});
export type HoldingPeriod = z.infer<typeof HoldingPeriod>;

/** Returns the holder of a period: a node, or one of its MAC addresses. */
export function holderOf({ node, mac }: { node: string; mac?: string | undefined }): string {
  return mac === undefined ? node : `${node} (${mac})`;
}

/** Returns the window with the longest stall; undefined if no client wrote in any window. */
export function worstOf<W extends { stallSeconds: number | null }>(windows: readonly W[]): W | undefined {
  const measured = windows.filter(({ stallSeconds }) => stallSeconds !== null);
  return highest(measured, ({ stallSeconds }) => stallSeconds ?? 0);
}

/** Returns the --max-stall of a run in seconds; undefined if its stall limits were calculated. */
export function maxStallIn({ windows }: { windows: readonly Window[] }): number | undefined {
  return windows.find(({ budget }) => budget.terms[0]?.name === 'max-stall')?.budget.seconds;
}

/** Returns false for a window of a measurement without --max-stall. */
export const hasLimit = ({ budget }: Pick<Window, 'budget'>): boolean =>
  budget.terms[0]?.name !== noLimitTerm;

/** The state in which the scenario left the cluster. */
export const FinalState = z.strictObject({
  /** The nodes that hold the service; several in a split brain. */
  active: z.array(z.string()),
  /** The node that should hold it, according to the settings. */
  expectedActive: z.string(),
  /** Each of the stack's health conditions. `problem` says what is wrong if one does not hold. */
  health: z.array(
    z.strictObject({ what: z.string(), ok: z.boolean(), found: z.string(), problem: z.string().optional() }),
  ),
  /** null if the replicas could not be compared. */
  replicas: z.strictObject({ method: z.string(), identical: z.boolean(), found: z.string() }).nullable(),
});
export type FinalState = z.infer<typeof FinalState>;

/**
 * The random wait before the first fault, which makes repeated runs hit different moments of the heartbeat
 * interval.
 */
export const FaultDelay = z.strictObject({
  /** Determines the wait, together with the scenario and `run`. */
  seed: z.int().nonnegative(),
  /** The number of this run, from 1. */
  run: z.int().positive(),
  /** The total number of runs. */
  of: z.int().positive(),
  heartbeatIntervalMs: z.number().nonnegative(),
  /** From 0 to the interval. */
  waitMs: z.number().nonnegative(),
});
export type FaultDelay = z.infer<typeof FaultDelay>;

const cpuShare = { fromMs: z.number(), toMs: z.number(), share: z.number().nonnegative() };

/** Signs of a busy host. Shares of CPU time are between 0 and 1. */
export const Load = z.strictObject({
  /** Programs in the guests and in the fabric that wake up every `everyMs`. */
  watchdogs: z.array(
    z.strictObject({
      /** A node, or `fabric`. */
      of: z.string(),
      everyMs: z.number().positive(),
      wakes: z.int().nonnegative(),
      worstLateMs: z.number().nonnegative(),
    }),
  ),
  /** Each time that one of these timing probes woke up later than its reporting threshold. */
  late: z.array(z.strictObject({ of: z.string(), atMs: z.number(), lateMs: z.number().nonnegative() })),
  /** The share of CPU time that the hypervisor took from this host. */
  steal: z.array(z.strictObject({ ...cpuShare })),
  /** The share of CPU time that other programs used, and the share that was idle; null if unknown. */
  others: z.array(z.strictObject({ ...cpuShare, idle: z.number().nonnegative() })).nullable(),
});
export type Load = z.infer<typeof Load>;

/** A file lock that one client held through the run, while another one tried to get it. */
export const NfsLock = z.strictObject({
  /** null without NFS. */
  holder: z.string().nullable(),
  /** null without a second client. */
  contender: z.string().nullable(),
  /** `local`: the mount keeps locks on the client. `none`: the clients mount no NFS. */
  outcome: z.enum(['kept', 'lost', 'local', 'none', 'unknown']),
  /** The reason for the outcome, in one sentence. */
  reason: z.string(),
  takenMs: z.number().nullable(),
  /** When the contender first got the lock while the holder still held it. */
  lostMs: z.number().nullable(),
  releasedMs: z.number().nullable(),
  /**
   * The contender's requests. `result`: `refused`, `granted`, `disputed` (F_GETLK and F_SETLK disagree), or
   * an errno name.
   */
  tries: z.array(z.strictObject({ startMs: z.number(), endMs: z.number(), result: z.string() })),
});
export type NfsLock = z.infer<typeof NfsLock>;

/** The result of one check. The message states the measurements behind the verdict. */
export const CheckResult = z.strictObject({
  name: z.string(),
  verdict: Verdict,
  message: z.string(),
  /** The harm that a failure shows; absent if the check has not failed, or states none. */
  harm: Harm.optional(),
  /** Set if this result summarises the checks of one service. */
  service: z.string().optional(),
});
export type CheckResult = z.infer<typeof CheckResult>;

const HealthyLine = z.strictObject({ node: z.string(), text: z.string() });
export type HealthyLine = z.infer<typeof HealthyLine>;

/** Everything that is known about a run. Checks and reports read nothing else. */
export const RunRecord = z.strictObject({
  /** The version of this format. */
  schema: z.literal(recordSchema),
  /** The name of the run, unique in its folder. */
  id: z.string(),
  /** Where it ran: on a cluster that lab has built, on a user's Vagrant project, or on a real cluster. */
  kind: RunKind,
  /** Present for a trial of a tuning, which lab ends on purpose after its first window. */
  isTrial: z.literal(true).optional(),
  stack: z.string(),
  edition: z.enum(['period', 'current']),
  provider: z.string(),
  /**
   * E.g. `kvm`, `tcg`, `virtual`, or `real` for a real cluster. Do not compare runs with different
   * accelerators.
   */
  accelerator: z.string(),
  /** The cluster, and when it was provisioned; null if it did not come up. */
  lab: z.strictObject({ name: z.string(), createdAt: z.string() }).nullable(),
  /** Present if the stack is the twin of a user's cluster. */
  twin: TwinFacts.optional(),
  /** What the verdict rests on, besides the user's files; absent if there is nothing. */
  restsOn: z.array(Proviso).optional(),
  /** What lab has seen of a real cluster or a Vagrant project. */
  measurement: Measurement.optional(),
  cluster: ClusterFacts,
  /** The arguments of `lab scenario` that repeat the run; absent if there are none, as for a real cluster. */
  rerun: z.strictObject({ scenario: z.string(), stack: z.string(), set: z.array(z.string()) }).optional(),
  scenario: z.string(),
  /** The scenario in a few words. */
  title: z.string(),
  /** The result of all checks. */
  verdict: Verdict,
  /** What went wrong with the test setup, if anything. The first line is the reason. */
  broken: z.string().nullable(),
  /** Present if the worker process of the run died. This is not a failure of the cluster. */
  workerDied: z.literal(true).optional(),
  /** When the clock of the run was 0. */
  startedAt: z.string(),
  durationMs: z.number().nonnegative(),
  /** All settings of the stack. If they have no `system` key, the guests ran Debian 12. */
  settings: z.record(z.string(), z.union([z.string(), z.number(), z.boolean()])),
  /** The random wait before the first fault; null if there was none. */
  blow: FaultDelay.nullable(),
  /**
   * The longest stall in the first window, e.g. the failover; null if none was measured. A later window may
   * have a longer one.
   */
  stallSeconds: z.number().nonnegative().nullable(),
  clients: z.array(ClientResult),
  /** The user's own client and the load, if there was one. */
  applications: z.array(Application).optional(),
  /** Set if the writer could hide a loss: up to this many writes per client. */
  unseenLoss: z.int().positive().optional(),
  /** In the order of their injection. */
  faults: z.array(FaultResult),
  /** The phases of the first window. */
  phases: z.array(Phase),
  /** In order of time. */
  windows: z.array(Window),
  /** The periods in which each node held the address, the service or the primary role. */
  tenures: z.array(HoldingPeriod),
  final: FinalState.nullable(),
  checks: z.array(CheckResult),
  events: z.array(TimelineEvent),
  /**
   * Additional log lines that a report may quote. If absent, they are read from the log files in the run's folder.
   */
  logs: z.array(TimelineEvent).optional(),
  /** One line for each kind of problem that a node had logged before the run, while the cluster was healthy. */
  healthyLogs: z.array(HealthyLine).optional(),
  /** Present if the machines were inspected during an outage. */
  inspections: Inspections.optional(),
  /** The uncertainty of each node's clock offset. */
  clocks: z.array(z.strictObject({ node: z.string(), readings: z.int(), uncertaintyMs: z.number() })),
  /** For each node, the versions of its system, kernel, modules and packages. */
  versions: z.record(z.string(), z.record(z.string(), z.string())),
  /**
   * The host: `os`, `cpu`, `cores`, `memoryMib`. Its load: `loadAverage`, `busy`, `steal`. Versions: `node`,
   * `qemu`, `libvirt`, `virtualbox`, `vagrant`, `box`. `image` is the hash of the definition of the system
   * image, and `imageBuild` names its build. `frames` says whether the fabric or the guests saw the network.
   * In virtual time, `mips` and `flushMs` are the modelled hardware, and `observer` is the version of lab's
   * monitoring commands, which affect the guests' timing.
   */
  host: z.record(z.string(), z.string()),
  /** null if the host's load was not monitored, as in virtual time. */
  load: Load.nullable(),
  /** null if locks were not checked. */
  locks: NfsLock.nullable(),
  /** Files beside the record: logs, consoles, captures. */
  files: z.array(z.string()),
});
export type RunRecord = z.infer<typeof RunRecord>;

export type Losses = Partial<Pick<ClientResult, 'lost' | 'damaged'>>;
/** Counts the acknowledged writes that are missing or damaged. */
export const lossOf = ({ lost, damaged }: Losses): number => (lost ?? 0) + (damaged ?? 0);
export const hasLoss = (clients: readonly Losses[]): boolean => clients.some(lossOf);

/** Returns false for a client that only connects, and for the user's own. lab knows no data of theirs. */
export const writesData = (
  { workload }: Pick<ClientResult, 'workload'>,
  { twin }: Pick<RunRecord, 'twin'>,
): boolean => (twin === undefined ? traitsOfWorkload(workload).writesData : twin.writes);

/** Returns true if no client of a run writes data. */
export function onlyConnects(record: Pick<RunRecord, 'twin' | 'clients'>): boolean {
  const { twin, clients } = record;
  if (twin !== undefined) return !twin.writes;
  return clients.length > 0 && !clients.some((client) => writesData(client, record));
}
