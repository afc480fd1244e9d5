import { z } from 'zod';

/**
 * What an inspection reads. `path` is the kernel's choice of a route between a client and the service. `edit`
 * has the changed lines of files, and `holder` what keeps each mounted disk busy.
 */
export const Topic = z.enum([
  // on every machine
  'address',
  'link',
  'route',
  'path',
  'neighbour',
  'firewall',
  'queue',
  'hosts',
  'file',
  // on servers
  'listening',
  'export',
  'mount',
  'full',
  'unit',
  'failed-unit',
  'process',
  'disk',
  'drbd',
  'enabled-unit',
  'edit',
  'holder',
  // from Pacemaker
  'cib',
  'failure',
  'fencing',
]);
export type Topic = z.infer<typeof Topic>;

export const serverTopics: readonly Topic[] = Topic.options.slice(
  Topic.options.indexOf('listening'),
  Topic.options.indexOf('cib'),
);
export const pacemakerTopics: readonly Topic[] = ['cib', 'failure', 'fencing'];

/**
 * Lines of text by topic. A topic is absent if its command failed, did not end in time, or printed too much.
 */
export const Answers = z.partialRecord(Topic, z.array(z.string()));
export type Answers = z.infer<typeof Answers>;

/** For each topic that has no answer, the reason. */
export const Reasons = z.partialRecord(Topic, z.string());
export type Reasons = z.infer<typeof Reasons>;

/** Stands in for the reason of a missing answer. */
export const noReason = 'no reason was recorded';

/** Something in Pacemaker's configuration or status that may keep a service from running. */
export const Suspect = z.strictObject({
  kind: z.enum(['failure', 'node-attribute', 'meta-attribute', 'property', 'location', 'dependency']),
  /**
   * The id of the constraint, or the name of the attribute or property. For a failure, it is the failed
   * operation.
   */
  name: z.string(),
  /** The value of the attribute or property. For a failure, it is the exit reason of the agent. */
  value: z.string().optional(),
  resource: z.string().optional(),
  /** Pacemaker's name for the server. */
  server: z.string().optional(),
});
export type Suspect = z.infer<typeof Suspect>;

/**
 * The answer of Pacemaker's scheduler: it leaves a service stopped, but would start it without these
 * suspects.
 */
export const Proof = z.strictObject({
  /** The address of the service. */
  address: z.string(),
  /** The id of its group, or else of its address. */
  service: z.string(),
  /** The resources of that group. */
  resources: z.array(z.string()),
  without: z.array(Suspect),
  /** The server on which the service would start. */
  startsOn: z.string(),
});
export type Proof = z.infer<typeof Proof>;

/** What the machines reported at one moment. The secrets that lab recognises are replaced. */
export const Inspection = z.strictObject({
  /** By machine. A machine is absent if it was down, or did not answer. */
  machines: z.record(z.string(), Answers),
  /** Pacemaker's view of the cluster; absent with other managers, or if Pacemaker did not answer. */
  pacemaker: Answers.optional(),
  /** Why answers are missing. */
  notKnown: z.strictObject({
    /** By machine. A machine that lab knew to be down was not asked, and is absent. */
    machines: z.record(z.string(), Reasons),
    pacemaker: Reasons.optional(),
    /** Why Pacemaker's scheduler could not be asked what keeps a service from running. */
    scheduler: z.string().optional(),
  }),
});
export type Inspection = z.infer<typeof Inspection>;

export const OutageInspection = Inspection.extend({
  /** When it began, on the clock of the run. */
  atMs: z.number(),
  proofs: z.array(Proof),
});
export type OutageInspection = z.infer<typeof OutageInspection>;

export const Inspections = z.strictObject({
  /** Taken when the cluster was frozen; null if that failed. */
  healthy: Inspection.nullable(),
  /** Taken when an outage had come to rest, or two servers were active, before any repair. */
  outages: z.array(OutageInspection),
});
export type Inspections = z.infer<typeof Inspections>;
