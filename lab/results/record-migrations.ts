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

/** Before version 8, each NFS write resent its whole page of 32 records, which could hide the loss of up to 31. */
const hiddenByCache = 31;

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
  const migrations = [
    migration(2, Version1, ({ windows }) => ({
      windows: windows.map((window) => ({ ...window, prediction: null })),
      blow: null,
      load: null,
    })),
    bumpVersion(3, { locks: null }),
    migration(4, Version3, ({ load }) => ({ load: load && { ...load, others: null } })),
    bumpVersion(5),
    bumpVersion(6, { lab: null }),
    bumpVersion(7),
    migration(8, Version7, ({ locks, settings }) => {
      const isNfs = locks === null ? 'nfs.mountOptions' in settings : locks.outcome !== 'none';
      return isNfs ? { unseenLoss: hiddenByCache } : {};
    }),
    bumpVersion(9),
    bumpVersion(10),
    bumpVersion(11),
    bumpVersion(12),
  ];
  return migrations.reduce((record, migrate) => migrate(record), json);
}

type Migration = (json: unknown) => unknown;

/** Returns the migration to a version. A record that does not match `previous` is left unchanged. */
function migration<T extends object>(
  schema: number,
  previous: z.ZodType<T>,
  changes: (old: T) => object,
): Migration {
  return (json) => {
    const old = previous.safeParse(json);
    return old.success ? { ...old.data, schema, ...changes(old.data) } : json;
  };
}

/** Returns the migration to a version that only changes the version number and adds the top-level fields in `added`. */
function bumpVersion(schema: number, added = {}): Migration {
  return migration(schema, z.looseObject({ schema: z.literal(schema - 1) }), () => added);
}
