import { mkdir, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { findingsIn, mergeByCause, minimiseFinding } from './findings.ts';
import { outcomeOf } from './outcome.ts';
import { search } from './search.ts';
import { stepInWords, type Step } from '../../results/hunts/hunt-steps.ts';
import {
  findingName,
  tryName,
  type Violation,
  type Hunt,
  type HuntFinding,
  type Outcome,
  type Try,
} from '../../results/hunts/hunt.ts';
import { cannotComeUp } from '../../run/record/came-up.ts';
import type { LabSpec } from '../../run/cluster/spec.ts';
import { InfrastructureError } from '../../util/errors.ts';
import type { Progress } from '../../util/progress.ts';
import type { Scenario } from '../../scenario.ts';
import { stepsFileText } from './steps-file.ts';
import { saveHunt, writeFindings } from './hunt-folder.ts';
import type { Runner } from '../workers/runner.ts';
import { awaitAll } from '../../util/concurrent.ts';
import { shortHash } from '../../util/ids/short-hash.ts';

interface HuntedCluster {
  spec: LabSpec;
  runner: Runner;
}

export interface HuntContext {
  folder: string;
  jobs: number;
  /** If true, the steps that a finding does not need are removed after the search. */
  shrinks: boolean;
  cluster: HuntedCluster;
  /**
   * Returns the same cluster with settings that should prevent these violations; undefined if no such
   * settings are known.
   */
  remedyFor: (violations: Violation[]) => Promise<(HuntedCluster & { setting: string }) | undefined>;
  /** Loads a file of steps as a scenario, in the same way as a worker will. */
  loadScenario: (file: string) => Promise<Scenario>;
  /** Describes a violation in one line. */
  headlineOf: (violation: Violation) => string;
  progress: Progress;
  signal: AbortSignal;
}

/**
 * Searches, then shrinks and confirms each finding. Updates `hunt` in place, so the results so far are kept
 * even if this throws.
 */
export async function runHunt(hunt: Hunt, context: HuntContext): Promise<void> {
  const slots = slotsFor(context.jobs);
  const run = stepsRunner(hunt, context, slots);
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
          await slots.untilFree();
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
  const shrink = (finding: HuntFinding, n: number): Promise<HuntFinding> =>
    minimiseFinding(finding, (steps) => run(`shrink finding ${n + 1}`, steps));
  if (context.shrinks) hunt.findings = mergeByCause(await awaitAll(hunt.findings.map(shrink)));
  await writeFindings(context.folder, hunt, context.headlineOf);
  const remedy = await context.remedyFor(hunt.findings.map(({ harm }) => harm));
  await awaitAll(
    hunt.findings.flatMap((finding, n) => [
      run(`replay finding ${n + 1}`, finding.steps, findingName(n + 1)).then(async (replay) => {
        const first = hunt.runs[keyOf('', finding.steps)];
        // Compare the replay with the first run. If their record schemas differ, the digests cannot be
        // compared: use a fresh run instead.
        const reference =
          first?.recordSchema === replay.recordSchema
            ? first
            : await run(`repeat finding ${n + 1}`, finding.steps, 'again');
        if (reference?.recordSchema === replay.recordSchema)
          finding.replay = { run: replay.run, isIdentical: replay.digest === reference?.digest };
      }),
      remedy &&
        run(`finding ${n + 1} with ${remedy.setting}`, finding.steps, `with ${remedy.setting}`, remedy).then(
          ({ harm = null, doubt: inconclusiveReason, isMissed, excused }) => {
            const why = isMissed ? 'a step could not be executed' : inconclusiveReason;
            finding.remedy = { setting: remedy.setting, harm, ...(why !== undefined && { doubt: why }) };
            if (excused !== undefined) finding.remedy.excused = excused;
          },
        ),
    ]),
  );
  hunt.isComplete = true;
}

function keyOf(variant: string, steps: readonly Step[]): string {
  const fields = steps.map((step) => [step.after, step.wait, step.do, step.on, step.with]);
  return shortHash(JSON.stringify([variant, fields]), 12);
}

/**
 * Returns a function that runs a sequence of steps, or returns the stored outcome if the sequence has run
 * before. `variant` tells runs of the same steps apart, e.g. `finding-1` for the replay of a finding. It is
 * '' for an ordinary try.
 */
function stepsRunner(hunt: Hunt, context: HuntContext, slots: Slots) {
  const { folder, cluster, loadScenario, headlineOf, progress, signal } = context;
  const started = new Map<string, Promise<Outcome>>();
  let saving = Promise.resolve();
  const measure = async (
    title: string,
    steps: Step[],
    variant: string,
    { spec, runner }: HuntedCluster,
  ): Promise<Outcome> => {
    signal.throwIfAborted();
    const runFolder = join(folder, 'runs', keyOf(variant, steps));
    // The run of a finding is stored in the results folder, where `lab replay` and `lab explain` look for it.
    const isFinding = variant.startsWith('finding');
    const file = isFinding ? join(folder, `${variant}.yaml`) : join(runFolder, `${tryName}.yaml`);
    if (!isFinding) {
      await mkdir(runFolder, { recursive: true });
      await writeFile(file, stepsFileText(steps));
    }
    const outcome = await progress.step(`${title}: ${steps.map(stepInWords).join('; ')}`, async (inner) => {
      const options = { outDirectory: isFinding ? dirname(folder) : runFolder, progress: inner, signal };
      const { record, directory } = await runner.run(spec, await loadScenario(file), options);
      if (cannotComeUp(record) && spec === cluster.spec)
        throw new InfrastructureError(record.broken ?? '', `its logs are in ${directory}`);
      const found = outcomeOf(record, steps);
      // Keep a try's files only if it broke something (`harm`), was inconclusive (`doubt`) or had unavoidable
      // harm (`excused`).
      if (isFinding || (found.harm ?? found.doubt ?? found.excused) !== undefined)
        await runner.writePage(record, directory);
      else await rm(runFolder, { recursive: true });
      if (found.harm !== undefined) inner.note(headlineOf(found.harm));
      return found;
    });
    hunt.runs[keyOf(variant, steps)] = outcome;
    await (saving = saving.then(() => saveHunt(folder, hunt)));
    return outcome;
  };
  return (title: string, steps: Step[], variant = '', on = cluster): Promise<Outcome> => {
    const key = keyOf(variant, steps);
    const stored = hunt.runs[key];
    // An inconclusive run is repeated, because its cause, such as a full disk, may be gone when the hunt
    // resumes.
    if (stored !== undefined && stored.doubt === undefined) return Promise.resolve(stored);
    const outcome = started.get(key) ?? slots.use(() => measure(title, steps, variant, on));
    started.set(key, outcome);
    return outcome;
  };
}

type Slots = ReturnType<typeof slotsFor>;

/** Limits the number of runs at a time. */
function slotsFor(jobs: number) {
  const running = new Set<Promise<unknown>>();
  const nextFinished = (): Promise<unknown> => Promise.race(running).catch(() => undefined);
  return {
    untilFree: async () => {
      while (running.size >= jobs) await nextFinished();
    },
    use: async (work: () => Promise<Outcome>) => {
      while (running.size >= jobs) await nextFinished();
      const started: Promise<Outcome> = work().finally(() => running.delete(started));
      running.add(started);
      return await started;
    },
  };
}
