import { z } from 'zod';
import { noClusterFacts } from '../../results/cluster/cluster-facts.ts';

const OlderRecord = z.looseObject({ schema: z.int().min(1).max(18) });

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
};

/**
 * Converts the JSON of an older record to the current schema. Fields that the older schema lacked are null or
 * absent, which means "not observed". Any other input is returned unchanged.
 *
 * Each version has added these fields:
 * 2: `blow` (the delay of the fault), `load`, `prediction` of windows, `shorten` of phases, and `phases` of
 * budget terms. 3: `locks`, `mac` of events and `tenures` (who held the service when), and two more values
 * for `of` in `tenures`. 4: `load.others`.
 * 5: `cutOff` of read-backs, which marks an outdated replica.
 * 6: `lab`.
 * 7: `twin`.
 * 8: `missing`, `problem`, `uncertaintyMs` of `tenures`, and `unseenLoss`, which marks the earlier NFS
 * writer. 9: `service` of clients, `budget` of stalls, and `twin.sharedDisk`.
 * 10: `logs`, `twin.findings`, and the fields of events that older-details.ts derives.
 * 11: `twin.statements`, and `value` of events.
 * 12: `applications` and `twin.noDisk`.
 * 13: `inspections`, `cause` of phases, and the fields that older-facts.ts guesses: `cluster`, `rerun` and
 * `twin.definitions`.
 * 14: `measurement`.
 * 15: `outputFile` and `runningPid` of its command, `healthyStatuses`, and `notKnown` of inspections.
 * 16: `effects` of faults and their events, which older-effects.ts derives.
 * 17: `restsOn`, `twin.timers`, and `reliances` of stand-ins.
 * 18: `direction` of effects, which older-effects.ts derives; `rpoSeconds` of a measurement, and `path` and
 * `table` of its targets; `healthyLogs`, and three topics of inspections.
 * 19: `cutShortBy` of a measurement, and `database` of its targets. older-calls.ts corrects an interval.
 */
export function withNewerFields(json: unknown): unknown {
  const old = OlderRecord.safeParse(json).data;
  if (old === undefined) return json;
  const schema = old.schema + 1;
  const changed = migrations[schema]?.safeParse(old);
  return changed?.success === false ? json : withNewerFields({ ...old, schema, ...changed?.data });
}
