import {
  findingName,
  type Hunt,
  type HuntFinding,
  type Try,
  type Violation,
} from '../../results/hunts/hunt.ts';
import { awaitAll } from '../../util/concurrent.ts';
import { findingsIn, mergeByCause, minimiseFinding } from './findings.ts';
import { writeFindings } from './hunt-folder.ts';
import { search } from './search.ts';
import {
  keyOf,
  stepsRunner,
  type HuntedCluster,
  type StepsContext,
  type StepsRunner,
} from './steps-runner.ts';

export interface HuntContext extends StepsContext {
  /** If true, the steps that a finding does not need are removed after the search. */
  shrinks: boolean;
  /**
   * Returns the same cluster with settings that should prevent these violations; undefined if no such
   * settings are known.
   */
  remedyFor: (violations: Violation[]) => Promise<Remedy | undefined>;
}

interface Remedy extends HuntedCluster {
  setting: string;
}

/**
 * Searches, then shrinks and confirms each finding. Updates `hunt` in place, so the results so far are kept
 * even if this throws.
 */
export async function runHunt(hunt: Hunt, context: HuntContext): Promise<void> {
  const runner = stepsRunner(hunt, context);
  const { run } = runner;
  await searchInTime(hunt, runner);
  const shrink = (finding: HuntFinding, n: number): Promise<HuntFinding> =>
    minimiseFinding(finding, (steps) => run(`shrink finding ${n + 1}`, steps));
  if (context.shrinks) hunt.findings = mergeByCause(await awaitAll(hunt.findings.map(shrink)));
  await writeFindings(context.folder, hunt, context.headlineOf);
  const remedy = await context.remedyFor(hunt.findings.map(({ harm }) => harm));
  await awaitAll(
    hunt.findings.flatMap((finding, n) => [
      replayFinding(hunt, finding, n + 1, runner),
      remedy && tryRemedy(finding, n + 1, remedy, runner),
    ]),
  );
  hunt.isComplete = true;
}

/** Searches until the limit of the hunt is reached, and stores its tries and findings. */
async function searchInTime(hunt: Hunt, { run, untilFree }: StepsRunner): Promise<void> {
  // A merged hunt gets its full time again, to search what its missing shards should have searched.
  if (hunt.missingShards !== undefined) hunt.seconds = 0;
  delete hunt.missingShards;
  const beganMs = performance.now();
  const earlierSeconds = hunt.seconds;
  const tries: (Try | undefined)[] = [];
  let tryNumber = 0;
  hunt.isComplete = false;
  try {
    await search(
      hunt,
      {
        run: async (steps) => {
          const outcome = await run(`try ${++tryNumber}`, steps);
          hunt.seconds = earlierSeconds + Math.round((performance.now() - beganMs) / 1000);
          return outcome;
        },
        shouldContinue: async (steps, next) => {
          await untilFree();
          const hasTime =
            earlierSeconds + (performance.now() - beganMs) / 1000 < (hunt.limit.seconds ?? Infinity);
          // Past the time limit, continue only with tries whose outcome is already stored, as in a resumed
          // hunt.
          return next <= (hunt.limit.tries ?? Infinity) && (hasTime || keyOf('', steps) in hunt.runs);
        },
      },
      tries,
    );
  } finally {
    // Keep the stored tries too: a hunt resumed with a lower limit or another version of lab may not revisit
    // them all.
    const oldAndNew = [...hunt.tries, ...tries.filter((each) => each !== undefined)];
    hunt.tries = [...new Map(oldAndNew.map((each) => [keyOf('', each.steps), each])).values()];
    hunt.findings = findingsIn(hunt.tries);
  }
}

/** Runs a finding again, and notes whether it has the same digest. */
async function replayFinding(
  hunt: Hunt,
  finding: HuntFinding,
  number: number,
  { run }: StepsRunner,
): Promise<void> {
  const replay = await run(`replay finding ${number}`, finding.steps, findingName(number));
  const first = hunt.runs[keyOf('', finding.steps)];
  // Compare the replay with the first run. If their record schemas differ, the digests cannot be compared: use
  // a fresh run instead.
  const reference =
    first?.recordSchema === replay.recordSchema
      ? first
      : await run(`repeat finding ${number}`, finding.steps, 'again');
  if (reference.recordSchema === replay.recordSchema)
    finding.replay = { run: replay.run, isIdentical: replay.digest === reference.digest };
}

async function tryRemedy(
  finding: HuntFinding,
  number: number,
  remedy: Remedy,
  { run }: StepsRunner,
): Promise<void> {
  const variant = `with ${remedy.setting}`;
  const outcome = await run(`finding ${number} ${variant}`, finding.steps, variant, remedy);
  const { harm = null, doubt: inconclusiveReason, isMissed, excused } = outcome;
  const why = isMissed ? 'a step could not be executed' : inconclusiveReason;
  finding.remedy = { setting: remedy.setting, harm, ...(why !== undefined && { doubt: why }) };
  if (excused !== undefined) finding.remedy.excused = excused;
}
