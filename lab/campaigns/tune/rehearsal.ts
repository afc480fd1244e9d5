// Tries the change plan of a variant, and its undo, on the running twin.
import type { RunRecord } from '../../results/record.ts';
import { failedChecks, type Outcome, type Rehearsal, type StageCost } from '../../results/tuning.ts';
import { sum } from '../../results/figures.ts';
import { newHarmIn } from './harm.ts';
import { rehearsedPlans, stageWindow, type RehearsedPlan } from '../../rehearsed-plan.ts';
import { applyRequest, type Measured, type Runs, hasFrozen } from './runs.ts';
import type { Variant } from './subject.ts';

type Judged = Pick<Rehearsal, 'verdict' | 'problem'>;

/**
 * The plan may cost these, and the page says so for each stage. Where the service ends up is no harm either: it may
 * have begun on another server than in the runs of the unchanged cluster.
 */
const costChecks = /^(?:locks-kept|no-failed-operation|service-on-expected-node|service .*)$/;

/** Starts the three runs, or finds them. */
export async function rehearsalRuns(runs: Runs, { route, spec }: Variant): Promise<(Measured | undefined)[]> {
  if (route === undefined) return [];
  const apply = await runs.measure(applyRequest(route));
  if (apply === undefined || !hasFrozen(apply)) return [apply];
  const from = (unchanged: typeof spec) => ({
    spec: unchanged,
    after: { route, settings: unchanged.settings },
  });
  const others = await Promise.all([
    runs.measure({ title: 'rehearse the undo', scenario: route.undo, ...from(route.spec) }),
    runs.measure({
      title: 'reboot the changed twin',
      scenario: route.reboot,
      ...from(route.isWhole ? spec : route.spec),
    }),
  ]);
  return [apply, ...others];
}

/** @param crashes the runs in which a server of the unchanged cluster has crashed */
export async function rehearse(
  runs: Runs,
  variant: Variant,
  crashes: readonly Outcome[],
): Promise<Rehearsal | null> {
  const { route } = variant;
  if (route === undefined) return null;
  const [apply, undo, reboot] = await rehearsalRuns(runs, variant);
  if (apply?.outcome.cameUp === false) return null;
  const { stages = [] } = rehearsedPlans.get(route.apply) ?? {};
  const judged = [judge(apply?.outcome, []), judgeUndo(undo, crashes), judgeReboot(reboot?.outcome)];
  const worst =
    judged.find(({ verdict }) => verdict === 'fail') ?? judged.find(({ verdict }) => verdict === 'unknown');
  return {
    ...(worst ?? { verdict: 'pass', problem: null }),
    isWhole: route.isWhole && apply !== undefined && hasFrozen(apply),
    apply: apply?.outcome ?? null,
    reboot: reboot?.outcome ?? null,
    undo: undo?.outcome ?? null,
    costs: apply === undefined ? [] : costsOf(apply.record, stages),
    undoCosts: undo === undefined ? [] : costsOf(undo.record, stages),
  };
}

/** The undo ends with a crash. If the unchanged cluster does not survive one, it need not do so now. */
function judgeUndo(undo: Measured | undefined, crashes: readonly Outcome[]): Judged {
  const hasCrashed =
    undo?.record.broken === null && undo.record.windows.some(({ name }) => name === 'failover');
  const neverResumes = crashes.some(({ isOpen }) => isOpen);
  return hasCrashed && neverResumes ? { verdict: 'pass', problem: null } : judge(undo?.outcome, crashes);
}

/** The unchanged cluster was not rebooted, so nothing shows that the plan has caused any other harm of this run. */
function judgeReboot(outcome: Outcome | undefined): Judged {
  return judge(
    outcome && { ...outcome, checks: outcome.checks.filter(({ name }) => name === 'plan-works') },
    [],
  );
}

/** @param known runs whose harms the cluster has without the plan */
function judge(outcome: Outcome | undefined, known: readonly Outcome[]): Judged {
  if (outcome === undefined) return { verdict: 'unknown', problem: 'there was no time for all its runs' };
  const { scenario, broken } = outcome;
  const checks = outcome.checks.filter(({ name }) => !costChecks.test(name));
  const ofPlan = checks.find(({ name, verdict }) => name === 'plan-works' && verdict === 'fail');
  if (ofPlan !== undefined) return { verdict: 'fail', problem: ofPlan.message };
  if (broken !== null) return { verdict: 'unknown', problem: `${scenario} has no verdict: ${broken}` };
  const before = [{ ...outcome, checks: failedChecks(known) }];
  const harm = newHarmIn({ scenario, before, after: [{ ...outcome, checks }] });
  if (harm !== undefined) return { verdict: 'fail', problem: harm };
  const open = checks.find(({ verdict }) => verdict === 'unknown');
  return open === undefined
    ? { verdict: 'pass', problem: null }
    : { verdict: 'unknown', problem: `${scenario} has no verdict: ${open.message}` };
}

export function costsOf(
  { windows, clients, locks }: RunRecord,
  stages: RehearsedPlan['stages'],
): StageCost[] {
  const measured = windows.flatMap((window) => {
    const stage = stages.find(({ number }) => stageWindow(number) === window.name);
    return stage === undefined ? [] : { ...window, ...stage };
  });
  // A client may get another one's lock only some time after the restart that has freed it.
  const lostMs = locks?.outcome === 'lost' ? (locks.lostMs ?? Infinity) : undefined;
  const begun = lostMs === undefined ? [] : measured.filter(({ startMs }) => startMs <= lostMs);
  const isAfterLastStage = windows.some(
    ({ startMs }) => startMs > (measured.at(-1)?.startMs ?? 0) && startMs <= (locks?.lostMs ?? -1),
  );
  const suspect =
    begun.findLast(({ restartsService }) => restartsService) ?? (isAfterLastStage ? undefined : begun.at(-1));
  const isTested = locks?.outcome === 'kept' || locks?.outcome === 'lost';
  return measured.map((window) => {
    const { number, startMs, endMs, stallSeconds } = window;
    const errors = clients.map(
      ({ samples }) =>
        samples.endMs.filter((ms, n) => samples.error[n] !== null && ms >= startMs && ms <= endMs).length,
    );
    const isKept = isTested && (suspect === undefined || startMs < suspect.startMs);
    const otherwise = window === suspect && !isAfterLastStage ? 'lost' : 'untested';
    return {
      stage: number,
      stallSeconds: stallSeconds ?? 0,
      errors: sum(errors),
      locks: isKept ? 'kept' : otherwise,
    };
  });
}
