import { shortSeconds } from '../../lab/results/figures.ts';
import type { Verdict } from '../../lab/results/record.ts';
import {
  failedChecks,
  worstCrash,
  worstOutcome,
  type ChosenChange,
  type Comparison,
  type DescribedChange,
  type Outcome,
  type Tuning,
} from '../../lab/results/tuning.ts';
import { counted } from '../../lab/util/text/counted.ts';
import { listed } from '../shared/figures.ts';

export function verdictWord({ verdict, goal }: Pick<Tuning, 'verdict' | 'goal'>): string {
  const words: Record<Verdict, string> = {
    pass: goal.maxStallSeconds === null ? 'done' : 'reached',
    fail: 'not reached',
    unknown: 'unknown',
  };
  return words[verdict];
}

export function stallText(outcome: Outcome | undefined): string | undefined {
  if (typeof outcome?.stallSeconds !== 'number') return undefined;
  return `${outcome.isOpen ? 'over ' : ''}${shortSeconds(outcome.stallSeconds)}`;
}

export function headlineOf({ verdict, proof, changes }: Tuning): string {
  const [before, after] = [stallText(worstCrash(proof, 'before')), stallText(worstCrash(proof, 'after'))];
  if (verdict === 'unknown' || after === undefined) return 'the proof is incomplete, so there is no patch';
  const stall = `clients stalled for up to ${after} when a server died`;
  if (changes.length === 0) return `${stall}; lab found no safe change`;
  return before === undefined ? stall : `${stall}; it was ${before}`;
}

/** Says what the runs with the changes have shown, and which pause the cluster rides out. */
export function provenSentences(tuning: Tuning): string[] {
  const { verdict, proof, pause, changes, path, goal, rehearsal } = tuning;
  if (verdict === 'unknown') return partialSentences(proof);
  const checks = proof.flatMap(({ after }) => after).flatMap((outcome) => outcome.checks);
  const hasPassed = (name: string): boolean => {
    const results = checks.filter((check) => check.name === name);
    return results.length > 0 && results.every((check) => check.verdict === 'pass');
  };
  const hasTestedLocks = proof.some(({ after }) => after.some(({ hasLockTest }) => hasLockTest));
  const facts = [
    ...(hasPassed('no-acknowledged-write-lost') ? ['no lost writes'] : []),
    ...(hasPassed('locks-kept') && hasTestedLocks ? ['no lost locks'] : []),
    ...(hasPassed('no-false-alarm') ? [`no takeover for a pause of ${pause.triedSeconds} s`] : []),
  ];
  const ofFiles =
    rehearsal?.isWhole === true ? 'on the twin that the plan has changed' : 'on the patched files';
  const subject = changes.length === 0 ? 'as it is' : path === null ? 'with the new settings' : ofFiles;
  const earlier =
    pause.afterSeconds === pause.beforeSeconds ? 'as before' : `instead of ${pause.beforeSeconds} s`;
  return [
    ...(facts.length === 0 ? [] : [`Tried ${subject}: ${listed(facts)}.`]),
    ...(hasPassed('no-false-alarm')
      ? [
          `The timers allow a pause of ${pause.afterSeconds} s, ${earlier}. A longer one can cause a failover.`,
        ]
      : []),
    ...(goal.rideOutSeconds === null
      ? ['If a shorter pause is enough for you, name it with --ride-out.']
      : []),
  ];
}

/** Says how far an incomplete proof has got. */
function partialSentences(proof: readonly Comparison[]): string[] {
  const stateOf = ({ runs, before, after }: Comparison): string => {
    if (after.length === 0) return 'Open';
    const hasVerdicts = [...before, ...after].every(({ verdict }) => verdict !== 'unknown');
    return hasVerdicts && before.length + after.length === 2 * runs
      ? 'Compared before and after'
      : 'Only tried';
  };
  return [...Map.groupBy(proof, stateOf)].map(
    ([state, steps]) => `${state}: ${steps.map(({ scenario }) => scenario).join(', ')}.`,
  );
}

/** Shows a new value as `token 3000 -> 2000`, unless the change is described in words. */
export function changeText({ change, setting, set }: DescribedChange): string {
  if (setting === null || change !== set.join(' ')) return change;
  return [`${setting.name} ${setting.from} -> ${setting.to}`, ...set.slice(1)].join(', ');
}

export function gainText({ purpose, finding, gainSeconds }: ChosenChange): string {
  if (purpose === 'flaw') return finding === null ? 'safety' : `removes ${finding}`;
  if (purpose === 'pause') return 'a longer pause';
  return gainSeconds === null ? 'time, with the others' : shortSeconds(gainSeconds);
}

/** A smaller figure may be due to chance. */
const notableCostSeconds = 0.5;

/** Says what the user gives up for a change. What the remedies cost in time is known only for all together. */
export function priceText({ risk, purpose }: ChosenChange, { startCostSeconds, changes }: Tuning): string {
  const isSlower = purpose === 'flaw' && startCostSeconds !== null && startCostSeconds >= notableCostSeconds;
  if (!isSlower) return risk ?? 'nothing';
  const cost = `${changes.length > 1 ? 'with all changes, ' : ''}the service takes ${shortSeconds(startCostSeconds)} longer to start`;
  return risk === null ? cost : `${risk}; ${cost}`;
}

export function scenarioText({ scenario, role, runs }: Comparison, { pause }: Tuning): string {
  if (role === 'pause') return `${scenario} (${pause.triedSeconds} s)`;
  return runs === 1 ? scenario : `${scenario} (${counted(runs, 'run')})`;
}

/** Returns the longest stall of these runs and their verdict, e.g. `26.9 s, fails locks-kept`. */
export function outcomeText(outcomes: readonly Outcome[]): string {
  if (outcomes.length === 0) return 'not run';
  if (outcomes.some(({ cameUp }) => !cameUp)) return 'does not start';
  const failed = failedChecks(outcomes).map(({ name }) => name);
  const failures = failed.length === 1 ? failed.join() : counted(failed.length, 'check');
  const isWhole =
    outcomes.every(({ verdict }) => verdict === 'pass') && outcomes.some(({ isTrial }) => !isTrial);
  const verdict = failed.length > 0 ? `fails ${failures}` : isWhole ? 'pass' : 'unknown';
  return [stallText(worstOutcome(outcomes)) ?? [], verdict].flat().join(', ');
}

/** The caveats of the result: what it assumes, and the stand-ins of the twin on which its runs depended. */
export function cautionsOf({ assumptions, proof, verdict, rehearsal }: Tuning): string[] {
  const standIns = [...new Set(proof.flatMap(({ after }) => after).flatMap(({ restsOn }) => restsOn))];
  const cut = proof.find(({ role }) => role === 'cut');
  const isCutAccepted = verdict === 'pass' && failedChecks(cut?.after ?? []).length > 0;
  const inReboot = failedChecks([rehearsal?.reboot ?? []].flat()).filter(({ name }) => name !== 'plan-works');
  return [
    ...inReboot.map(
      ({ name }) =>
        `The reboots of the changed twin failed ${name}. To see whether they do without the changes, run the scenario rolling-reboot.`,
    ),
    ...(isCutAccepted ? [`${cut?.scenario ?? ''} still fails, which lab.yaml accepts with no-fencing.`] : []),
    ...assumptions,
    ...(standIns.length === 0 ? [] : [`The proof rests on ${standIns.join('; ')}.`]),
    'The figures are from virtual machines with empty disks. Confirm them with lab measure.',
  ];
}
