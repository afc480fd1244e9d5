import { z } from 'zod';

const Version1 = z.looseObject({
  schema: z.literal(1),
  windows: z.array(z.looseObject({})),
});
const Version3 = z.looseObject({ schema: z.literal(3), load: z.looseObject({}).nullable() });
const Version7 = z.looseObject({
  schema: z.literal(7),
  settings: z.looseObject({}),
  locks: z.looseObject({ outcome: z.string() }).nullable(),
});

/** The NFS writer of these versions wrote through the client's cache, which sent a page of 32 records again with each new one. */
const hiddenByCache = 31;

/**
 * The JSON of a record of an older schema in the shape of this one. What the older one did not hold is null, which means
 * that it was not observed. Anything else comes back as it is.
 *
 * 1 to 2: `blow`, `load` and the `prediction` of each window are new; `shorten` of phases and `phases` of budget terms are
 * optional.
 * 2 to 3: `locks` is new; `mac` of events and `tenures` is optional, and `tenures` have two more senses.
 * 3 to 4: `load.others` is new.
 * 4 to 5: `cutOff` of what was read back is optional.
 * 5 to 6: `lab` is new.
 * 6 to 7: `twin` is optional.
 * 7 to 8: `unseenLoss` marks the earlier NFS writer; `missing`, `problem` and `uncertaintyMs` of `tenures` are optional.
 * 8 to 9: `service` of clients, `budget` of stalls and `twin.sharedDisk` are optional.
 * 9 to 10: `logs` and `twin.findings` are optional; events get their further fields in older-details.ts.
 * 10 to 11: `twin.statements` and `value` of events are optional.
 * 11 to 12: `applications` and `twin.noDisk` are optional.
 */
export function withNewerFields(json: unknown): unknown {
  const migrations = [
    version2,
    raise(3, { locks: null }),
    version4,
    raise(5),
    raise(6, { lab: null }),
    raise(7),
    version8,
    raise(9),
    raise(10),
    raise(11),
    raise(12),
  ];
  return migrations.reduce((record, migrate) => migrate(record), json);
}

/** Returns the migration to a version that at most adds fields to the record itself. */
function raise(schema: number, added = {}): (json: unknown) => unknown {
  return (json) => {
    const old = z.looseObject({ schema: z.literal(schema - 1) }).safeParse(json);
    return old.success ? { ...old.data, schema, ...added } : json;
  };
}

function version2(json: unknown): unknown {
  const old = Version1.safeParse(json);
  if (!old.success) return json;
  const windows = old.data.windows.map((window) => ({ ...window, prediction: null }));
  return { ...old.data, schema: 2, windows, blow: null, load: null };
}

function version4(json: unknown): unknown {
  const old = Version3.safeParse(json);
  if (!old.success) return json;
  const load = old.data.load === null ? null : { ...old.data.load, others: null };
  return { ...old.data, schema: 4, load };
}

function version8(json: unknown): unknown {
  const old = Version7.safeParse(json);
  if (!old.success) return json;
  const { locks, settings } = old.data;
  const isNfs = locks === null ? 'nfs.mountOptions' in settings : locks.outcome !== 'none';
  return { ...old.data, schema: 8, ...(isNfs ? { unseenLoss: hiddenByCache } : {}) };
}
