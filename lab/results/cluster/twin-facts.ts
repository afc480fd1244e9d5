import { z } from 'zod';

const place = { file: z.string(), line: z.int().positive() };

/** Something that may happen in a run. All fields that are set must hold; with none, it holds for every run. */
const Occasion = z.strictObject({
  /** An event of one of these kinds, or with one of these labels, happens once the measurement has begun. */
  events: z.array(z.string()).optional(),
  /** That event is about one of these servers or resources. */
  about: z.array(z.string()).optional(),
  /** A fault of this sort is in effect at that event. Without `events`, such a fault is injected. */
  fault: z.enum(['no-power', 'network', 'service']).optional(),
  /** A client waits for one of these causes. */
  causes: z.array(z.string()).optional(),
  /** The user has set a limit for the stall. */
  hasMaxStall: z.literal(true).optional(),
});
export type Occasion = z.infer<typeof Occasion>;

/** A way in which a stand-in can decide a verdict. */
const Reliance = z.strictObject({
  /** A few words, e.g. `a dummy`. */
  what: z.string(),
  /** What it replaces, e.g. `backup`. */
  instead: z.string().optional(),
  when: Occasion,
  /** It can turn a pass into a failure, rather than a failure into a pass. */
  isHarsher: z.literal(true).optional(),
});
export type Reliance = z.infer<typeof Reliance>;

/** A timer after which the cluster acts by itself. It belongs to the server on which it starts. */
const ClusterTimer = z.strictObject({
  /** The name of the setting. */
  setting: z.string(),
  seconds: z.number().positive(),
  starts: Occasion,
  /** The kinds or labels of the events that stop it, if they are about the same as `starts`. */
  stoppedBy: z.array(z.string()),
  /** An operator's command that contains this text stops it too. */
  stoppedByCommand: z.string().optional(),
});
export type ClusterTimer = z.infer<typeof ClusterTimer>;

/** A stand-in that a run has depended on, or a timer that was still running at its end. */
export const Proviso = z.strictObject({
  of: z.enum(['stand-in', 'timer']),
  text: z.string(),
  file: place.file.optional(),
  line: place.line.optional(),
  /** How much longer the timer had to run. */
  secondsLeft: z.number().optional(),
});
export type Proviso = z.infer<typeof Proviso>;

/**
 * A place where a twin differs from the user's cluster, because lab had to substitute something that it
 * cannot copy.
 */
const StandIn = z.strictObject({
  ...place,
  text: z.string(),
  /** Nearly every twin has this stand-in, so the audit prints it only with `--json`. */
  isRoutine: z.literal(true).optional(),
  /** How it can decide a verdict. The first entry that applies to a run counts. */
  reliances: z.array(Reliance).optional(),
});
export type StandIn = z.infer<typeof StandIn>;

/**
 * The line of a setting in the user's files. `before` and `after` are the text of the line on either side of
 * the value.
 */
const SettingLine = z.strictObject({ ...place, before: z.string(), after: z.string() });
export type SettingLine = z.infer<typeof SettingLine>;

/** A finding of the audit, which the run may or may not confirm. */
const KeptFinding = z.strictObject({
  id: z.string(),
  ...place,
  message: z.string(),
  remedy: z.string(),
  /** The servers, resources or values that it is about. */
  about: z.array(z.string()).optional(),
  /** The remedy as arguments of `--set`. */
  set: z.array(z.string()).optional(),
});
export type KeptFinding = z.infer<typeof KeptFinding>;

/** What a record keeps about a twin. */
export const TwinFacts = z.strictObject({
  /** The folder or archive with the user's files. */
  path: z.string(),
  /** False if the clients only connect or read. */
  writes: z.boolean(),
  /** The cluster's data is on a shared disk, so there are no replicas to compare. */
  sharedDisk: z.literal(true).optional(),
  /** The cluster stores no data at all. */
  noDisk: z.literal(true).optional(),
  standIns: z.array(StandIn),
  timers: z.array(ClusterTimer),
  /** The line of each setting, by its name. */
  lines: z.record(z.string(), SettingLine),
  /** Additional lines of the files, which reports may cite: rules, scripts and timers. */
  statements: z.array(z.strictObject({ ...place, text: z.string() })),
  /** Where each resource is defined, by the name that events use for it. */
  definitions: z.record(z.string(), z.strictObject(place)),
  /** The audit's findings on the files, as the settings have edited them. Absent without an audit. */
  findings: z.array(KeptFinding).optional(),
  /** The settings that differ from the files, as arguments of `--set`. */
  set: z.array(z.string()).optional(),
  /** The file of the user's own scenario. */
  scenarioFile: z.string().optional(),
});
export type TwinFacts = z.infer<typeof TwinFacts>;

export type Statement = TwinFacts['statements'][number];
/** The lines of one of the user's scripts, agents or units. */
export type Script = readonly Statement[];

export function lacksReplicas(twin: TwinFacts | undefined): boolean {
  return (twin?.sharedDisk ?? twin?.noDisk) === true;
}

export function standInText({ file, line, text }: StandIn): string {
  return `${file}:${line}: ${text}`;
}

/**
 * Returns the lines of the user's files that `change` (e.g. `deadtime=5`) affects, with the new values filled
 * in.
 */
export function changedLines(twin: TwinFacts | undefined, change: string): string[] {
  const values = new Map(
    [...change.matchAll(/([\w.-]+)=([^\s:]+)/g)].map(([, name = '', value = '']) => [name, value]),
  );
  // `warntime=0` is lab's shorthand for half of deadtime, so write the actual value for ha.cf.
  if (values.get('warntime') === '0') values.set('warntime', String(Number(values.get('deadtime')) / 2));
  return Object.entries(twin?.lines ?? {}).flatMap(([name, { file, line, before, after }]) => {
    const value = values.get(name);
    return value === undefined ? [] : [`${file}:${line}: ${before}${value}${after}`];
  });
}
