import type { FenceTrial, Goal } from '../../results/tuning.ts';
import { detectionFor } from './detection.ts';
import type { ProofStep } from './proof.ts';
import type { Runs } from './runs.ts';
import { described, type Change, type Subject } from './subject.ts';
import { crashMoments } from './trials.ts';

/**
 * Shows what a fence device would buy a cluster that has none. That needs a twin of its own.
 * @param subject as it was given, so that it allows a shorter detection
 */
export async function tryFencing(
  { subject, steps, runs }: { subject: Subject; steps: readonly ProofStep[]; runs: Runs },
  { rideOutSeconds }: Goal,
  chosen: readonly Change[],
): Promise<FenceTrial | null> {
  const [crash, cut] = ['crash', 'cut'].map((role) => steps.find((each) => each.role === role)?.scenario);
  if (subject.fenceDevice === undefined || crash === undefined || cut === undefined) return null;
  const fenced = await subject.variant([...chosen, subject.fenceDevice]);
  const detection = detectionFor(fenced.spec, rideOutSeconds, subject);
  const changes = [subject.fenceDevice, ...(detection?.purpose === 'stall' ? [detection] : [])];
  const { spec } = await subject.variant([...chosen, ...changes]);
  const measured = await Promise.all([
    runs.measure({ title: 'try a fence device', spec, scenario: crash, trialAt: crashMoments[0] }),
    runs.measure({ title: `with a fence device: ${cut.name}`, spec, scenario: cut }),
  ]);
  return {
    changes: changes.map(described),
    crash: measured[0]?.outcome ?? null,
    cut: measured[1]?.outcome ?? null,
  };
}
