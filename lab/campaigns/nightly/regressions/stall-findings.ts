import type { CellJudgement, NightFinding, Rules } from '../../../results/nights/judgement.ts';
import { phaseLabel } from '../../../results/phases.ts';
import type { RunSummary } from '../../../results/run-summary.ts';
import { changeOf, compareStalls, type Significance } from './compare-stalls.ts';
import { isComparable, counterpart, stallsOf, type CellFigures } from './night-figures.ts';
import { median } from '../../../util/statistics.ts';
import { counted } from '../../../util/text/counted.ts';
import { changeText, secondsText } from './words.ts';
import { highest } from '../../../results/figures.ts';

type Phase = NonNullable<CellJudgement['phase']>;

interface StallFindings {
  findings: NightFinding[];
  /** Change of the stall in the first window. */
  shift: CellJudgement['shift'];
  phase: Phase | null;
}

/** Returns a finding for each window whose stalls have changed. */
export function stallFindings(figures: CellFigures, significance: Significance, rules: Rules): StallFindings {
  const found: StallFindings = { findings: [], shift: null, phase: null };
  for (const series of figures.series) {
    if (!isComparable(series, rules)) continue;
    const compared = compareStalls(series.now, series.before, significance, rules);
    const isFirst = series.window === null;
    if (isFirst) found.shift = { seconds: compared.seconds, share: compared.share, pValue: compared.pValue };
    if (compared.way === 'same') continue;
    if (isFirst) found.phase = phaseThatChanged(figures, compared.way === 'slower');
    const phase = isFirst && found.phase !== null ? `; largest change: ${phaseText(found.phase)}` : '';
    found.findings.push({
      kind: compared.way,
      weight: compared.way === 'slower' ? 'regression' : 'improvement',
      message: `median stall${series.window === null ? '' : ` in ${series.window}`} ${secondsText(compared.nowMedian)}, was ${secondsText(compared.beforeMedian)} (${changeText(compared.share)}, ${counted(series.now.length, 'run')} compared with ${series.before.length})${phase}`,
      runs: figures.runs.map(({ id }) => id),
    });
  }
  return found;
}

/** Returns e.g. `detect failure, +10.0 s (deadtime=30)`. */
function phaseText({ name, beforeSeconds, nowSeconds, governedBy }: Phase): string {
  const seconds = nowSeconds - beforeSeconds;
  const setting = governedBy === null ? '' : ` (${governedBy})`;
  return `${phaseLabel(name)}, ${seconds < 0 ? '' : '+'}${secondsText(seconds)}${setting}`;
}

/** The phase whose median grew or shrank most; null if none did. */
function phaseThatChanged({ runs: now, history: before }: CellFigures, grew: boolean): Phase | null {
  const names = [...now, ...before].flatMap(({ phases }) => phases.map(({ name }) => name));
  const phases = [...new Set(names)].flatMap((name) => {
    const nowValues = secondsOf(now, name);
    const beforeValues = secondsOf(before, name);
    if (nowValues.length === 0 || beforeValues.length === 0) return [];
    const nowSeconds = median(nowValues);
    const beforeSeconds = median(beforeValues);
    return { name, beforeSeconds, nowSeconds, governedBy: governedBy(now, name) };
  });
  const moved = (phase: Phase): number => (grew ? 1 : -1) * (phase.nowSeconds - phase.beforeSeconds);
  const most = highest(phases, moved);
  return most !== undefined && moved(most) > 0 ? most : null;
}

/** A phase that did not occur in a run took no time. One that was not observed is left out. */
function secondsOf(runs: readonly RunSummary[], name: string): number[] {
  return runs.flatMap(
    ({ phases }) => (phases.find((each) => each.name === name) ?? { seconds: 0 }).seconds ?? [],
  );
}

/** Returns the setting that determines the length of a phase, with tonight's value, e.g. `deadtime=30`. */
function governedBy(runs: readonly RunSummary[], name: string): string | null {
  for (const { phases, settings } of [...runs].reverse()) {
    const settingName = phases.find((phase) => phase.name === name)?.governedBy ?? null;
    if (settingName === null) continue;
    const value = settings[settingName];
    return value === undefined ? settingName : `${settingName}=${String(value)}`;
  }
  return null;
}

/**
 * To detect slow growth, this many of the newest runs are compared with the "anchor", a fixed set of old
 * runs.
 */
const recentRuns = 20;

/**
 * Finds a stall that has grown slowly since the runs in `anchor`, without a regression in any single night.
 * Tonight's runs of such a cell are not added to the history automatically, so that further growth becomes a
 * regression.
 */
export function driftFindings(
  { runs, history, isVirtual, series }: CellFigures,
  anchor: readonly RunSummary[],
  significance: Significance,
  rules: Rules,
): NightFinding[] {
  const anchored = new Set(anchor.map(({ id }) => id));
  const sameHost = anchor.filter(({ hostClass }) => hostClass === runs[0]?.hostClass);
  const recent = [...history.filter(({ id }) => !anchored.has(id)), ...runs].slice(-recentRuns);
  const paired = runs.filter((run) => counterpart(anchor, run) !== undefined);
  const reference = isVirtual ? paired.flatMap((run) => counterpart(anchor, run) ?? []) : sameHost;
  return series.flatMap(({ window }): NightFinding[] => {
    const now = stallsOf(isVirtual ? paired : recent, window);
    const before = stallsOf(reference, window);
    if (!isComparable({ window, now, before }, rules)) return [];
    const change = isVirtual ? changeOf(now, before, rules) : compareStalls(now, before, significance, rules);
    if (change.way !== 'slower') return [];
    const message = `the stall${window === null ? '' : ` in ${window}`} has grown slowly over several nights: ${secondsText(change.nowMedian)}, was ${secondsText(change.beforeMedian)} when last accepted by hand or first measured (${changeText(change.share)})`;
    return [{ kind: 'slower', weight: 'notice', message, runs: runs.map(({ id }) => id) }];
  });
}

/** A phase or a stall that differs from the accepted run with the same fault timing. */
interface Difference {
  /** For example `detect failure` or `stall in failback`. */
  name: string;
  isStall: boolean;
  now: number | null;
  before: number | null;
  /**
   * `slower` or `faster` only for a stall whose change reaches the thresholds in the rules; otherwise `same`.
   */
  way: 'slower' | 'faster' | 'same';
}

/**
 * Compares each run in virtual time, to the millisecond, with the accepted run that has the same fault
 * timing. A change of the stall that reaches the thresholds in the rules is a regression or an improvement.
 * Any other difference is a notice.
 * @param setupDiffers whether settings or versions differ as well
 */
export function virtualTimeFindings(
  figures: CellFigures,
  rules: Rules,
  setupDiffers: boolean,
): StallFindings {
  const findings = changedRuns(figures, rules, setupDiffers);
  const [first] = figures.series;
  if (first === undefined || first.now.length === 0 || first.before.length === 0)
    return { findings, shift: null, phase: null };
  const { seconds, share } = changeOf(first.now, first.before, rules);
  return { findings, shift: { seconds, share, pValue: null }, phase: null };
}

function changedRuns(
  { runs, history, series }: CellFigures,
  rules: Rules,
  setupDiffers: boolean,
): NightFinding[] {
  const changed = runs
    .map((run) => ({ run, differences: differencesOf(run, counterpart(history, run), rules) }))
    .filter(({ differences }) => differences.length > 0);
  const [first] = changed;
  if (first === undefined) return [];
  const hasChange = (way: Difference['way']) => (run: typeof first) =>
    run.differences.some((each) => each.way === way);
  // With other settings or versions, a single run may need one more client retry by chance. So require the
  // median to change, too.
  const medianWays = series.map(
    (all) => isComparable(all, rules) && changeOf(all.now, all.before, rules).way,
  );
  const way =
    (['slower', 'faster'] as const).find(
      (each) => changed.some(hasChange(each)) && (!setupDiffers || medianWays.includes(each)),
    ) ?? 'same';
  const shown = changed.find(hasChange(way)) ?? first;
  const [earliest] = shown.differences;
  const stall = shown.differences.find(
    (each) => each.isStall && each !== earliest && (way === 'same' || each.way === way),
  );
  const texts = [earliest, stall].flatMap((each) => (each === undefined ? [] : textOf(each)));
  const cause = setupDiffers
    ? ''
    : '; settings and versions are the same, so the cluster behaves differently, or lab itself has changed';
  return [
    {
      kind: way === 'same' ? 'moved' : way,
      weight: way === 'same' ? 'notice' : way === 'slower' ? 'regression' : 'improvement',
      message: `run ${shown.run.repeat ?? 1}: ${texts.join(', ')}; ${changed.length} of ${counted(history.length, 'run')} changed${cause}`,
      runs: changed.map(({ run }) => run.id),
    },
  ];
}

/** Returns the phases and stalls that differ, in the order in which they occurred. */
function differencesOf(now: RunSummary, before: RunSummary | undefined, rules: Rules): Difference[] {
  if (before === undefined) return [];
  const earlier = new Map(timesOf(before).map(({ name, seconds }) => [name, seconds]));
  return timesOf(now).flatMap(({ name, isStall, seconds }) => {
    const was = earlier.get(name) ?? null;
    if (inMs(seconds) === inMs(was)) return [];
    const way = isStall && seconds !== null && was !== null ? changeOf([seconds], [was], rules).way : 'same';
    return [{ name, isStall, now: seconds, before: was, way }];
  });
}

/** The phases of each window, followed by its stall. */
function timesOf(run: RunSummary): { name: string; isStall: boolean; seconds: number | null }[] {
  return [{ ...run, name: null }, ...run.windows].flatMap(({ name, phases, stallSeconds }) => {
    const where = name === null ? '' : ` in ${name}`;
    return [
      ...phases.map((phase) => ({
        name: `${phaseLabel(phase.name)}${where}`,
        isStall: false,
        seconds: phase.seconds,
      })),
      { name: `stall${where}`, isStall: true, seconds: stallSeconds },
    ];
  });
}

function inMs(seconds: number | null): number | null {
  return seconds === null ? null : Math.round(seconds * 1000);
}

/** Returns e.g. `detect failure 10.203 s, was 9.903 s (+300 ms)`. */
function textOf({ name, now, before }: Difference): string {
  const text = (seconds: number | null): string =>
    seconds === null ? 'not observed' : `${seconds.toFixed(3)} s`;
  const ms = now === null || before === null ? null : Math.round((now - before) * 1000);
  return `${name} ${text(now)}, was ${text(before)}${ms === null ? '' : ` (${ms > 0 ? '+' : ''}${ms} ms)`}`;
}
