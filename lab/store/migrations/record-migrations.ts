import { z } from 'zod';
import { noClusterFacts } from '../../results/cluster/cluster-facts.ts';
import { recordSchema, RunRecord } from '../../results/record.ts';
import { withUsualCalls } from './older-calls.ts';
import { withNewerDetails } from './older-details.ts';
import { withDirections, withEffectsOfNames } from './older-effects.ts';
import { withGuessedFacts } from './older-facts.ts';
import { withGapsStated } from './older-gaps.ts';
import { withKindAndHarms } from './older-kinds.ts';
import { OlderRecord } from './older-record.ts';

/*
 * What each version of the record has added:
 *
 *  2: `blow` (how long `lab` waited before the first fault), `load` (how busy the host was), `prediction`,
 *     `shorten` (advice), `budget.terms[].phases`
 *  3: `locks`, `mac` (MAC addresses in ARP frames); ARP and traffic as evidence in `tenures` (when each
 *     server was active)
 *  4: `load.others` (CPU time of other programs)
 *  5: `cutOff`, which marks a replica that is not UpToDate
 *  6: `lab` (name and provisioning time)
 *  7: `twin` (facts about your own cluster)
 *  8: `missing` (the lost writes), `health[].problem`, `tenures[].uncertaintyMs`, `unseenLoss`
 *  9: `clients[].service`, `stalls[].budget`, `twin.sharedDisk`
 * 10: `logs`; further fields of events, phases, clients and checks; `twin.findings`
 * 11: `twin.statements` (lines of your files), `events[].value` (e.g. of a node attribute)
 * 12: `applications` (own client and load), `twin.noDisk`
 * 13: `cluster` (what an explanation must know about it), `inspections`, `rerun`, `phases[].cause`,
 *     `twin.definitions`
 * 14: `measurement` (what only `lab measure` knows)
 * 15: the state of the fault command, HTTP statuses, and `notKnown` of inspections
 * 16: `effects` of faults and of their events
 * 17: `restsOn` (what a verdict on a twin rests on), `twin.timers`, `twin.standIns[].reliances`
 * 18: `effects.direction` of a one-way fault; `measurement.rpoSeconds`, `path` and `table` of targets, and
 *     your own client among `clients`; `healthyLogs`; more topics of `inspections`
 * 19: `measurement.cutShortBy`; `database` of targets (which servers answered, and their roles), and the
 *     schema in `table`
 * 20: these fields are always there: `clients[].workload`, `notKnown`, `twin.timers`, `twin.statements` and
 *     `twin.definitions`
 * 21: `kind`, `isTrial`, `checks[].harm`
 */

const Versioned = z.looseObject({ schema: z.int().min(1).lt(recordSchema) });

/**
 * Before version 8, each NFS write resent its whole page, which holds 32 writes. That could hide the loss of
 * up to 31.
 */
const hiddenByCache = 31;

const anyObject = z.looseObject({});

/**
 * Migrations, keyed by target version. Each parses a record of the previous version and returns the fields to
 * set.
 */
const migrations: Readonly<Record<number, z.ZodType<object>>> = {
  2: z.object({ windows: z.array(anyObject) }).transform(({ windows }) => ({
    windows: windows.map((window) => ({ ...window, prediction: null })),
    blow: null,
    load: null,
  })),
  3: anyObject.transform(() => ({ locks: null })),
  4: z
    .object({ load: anyObject.nullable() })
    .transform(({ load }) => ({ load: load && { ...load, others: null } })),
  6: anyObject.transform(() => ({ lab: null })),
  8: z
    .object({ settings: anyObject, locks: z.object({ outcome: z.string() }).nullable() })
    .transform(({ locks, settings }) => {
      const isNfs = locks === null ? 'nfs.mountOptions' in settings : locks.outcome !== 'none';
      return isNfs ? { unseenLoss: hiddenByCache } : {};
    }),
  13: anyObject.transform(() => ({ cluster: noClusterFacts })),
  // `withKindAndHarms` corrects it.
  21: anyObject.transform(() => ({ kind: 'built' })),
};

/**
 * Converts the JSON of an older record to the current schema. Fields that the older schema lacked are null or
 * absent, which means "not observed". Any other input is returned unchanged.
 */
function withNewerFields(json: unknown): unknown {
  const old = Versioned.safeParse(json).data;
  if (old === undefined) return json;
  const schema = old.schema + 1;
  const changed = migrations[schema]?.safeParse(old);
  return changed?.success === false ? json : withNewerFields({ ...old, schema, ...changed?.data });
}

/** What is derived once a record has today's fields. Each step uses the results of those before it. */
const derivations: readonly { since: number; derive: (record: OlderRecord) => OlderRecord }[] = [
  { since: 21, derive: withKindAndHarms },
  { since: 10, derive: withNewerDetails },
  { since: 16, derive: withEffectsOfNames },
  { since: 18, derive: withDirections },
  { since: 13, derive: withGuessedFacts },
  { since: 19, derive: withUsualCalls },
];

/** Parses the JSON of a record of this or an earlier version. */
export function parseAnyVersion(json: unknown): z.ZodSafeParseResult<RunRecord> {
  const stored = Versioned.safeParse(json).data;
  if (stored === undefined) return RunRecord.safeParse(json);
  const due = derivations.filter(({ since }) => stored.schema < since);
  const migrate = (older: OlderRecord): RunRecord =>
    withGapsStated(due.reduce((record, { derive }) => derive(record), older));
  return OlderRecord.transform(migrate).safeParse(withNewerFields(stored));
}
