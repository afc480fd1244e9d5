import { noAcknowledgedWriteLost } from '../../checks/no-acknowledged-write-lost.ts';
import { shortSeconds } from '../../results/figures.ts';
import { failedChecks, worstOutcome, type Comparison, type Tuning } from '../../results/tuning.ts';

type Evidence = Pick<Tuning, 'goal' | 'proof' | 'flaws' | 'rehearsal'> & {
  /** Why the changes have no plan, although they need one. */
  whyNoPlan: string | undefined;
  /** What is worse with the changes, if lab could not find out why. */
  unexplained: string | undefined;
  acceptsSplitBrain: boolean;
  /** Why the timers do not allow the pause of the goal. */
  shortOfPause: string | undefined;
};

/** Says whether the goal is reached. Nothing counts as reached while a check fails, or a serious flaw remains. */
export function verdictOf(evidence: Evidence): Pick<Tuning, 'verdict' | 'reasons'> {
  const { rehearsal, whyNoPlan } = evidence;
  // A patch without its plan may keep the cluster from starting.
  if (rehearsal?.verdict === 'fail')
    return {
      verdict: 'unknown',
      reasons: [`The rehearsal of the plan has failed: ${rehearsal.problem ?? ''}`],
    };
  if (whyNoPlan !== undefined)
    return { verdict: 'unknown', reasons: [`lab has no plan for the running cluster. ${whyNoPlan}`] };
  const gaps = [...new Set(evidence.proof.flatMap(gapsIn))];
  if (evidence.unexplained !== undefined)
    gaps.push(
      `With the changes, ${firstClause(evidence.unexplained)}. lab could not find out which one causes that.`,
    );
  if (rehearsal?.verdict === 'unknown')
    gaps.push(`The rehearsal of the plan is incomplete: ${rehearsal.problem ?? ''}.`);
  if (gaps.length > 0) return { verdict: 'unknown', reasons: gaps };
  const isAccepted = ({ role, after }: Comparison): boolean =>
    evidence.acceptsSplitBrain && role === 'cut' && failedChecks(after).length > 0;
  const deciding = { ...evidence, proof: evidence.proof.filter((each) => !isAccepted(each)) };
  const reasons = [
    ...longStalls(deciding),
    evidence.shortOfPause,
    ...failures(deciding),
    ...seriousFlaws(evidence),
  ].filter((reason) => reason !== undefined);
  return { verdict: reasons.length === 0 ? 'pass' : 'fail', reasons };
}

/** Returns what keeps a comparison from proving anything. */
function gapsIn({ scenario, runs, before, after }: Comparison): string[] {
  if (before.length < runs || after.length < runs)
    return ['The time did not suffice for all runs of the proof.'];
  // If the unchanged cluster does not even start, it has passed no check that could get lost.
  const unsure = [
    ...before.filter(({ broken, cameUp }) => cameUp && broken !== null),
    ...after.filter(({ verdict }) => verdict === 'unknown'),
  ];
  return unsure.map(({ broken, cameUp, checks }) => {
    const check = checks.find(({ verdict }) => verdict === 'unknown');
    if (!cameUp) return `Nothing could be tried, because ${broken ?? ''}.`;
    return `A run of ${scenario} has no verdict: ${broken ?? check?.message ?? 'it has no checks'}.`;
  });
}

function longStalls({ goal: { maxStallSeconds }, proof }: Evidence): string[] {
  if (maxStallSeconds === null) return [];
  return proof.flatMap(({ scenario, after }) => {
    const { stallSeconds = null, isOpen = false } = worstOutcome(after) ?? {};
    if (stallSeconds === null || stallSeconds <= maxStallSeconds) return [];
    const length = `${isOpen ? 'at least ' : ''}${shortSeconds(stallSeconds)}`;
    return `Clients stall for ${length} in ${scenario}, and the goal is ${maxStallSeconds} s.`;
  });
}

function failures({ proof }: Evidence): string[] {
  return proof.flatMap(({ scenario, after }) => {
    const failed = failedChecks(after);
    const main = failed.find(({ name }) => name === noAcknowledgedWriteLost.name) ?? failed[0];
    if (main === undefined) return [];
    const others = failed.filter((check) => check !== main).map(({ name }) => name);
    const also = others.length === 0 ? '' : ` It also fails ${others.join(', ')}.`;
    return `${scenario} fails ${main.name}: ${firstClause(main.message)}.${also}`;
  });
}

/** A semicolon in a quoted log line does not end the clause. */
function firstClause(message: string): string {
  return message.replace(/; (?![^“]*”).*/s, '');
}

function seriousFlaws({ flaws }: Evidence): string[] {
  return flaws
    .filter(({ severity }) => severity === 'serious')
    .map(
      ({ id, place }) => `The serious finding ${id} (${place}) needs a change that lab cannot make for you.`,
    );
}
