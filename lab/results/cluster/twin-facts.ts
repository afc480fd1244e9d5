import { z } from 'zod';

const place = { file: z.string(), line: z.int().positive() };

/**
 * A place where a twin differs from the user's cluster, because lab had to substitute something that it
 * cannot copy.
 */
const StandIn = z.strictObject({
  ...place,
  text: z.string(),
  /** Nearly every twin has this stand-in, so the audit prints it only with `--json`. */
  isRoutine: z.literal(true).optional(),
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
  /** The line of each setting, by its name. */
  lines: z.record(z.string(), SettingLine),
  /** Additional lines of the files, which reports may cite: rules, scripts and timers. */
  statements: z.array(z.strictObject({ ...place, text: z.string() })).optional(),
  /** Where each resource is defined, by the name that events use for it. */
  definitions: z.record(z.string(), z.strictObject(place)).optional(),
  /** The audit's findings, except those that a changed setting may have fixed. Absent in older records. */
  findings: z.array(KeptFinding).optional(),
  /** The settings that differ from the files, as arguments of `--set`. */
  set: z.array(z.string()).optional(),
  /** The file of the user's own scenario. */
  scenarioFile: z.string().optional(),
});
export type TwinFacts = z.infer<typeof TwinFacts>;

export type Statement = NonNullable<TwinFacts['statements']>[number];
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
