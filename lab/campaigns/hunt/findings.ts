import type { Step } from '../../results/hunts/hunt-steps.ts';
import {
  causeKey,
  violationKinds,
  type HuntFinding,
  type Violation,
  type Outcome,
  type Try,
} from '../../results/hunts/hunt.ts';
import type { CauseId } from '../../results/hunts/hunt-ids.ts';
import type { RunRecord } from '../../results/record.ts';

/**
 * Merges findings whose violation (`harm`) has the same kind and cause, keeping the fewest steps. Sorts the
 * worst first.
 */
export function mergeByCause(findings: readonly HuntFinding[]): HuntFinding[] {
  const merged = [...Map.groupBy(findings, ({ harm }) => causeKey(harm)).values()].map((group) => ({
    ...group.reduce((best, each) => (each.steps.length < best.steps.length ? each : best)),
    seen: group.reduce((sum, { seen }) => sum + seen, 0),
    firstTry: Math.min(...group.map(({ firstTry }) => firstTry)),
  }));
  return merged.sort(
    (a, b) =>
      violationKinds.indexOf(a.harm.kind) - violationKinds.indexOf(b.harm.kind) || a.firstTry - b.firstTry,
  );
}

export function findingsIn(tries: readonly Try[]): HuntFinding[] {
  return mergeByCause(
    tries.flatMap(({ steps, outcome: { harm, timeline } }, n) =>
      harm === undefined ? [] : { harm, steps, timeline, seen: 1, firstTry: n + 1, windows: [] },
    ),
  );
}

/**
 * Extra delays that test how much the timing of a step matters. 1 s is tried only if the violation disappears
 * with 20 s.
 */
const extraDelaysSeconds = [20, 1];

/**
 * Minimises a finding: removes the steps that it does not need, then tests how long each remaining step can
 * be delayed.
 */
export async function minimiseFinding(
  finding: HuntFinding,
  run: (steps: Step[]) => Promise<Outcome>,
): Promise<HuntFinding> {
  let best = finding;
  const withSameViolation = (steps: Step[], { harm, timeline }: Outcome): HuntFinding | undefined => {
    // Without a known cause, compare only the kind: the text of such a cause lists the steps, and changes
    // when one is removed.
    const isSame =
      harm?.kind === finding.harm.kind &&
      (harm.causeId === finding.harm.causeId || finding.harm.causeId === undefined);
    return isSame ? { ...finding, harm, steps, timeline } : undefined;
  };
  // Try to remove each step except the last. The search only extends tries without a violation, so the last
  // step is needed. For a predefined sequence (an opening), this is assumed but not tested.
  for (let n = best.steps.length - 2; n >= 0; n--) {
    const [first, ...rest] = best.steps.toSpliced(n, 1);
    if (first === undefined || first.do === 'heal') continue;
    const steps = [{ do: first.do, on: first.on, ...(first.with && { with: first.with }) }, ...rest];
    best = withSameViolation(steps, await run(steps)) ?? best;
  }
  // For each step, `holds` is a delay at which the violation still occurs, and `fails` is one at which it no
  // longer does.
  const windows: HuntFinding['windows'] = [];
  for (const [n, step] of [...best.steps.entries()].slice(1)) {
    const window: HuntFinding['windows'][number] = { step: n + 1, holds: 0, fails: null };
    for (const delay of extraDelaysSeconds) {
      const steps = best.steps.with(n, { ...step, wait: (step.wait ?? 0) + delay });
      const outcome = await run(steps);
      if (withSameViolation(steps, outcome)) {
        window.holds = delay;
        break;
      }
      if (outcome.doubt === undefined) window.fails = delay;
    }
    if (window.holds > 0 || window.fails !== null) windows.push(window);
  }
  return { ...best, windows };
}

type Settings = RunRecord['settings'];

/**
 * For each cause, the settings that should prevent it. A setting is skipped if the twin has no such setting.
 */
const remedies: readonly { causes: CauseId[]; values: Settings }[] = [
  { causes: ['booted-alone'], values: { 'drbd.wfc-timeout': 0, 'drbd.degr-wfc-timeout': 0 } },
  { causes: ['both-active', 'split-brain'], values: { 'property.stonith-enabled': 'true' } },
  { causes: ['fencing-failed'], values: { 'property.stonith-timeout': 300 } },
  { causes: ['back-too-soon'], values: { 'corosync.bootDelay': true } },
];

/** Returns settings that may prevent the violations and are worth another run, as name=value. */
export function remediesFor(
  { recommended }: { recommended?: Settings },
  settings: Settings,
  violations: readonly Violation[],
): string[] {
  if (recommended !== undefined) return settings['recommended'] === true ? [] : ['recommended=on'];
  const values = remedies
    .filter(({ causes }) => violations.some(({ causeId }) => causeId && causes.includes(causeId)))
    .map((each) => each.values);
  if (violations.some(({ kind }) => kind === 'lost-writes')) values.push({ 'drbd.protocol': 'C' });
  return values
    .flatMap((each) => Object.entries(each))
    .filter(([name, value]) => name in settings && String(settings[name]) !== String(value))
    .map(([name, value]) => `${name}=${String(value)}`);
}
