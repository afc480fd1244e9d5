// All hunts have schema 1. The older ones lack fields, or have them only as part of a text.
import { z } from 'zod';
import { Situation, causeIds, causes, type Servers } from '../../results/hunts/hunt-ids.ts';
import { roles } from '../../results/hunts/hunt-steps.ts';
import { Hunt, HuntFinding, Moment, Outcome, Try, Violation } from '../../results/hunts/hunt.ts';

const situationPatterns: Record<Situation, RegExp> = {
  whole: /^active \| standby/,
  takeover: /primary/,
  resync: /resyncing/,
  fencing: /being fenced/,
  boot: /booting|joining/,
  'old-data': /old data|no disk/,
  'both-down': /down.*down/,
};

/** Derives `servers` from the text in `state`, unless it was stored. */
export function addMissingServers<T extends { state: string; servers?: Servers | undefined }>(
  stored: T,
): T & { servers: Servers } {
  const words = stored.state.replace(/, just before.*/, '');
  const situations = Situation.options.filter((each) => situationPatterns[each].test(words));
  const diskless = roles.filter((_, n) => words.split(' | ')[n]?.includes('no disk'));
  return { ...stored, servers: stored.servers ?? { words, situations, diskless } };
}

/** Derives `causeId` from the text in `cause`, unless it was stored. */
export function addMissingCauseId(stored: Violation): Violation {
  const causeId = stored.causeId ?? causeIds.find((id) => causes[id] === stored.cause);
  return causeId === undefined ? stored : { ...stored, causeId };
}

const StoredViolation = Violation.transform(addMissingCauseId);

const StoredOutcome = Outcome.extend({
  recordSchema: Outcome.shape.recordSchema.default(null),
  harm: StoredViolation.optional(),
  moments: z.array(Moment.partial({ servers: true }).transform(addMissingServers)),
});

const StoredTry = Try.partial({ servers: true })
  .extend({ outcome: StoredOutcome })
  .transform(addMissingServers);

const StoredFinding = HuntFinding.extend({
  harm: StoredViolation,
  remedy: HuntFinding.shape.remedy.unwrap().extend({ harm: StoredViolation.nullable() }).optional(),
});

/** Reads a hunt.json of any age. */
export const StoredHunt: z.ZodType<Hunt> = Hunt.extend({
  cluster: Hunt.shape.cluster.default(null),
  suspects: Hunt.shape.suspects.default([]),
  tries: z.array(StoredTry),
  findings: z.array(StoredFinding),
  runs: z.record(z.string(), StoredOutcome),
});
