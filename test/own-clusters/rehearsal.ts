// Runs the change plan for some files on their twin, without the rest of a tuning.
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect } from 'chai';
import { rehearsedPlans, type RehearsedPlan } from '../../lab/rehearsed-plan.ts';
import { openRuns } from '../../lab/campaigns/tune/runs.ts';
import type { Change } from '../../lab/campaigns/tune/subject.ts';
import { estimateTimeLeft } from '../../lab/campaigns/tune/time-left.ts';
import { openTuningFolder } from '../../lab/campaigns/tune/tuning-folder.ts';
import { labRequest } from '../../lab/cli/labs/request.ts';
import type { CliContext } from '../../lab/cli/program.ts';
import { filesSubject } from '../../lab/cli/tune/files-subject.ts';
import { withRunner } from '../../lab/cli/workers/runner.ts';
import type { Progress } from '../../lab/util/progress.ts';
import { workFolder } from '../e2e/rig.ts';
import type { Files } from './files.ts';

/** With LAB_REHEARSAL_FOLDER, the twins and the runs are kept, and the steps are printed. */
const kept = process.env['LAB_REHEARSAL_FOLDER'];
const cwd = kept ?? workFolder;

function say(text: string): void {
  if (kept !== undefined) process.stdout.write(`${new Date().toISOString().slice(11, 19)} ${text}\n`);
}
const progress: Progress = {
  note: say,
  step: (title, work) => {
    say(title.slice(0, 100));
    return work(progress);
  },
};

/** Opens the variant of these files that has their remedies and recipes, and these settings. */
async function variantOf(name: string, files: Files, set: string[]) {
  const path = join(cwd, name);
  for (const [file, text] of Object.entries(files)) {
    mkdirSync(dirname(join(path, file)), { recursive: true });
    writeFileSync(join(path, file), text);
  }
  const { stdin, stdout, stderr } = process;
  const env = { ...process.env, LAB_PROVIDER: 'qemu' };
  const context: CliContext = {
    cwd,
    env,
    stdin,
    stdout,
    stderr,
    signal: new AbortController().signal,
    exitWith: () => undefined,
  };
  const small = ['drbd.size=32', 'probe.intervalMs=200'];
  const { spec, givenSettings } = await labRequest(
    context,
    { name: 'tune', time: 'virtual', colour: false },
    { stack: path, set: small },
  );
  const subject = await filesSubject(
    { spec, path, givenSettings, copies: join(cwd, `copies-${name}`) },
    context,
  );
  const settings = set.map((each): Change => ({ change: each, set: [each], purpose: 'stall' }));
  return { context, variant: await subject.variant([...subject.changes, ...settings]) };
}

type Variant = Awaited<ReturnType<typeof variantOf>>['variant'];
type Work<T> = (opened: {
  runs: ReturnType<typeof openRuns>;
  variant: Variant;
  plan: RehearsedPlan;
}) => Promise<T>;

export async function withPlan<T>(name: string, files: Files, set: string[], work: Work<T>): Promise<T> {
  const { context, variant } = await variantOf(name, files, set);
  const plan = rehearsedPlans.get(variant.route?.apply ?? expect.fail('no route')) ?? expect.fail('no plan');
  const place = { home: variant.spec.home, inWorkers: false, keepsClusters: true };
  return await withRunner(context, place, async (runner) => {
    const runs = openRuns({
      runner,
      folder: await openTuningFolder(join(cwd, 'lab-results'), name),
      usualLab: undefined,
      jobs: 1,
      limitSeconds: undefined,
      rideOutSeconds: null,
      timeLeft: estimateTimeLeft(1),
      progress,
      signal: context.signal,
    });
    return await work({ runs, variant, plan }).finally(() => runs.end({ isFinished: false }));
  });
}
