import { createHash } from 'node:crypto';
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { headlineOf } from '../../../reports/hunt/words.ts';
import { findingsIn, grouped, shrunk } from '../../campaigns/hunt/findings.ts';
import { outcomeOf } from '../../campaigns/hunt/outcome.ts';
import { search } from '../../campaigns/hunt/search.ts';
import { stepInWords, type Step } from '../../results/hunt-steps.ts';
import {
  findingName,
  tryName,
  type Violation,
  type Hunt,
  type Outcome,
  type Try,
} from '../../results/hunt.ts';
import { cannotComeUp } from '../../run/run-once.ts';
import type { LabSpec } from '../../run/spec.ts';
import { InfrastructureError } from '../../util/errors.ts';
import type { Progress } from '../../util/progress.ts';
import { loadScenario } from '../load/own-scenario.ts';
import { stepsFileText } from '../../campaigns/hunt/steps-file.ts';
import { saveHunt, writeFindings } from './hunt-folder.ts';
import type { Runner } from '../workers/runner.ts';

interface HuntedCluster {
  spec: LabSpec;
  runner: Runner;
}

export interface HuntRig {
  folder: string;
  jobs: number;
  shrinks: boolean;
  cluster: HuntedCluster;
  /** Returns the same cluster with settings that should prevent these harms, if any are known. */
  advise: (violations: Violation[]) => Promise<(HuntedCluster & { setting: string }) | undefined>;
  progress: Progress;
  signal: AbortSignal;
}

/** Searches, and then shrinks and confirms each finding. `hunt` has all that is known so far, also if this throws. */
export async function runHunt(hunt: Hunt, rig: HuntRig): Promise<void> {
  const slots = slotsFor(rig.jobs);
  const run = stepsRunner(hunt, rig, slots);
  const [beganMs, before] = [performance.now(), hunt.seconds];
  const tries: (Try | undefined)[] = [];
  let number = 0;
  hunt.isComplete = false;
  try {
    await search(
      hunt,
      {
        run: async (steps) => {
          const outcome = await run(`try ${++number}`, steps);
          hunt.seconds = before + Math.round((performance.now() - beganMs) / 1000);
          return outcome;
        },
        goesOn: async (steps, next) => {
          await slots.untilFree();
          const hasTime = before + (performance.now() - beganMs) / 1000 < (hunt.limit.seconds ?? Infinity);
          return next <= (hunt.limit.tries ?? Infinity) && (hasTime || keyOf('', steps) in hunt.runs);
        },
      },
      tries,
    );
  } finally {
    // A lower limit or another release may not choose the earlier tries again. Their findings still count.
    const both = [...hunt.tries, ...tries.filter((each) => each !== undefined)];
    hunt.tries = [...new Map(both.map((each) => [keyOf('', each.steps), each])).values()];
    hunt.findings = findingsIn(hunt.tries);
  }
  if (rig.shrinks)
    hunt.findings = grouped(
      await all(
        hunt.findings.map((each, n) => shrunk(each, (steps) => run(`shrink finding ${n + 1}`, steps))),
      ),
    );
  await writeFindings(rig.folder, hunt);
  const advised = await rig.advise(hunt.findings.map(({ harm }) => harm));
  await all(
    hunt.findings.flatMap((finding, n) => [
      run(`replay finding ${n + 1}`, finding.steps, findingName(n + 1)).then(async (replay) => {
        const first = hunt.runs[keyOf('', finding.steps)];
        // A run of another release has another digest, so it is repeated.
        const other =
          first?.recordSchema === replay.recordSchema
            ? first
            : await run(`repeat finding ${n + 1}`, finding.steps, 'again');
        if (other?.recordSchema === replay.recordSchema)
          finding.replay = { run: replay.run, isIdentical: replay.digest === other?.digest };
      }),
      advised &&
        run(
          `finding ${n + 1} with ${advised.setting}`,
          finding.steps,
          `with ${advised.setting}`,
          advised,
        ).then(({ harm = null, doubt, isMissed }) => {
          const why = isMissed ? 'a step missed its moment' : doubt;
          finding.remedy = { setting: advised.setting, harm, ...(why !== undefined && { doubt: why }) };
        }),
    ]),
  );
  hunt.isComplete = true;
}

/** Throws only once all have ended, so that their results are kept. */
async function all<T>(work: readonly (Promise<T> | undefined)[]): Promise<T[]> {
  const begun = work.filter((each) => each !== undefined);
  await Promise.allSettled(begun);
  return await Promise.all(begun);
}

const keyOf = (variant: string, steps: readonly Step[]): string =>
  createHash('sha256')
    .update(
      JSON.stringify([variant, steps.map((step) => [step.after, step.wait, step.do, step.on, step.with])]),
    )
    .digest('hex')
    .slice(0, 12);

/** Returns a function that runs steps, unless that was done before. The variant names other settings, or a finding. */
function stepsRunner(
  hunt: Hunt,
  { folder, cluster, progress, signal }: HuntRig,
  slots: Slots,
): (title: string, steps: Step[], variant?: string, on?: HuntedCluster) => Promise<Outcome> {
  const begun = new Map<string, Promise<Outcome>>();
  let saving = Promise.resolve();
  const measure = async (
    title: string,
    steps: Step[],
    variant: string,
    { spec, runner }: HuntedCluster,
  ): Promise<Outcome> => {
    signal.throwIfAborted();
    const own = join(folder, 'runs', keyOf(variant, steps));
    // The run of a finding goes to the results, where lab replay and lab explain look for it.
    const isFinding = variant.startsWith('finding');
    const file = isFinding ? join(folder, `${variant}.yaml`) : join(own, `${tryName}.yaml`);
    if (!isFinding) {
      await mkdir(own, { recursive: true });
      await writeFile(file, stepsFileText(steps));
    }
    const outcome = await progress.step(`${title}: ${steps.map(stepInWords).join('; ')}`, async (inner) => {
      const options = { outDirectory: isFinding ? dirname(folder) : own, progress: inner, signal };
      const { record, directory } = await runner.run(spec, await loadScenario(file), options);
      if (cannotComeUp(record) && spec === cluster.spec)
        throw new InfrastructureError(record.broken ?? '', `its logs are in ${directory}`);
      const found = outcomeOf(record, steps);
      if (isFinding || (found.harm ?? found.doubt ?? found.excused) !== undefined)
        await runner.writePage(record, directory);
      else await rm(own, { recursive: true });
      if (found.harm !== undefined) inner.note(headlineOf(found.harm));
      return found;
    });
    hunt.runs[keyOf(variant, steps)] = outcome;
    await (saving = saving.then(() => saveHunt(folder, hunt)));
    return outcome;
  };
  return (title, steps, variant = '', on = cluster) => {
    const key = keyOf(variant, steps);
    const known = hunt.runs[key];
    // An inconclusive run is repeated, because its cause, such as a full disk, may be gone when the hunt resumes.
    if (known !== undefined && known.doubt === undefined) return Promise.resolve(known);
    const outcome = begun.get(key) ?? slots.use(() => measure(title, steps, variant, on));
    begun.set(key, outcome);
    return outcome;
  };
}

type Slots = ReturnType<typeof slotsFor>;

/** Limits the number of runs at a time. */
function slotsFor(jobs: number) {
  const running = new Set<Promise<unknown>>();
  const oneEnds = (): Promise<unknown> => Promise.race(running).catch(() => undefined);
  return {
    untilFree: async () => {
      while (running.size >= jobs) await oneEnds();
    },
    use: async (work: () => Promise<Outcome>) => {
      while (running.size >= jobs) await oneEnds();
      const begun: Promise<Outcome> = work().finally(() => running.delete(begun));
      running.add(begun);
      return await begun;
    },
  };
}
