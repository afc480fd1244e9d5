import { z } from 'zod';

const OlderRecord = z.looseObject({ schema: z.int().min(1).max(11) });

/** Before version 8, each NFS write resent its whole page of 32 records, which could hide the loss of up to 31. */
const hiddenByCache = 31;

const anyObject = z.looseObject({});

/** For each version that needs new fields: what it reads from a record of the version before, and the fields that it sets. */
const changes: Readonly<Record<number, z.ZodType<object>>> = {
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
};

/**
 * Converts the JSON of an older record to the current schema. Fields that the older schema lacked are null or absent, which means "not
 * observed". Any other input is returned unchanged.
 *
 * 1 to 2: `blow`, `load` and the `prediction` of each window are new; `shorten` of phases and `phases` of budget terms are
 * optional.
 * 2 to 3: `locks` is new; `mac` of events and `tenures` is optional, and `of` in `tenures` has two more values.
 * 3 to 4: `load.others` is new.
 * 4 to 5: `cutOff` of what was read back is optional.
 * 5 to 6: `lab` is new.
 * 6 to 7: `twin` is optional.
 * 7 to 8: `unseenLoss` marks the earlier NFS writer; `missing`, `problem` and `uncertaintyMs` of `tenures` are optional.
 * 8 to 9: `service` of clients, `budget` of stalls and `twin.sharedDisk` are optional.
 * 9 to 10: `logs` and `twin.findings` are optional; events get their additional fields in older-details.ts.
 * 10 to 11: `twin.statements` and `value` of events are optional.
 * 11 to 12: `applications` and `twin.noDisk` are optional.
 */
export function withNewerFields(json: unknown): unknown {
  const old = OlderRecord.safeParse(json).data;
  if (old === undefined) return json;
  const schema = old.schema + 1;
  const changed = changes[schema]?.safeParse(old);
  return changed?.success === false ? json : withNewerFields({ ...old, schema, ...changed?.data });
}
