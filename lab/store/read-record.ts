import { z } from 'zod';
import { InfrastructureError } from '../util/errors.ts';
import { reasonOf } from '../util/input/strict-schema.ts';
import { withUsualCalls } from './migrations/older-calls.ts';
import { withNewerDetails } from './migrations/older-details.ts';
import { withDirections, withEffectsOfNames } from './migrations/older-effects.ts';
import { withGuessedFacts } from './migrations/older-facts.ts';
import { withNewerFields } from './migrations/record-migrations.ts';
import { recordSchema, RunRecord } from '../results/record.ts';

/** Reads a record from parsed JSON. @throws InfrastructureError if its schema is newer, or it is not valid */
export function recordOf(json: unknown, origin: string): RunRecord {
  const version = z.looseObject({ schema: z.number() }).safeParse(json);
  if (version.success && version.data.schema > recordSchema)
    throw new InfrastructureError(
      `${origin}: schema ${version.data.schema} is newer than this version of lab supports (${recordSchema})`,
      'update lab',
    );
  const parsed = RunRecord.safeParse(withNewerFields(json));
  if (!parsed.success)
    throw new InfrastructureError(`${origin}: not a valid record: ${reasonOf(parsed.error)}`);
  const storedSchema = version.data?.schema ?? recordSchema;
  const detailed = storedSchema < 10 ? withNewerDetails(parsed.data) : parsed.data;
  const withEffects = storedSchema < 16 ? withEffectsOfNames(detailed) : detailed;
  const directed = storedSchema < 18 ? withDirections(withEffects) : withEffects;
  const withFacts = storedSchema < 13 ? withGuessedFacts(directed) : directed;
  return storedSchema < 19 ? withUsualCalls(withFacts) : withFacts;
}
