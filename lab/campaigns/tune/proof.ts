import type { Comparison, Side } from '../../results/tuning.ts';
import type { Scenario } from '../../scenario.ts';
import { withAssignments } from '../../stack/settings.ts';
import { startOf, type Measured, type Runs } from './runs.ts';
import { crashMoments } from './trials.ts';
import type { Variant } from './subject.ts';

export interface ProofStep {
  scenario: Scenario;
  role: Comparison['role'];
}

export interface ProofPlan {
  steps: readonly ProofStep[];
  pauseSeconds: number;
}

/** The runs of each step of the proof, for the cluster before or after the changes. */
export type ProofSide = Measured[][];

/** Returns an entry for each run of a step. The trials come first, because they get a new lab ready soonest. */
export function runsOf({ role }: ProofStep): { trialAt?: number }[] {
  return [...(role === 'crash' ? crashMoments.map((trialAt) => ({ trialAt })) : []), {}];
}

export function measureSide(
  runs: Runs,
  { steps, pauseSeconds }: ProofPlan,
  side: Side,
  variant: Variant,
): Promise<ProofSide> {
  const { spec, after } = startOf(variant);
  const paused = { ...spec, settings: withAssignments(spec, [`pause.seconds=${pauseSeconds}`]) };
  const measureStep = async (step: ProofStep): Promise<Measured[]> => {
    const { scenario, role } = step;
    const all = runsOf(step).map(({ trialAt }, n) =>
      runs.measure({
        title: `${side}: ${scenario.name}${trialAt === undefined ? '' : `, moment ${n + 1}`}`,
        spec: role === 'pause' ? paused : spec,
        after,
        scenario,
        trialAt,
      }),
    );
    return (await Promise.all(all)).filter((measured) => measured !== undefined);
  };
  return Promise.all(steps.map(measureStep));
}

export function compare({ steps }: ProofPlan, before: ProofSide, after: ProofSide): Comparison[] {
  const outcomes = (measured: Measured[] = []) => measured.map(({ outcome }) => outcome);
  return steps.map((step, n) => ({
    scenario: step.scenario.name,
    role: step.role,
    runs: runsOf(step).length,
    before: outcomes(before[n]),
    after: outcomes(after[n]),
  }));
}
