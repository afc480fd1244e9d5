import { z } from 'zod';
import { InfrastructureError } from '../util/errors.ts';
import { reasonOf } from '../util/input/strict-schema.ts';
import { parseAnyVersion } from './migrations/record-migrations.ts';
import { recordSchema, type RunRecord } from '../results/record.ts';

/** Reads a record from parsed JSON. @throws InfrastructureError if its schema is newer, or it is not valid */
export function recordOf(json: unknown, origin: string): RunRecord {
  const version = z.looseObject({ schema: z.number() }).safeParse(json);
  if (version.success && version.data.schema > recordSchema)
    throw new InfrastructureError(
      `${origin}: schema ${version.data.schema} is newer than this version of lab supports (${recordSchema})`,
      'update lab',
    );
  const parsed = parseAnyVersion(json);
  if (!parsed.success)
    throw new InfrastructureError(`${origin}: not a valid record: ${reasonOf(parsed.error)}`);
  return parsed.data;
}
