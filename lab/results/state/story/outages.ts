import { isClientPhase, phaseFacts } from '../../phases.ts';
import { highest } from '../../figures.ts';
import { hasLoss, type Phase, type RunRecord, type Window } from '../../record.ts';
import { limitOutsideWindows, gapsOf, gapsOfRun, type Gap } from '../../stalls-outside-windows.ts';
import type { Period } from '../../timeline.ts';
import { obstaclesDuring } from '../obstacles.ts';
import { before, clientsStillWrite, isForeignVolume, nextMs } from './find-events.ts';
import { isTrouble, longWaitMs, type StoryLine, type Run, type Wait } from './story-line.ts';
import { storyLinesOf } from './story-lines.ts';
import { connectionTrouble, silentWait } from './silent-waits.ts';
import { detectionMs } from './name-settings.ts';

/** A time in which the clients of one service got no write acknowledged, possibly spanning several windows. `client` waited longest. */
export interface Outage extends Gap {
  /** The windows that measured the outage. */
  windows: Window[];
  /** What led to the outage, what happened during it, and what went wrong afterwards. */
  story: StoryLine[];
  /** What the scenario did just before; undefined if it did nothing. */
  trigger: StoryLine | undefined;
  /** Why the outage began or lasted, as clauses that can follow "because"; empty if that is not known. */
  causes: string[];
  unexplainedSeconds: number;
  /** A single fault and the normal phases of a takeover explain the whole outage. */
  isClean: boolean;
}

/** Shorter stalls get no story. */
const shortestMs = 1000;

/** The end of a wait may be logged this much later than the first write that succeeds after the wait. */
const lateMs = 100;

const cache = new WeakMap<object, Outage[]>();

/** Returns the outages of a run in order of time. */
export function outagesOf(record: RunRecord): Outage[] {
  const outages = cache.get(record) ?? stallsOf(record).map((gap, _, all) => outageOf(gap, all, record));
  cache.set(record, outages);
  return outages;
}

/** Returns `, because …` for the longest outage in a time range; empty if its cause is not known. */
export function becauseIn(record: RunRecord, fromMs = 0, toMs = Infinity): string {
  const longest = highest(outagesOf(record), (each) => overlapMs(each, fromMs, toMs));
  const isKnown = longest !== undefined && longest.causes.length > 0 && overlapMs(longest, fromMs, toMs) > 0;
  return isKnown ? `, because ${longest.causes.join(', and ')}` : '';
}

const isScenarioAction = ({ category }: StoryLine): boolean =>
  category === 'trigger' || category === 'repair';

const overlapMs = (a: Period, fromMs: number, toMs: number): number =>
  Math.max(0, Math.min(a.endMs, toMs) - Math.max(a.startMs, fromMs));

/** Returns the fraction of a time range for which `test` is true, sampled at 200 points. */
function shareOf({ startMs, endMs }: Period, test: (ms: number) => boolean): number {
  const points = Array.from({ length: 200 }, (_, n) => startMs + ((n + 0.5) / 200) * (endMs - startMs));
  return points.filter(test).length / points.length;
}

/** Returns the stalls that count as outages. If stalls of the same service overlap, only the longest is kept. */
function stallsOf(record: RunRecord): Gap[] {
  const { windows } = record;
  const isExcluded = (gap: Gap): boolean =>
    windows.some((each) => each.without === gap.client && overlapMs(gap, each.startMs, each.endMs) > 0);
  const isMeasured = ({ client, startMs }: Gap): boolean =>
    windows.some(({ stalls }) =>
      stalls.some((each) => each.client === client && Math.abs(each.startMs - startMs) < 1),
    );
  const all = gapsOfRun(record)
    .filter((gap) => !isExcluded(gap))
    .sort((a, b) => b.seconds - a.seconds)
    // Always keep the first, which is the longest stall of the run. Otherwise the summary would give a lower maximum.
    .filter((gap, n) => n === 0 || isMeasured(gap) || gap.open || gap.seconds > limitOutsideWindows(record));
  const longest: Gap[] = [];
  for (const gap of all)
    if (!longest.some((each) => each.service === gap.service && overlapMs(each, gap.startMs, gap.endMs) > 0))
      longest.push(gap);
  return longest.sort((a, b) => a.startMs - b.startMs);
}

function outageOf(gap: Gap, all: readonly Gap[], record: RunRecord): Outage {
  const run = storyLinesOf(record);
  const { startMs, endMs, open } = gap;
  const windows = record.windows.filter(({ stalls, worst }) =>
    stalls.some(
      (stall) =>
        stall.client === worst &&
        record.clients.find(({ name }) => name === worst)?.service === gap.service &&
        overlapMs(gap, stall.startMs, stall.endMs) >= shortestMs,
    ),
  );
  const phases = (windows.at(-1)?.phases ?? []).filter(
    ({ name, seconds }) => name !== 'open' && (seconds ?? 0) > 0,
  );
  const own = all.filter(({ service }) => service === gap.service);
  const [previous, next] = [own[own.indexOf(gap) - 1], own[own.indexOf(gap) + 1]];
  // Returns where one outage's story ends and the next begins: at the next fault or command, or 5 s before the next outage.
  const borderAfter = (one: Gap, other: Gap | undefined): number =>
    Math.min(
      run.storyLines.find(({ atMs, category }) => atMs > one.endMs && category === 'trigger' && other)
        ?.atMs ?? Infinity,
      Math.max(one.endMs, (other?.startMs ?? Infinity) - longWaitMs),
    );
  const [fromMs, toMs] = [previous ? borderAfter(previous, gap) : 0, borderAfter(gap, next)];
  // Also include the scenario's last three actions before this story, because they may still have an effect.
  const earlier = run.storyLines.filter((each) => each.atMs < fromMs && isScenarioAction(each)).slice(-3);
  const delaysClients = ({ waits = [] }: StoryLine): boolean =>
    waits.some((each) => overlapMs(gap, each.fromMs, each.toMs) > 0 && each.toMs <= endMs);
  const near = run.storyLines.filter(
    (each) => earlier.includes(each) || delaysClients(each) || (each.atMs >= fromMs && each.atMs < toMs),
  );
  const lastTroubleMs = near.findLast(isTrouble)?.atMs ?? 0;
  const relevant = near.filter(({ atMs, category }) =>
    atMs > endMs
      ? atMs <= lastTroubleMs && category !== 'detail'
      : atMs > startMs - longWaitMs || category !== 'detail',
  );
  const waits = waitsIn(gap, run, phases);
  const last = phases.at(-1);
  const holder = before(run, endMs + 1, { kind: 'service-holder' })?.node;
  const where = holder === undefined || gap.service !== undefined ? '' : `, to ${holder}`;
  const allGaps = record.clients.filter(({ name }) => name === gap.client).flatMap((each) => gapsOf(each, 0));
  const nextGap = allGaps.find((each) => each.startMs > startMs && each.startMs < endMs + 1000 && !each.open);
  const othersWrite = clientsStillWrite(run, Math.max(endMs - shortestMs, startMs + 600));
  const [who, write] = othersWrite ? [gap.client, 'writes'] : ['the clients', 'write'];
  // Mention a failed attempt that led to a long pause. If a phase is unexplained, `silentWait` already mentions it.
  const wastedAttempt =
    phases.every(({ name }) => name !== 'unexplained') &&
    connectionTrouble(run, gap, { startMs: (last?.startMs ?? endMs) - lateMs, endMs: endMs - longWaitMs });
  const end: StoryLine = {
    atMs: endMs,
    text: open
      ? `the run ends, and ${who} still cannot write`
      : nextGap === undefined
        ? `${who} ${write} again${where}`
        : `the clients write briefly${where}, and then wait for another ${nextGap.seconds.toFixed(1)} s`,
    category: 'step',
    setting:
      !open && last !== undefined && isClientPhase(last.name) && (last.seconds ?? 0) > 1
        ? [last.governedBy, wastedAttempt].filter(Boolean).join('; ') || undefined
        : undefined,
  };
  // The phase `outage` only says that the clients waited for a fault to end. Add why the cluster did not react.
  const noReactionLines = phases.flatMap(({ name, startMs: from, endMs: to }): StoryLine[] => {
    if (name !== 'outage' || from === null || to === null || to - from < longWaitMs || waits.length > 0)
      return [];
    const line = silentWait(run, gap, { startMs: from, endMs: to }, to - from);
    return line.waits === undefined ? [] : [{ ...line, category: 'step' }];
  });
  const { story, unexplainedMs } = withSilentWaits(
    withPhaseEnds([...relevant, ...noReactionLines, end], phases, run),
    gap,
    waits,
    phases,
    run,
  );
  const actions = relevant.filter((each) => isScenarioAction(each) && each.atMs > startMs - longWaitMs);
  const isInterrupted = actions.some(
    ({ category, atMs }) => category === 'trigger' && atMs > startMs + shortestMs && atMs < endMs,
  );
  // An action is not the trigger if another stall came in between, or if it is a repair in the outage's last second.
  const isTrigger = ({ atMs, category }: StoryLine): boolean =>
    atMs <= startMs + shortestMs &&
    (category === 'trigger' || atMs < endMs - shortestMs) &&
    !allGaps.some((each) => each.startMs > atMs - shortestMs && each.endMs > atMs && each.endMs <= startMs);
  // If writes were lost, never call the first outage clean, so that a story is printed. It is not known which outage lost them.
  const hasLostWrites = previous === undefined && hasLoss(record.clients);
  return {
    ...gap,
    windows,
    story,
    trigger: actions.findLast(isTrigger),
    causes: causesOf(gap, relevant, [
      ...waits,
      ...story.flatMap((each) => (each.isUnnoticed && each.waits) || []),
    ]),
    unexplainedSeconds: Math.round(unexplainedMs) / 1000,
    isClean: !hasLostWrites && windows.length === 1 && !isInterrupted && !story.some(isTrouble),
  };
}

/** Returns what the clients waited for, most specific first: from the story, the cluster's state, and the phases. */
function waitsIn(gap: Gap, run: Run & { storyLines: StoryLine[] }, phases: readonly Phase[]): Wait[] {
  const obstacles = obstaclesDuring(gap, run.history).map((each) => ({ ...each, name: each.obstacle ?? '' }));
  const phaseWaits = [...obstacles, ...phases].flatMap(({ name, startMs, endMs }): Wait[] => {
    const { because } = phaseFacts(name) ?? {};
    return because === undefined ? [] : [{ fromMs: startMs ?? 0, toMs: endMs ?? 0, because }];
  });
  const storyWaits = run.storyLines
    .flatMap(({ waits = [], volume }) => (isForeignVolume(run, gap.client, volume) ? [] : waits))
    // A wait that outlasted the outage cannot have caused it, so drop such waits.
    .filter(
      ({ client = gap.client, toMs }) => client === gap.client && (gap.open || toMs <= gap.endMs + lateMs),
    );
  return [...storyWaits, ...phaseWaits]
    .filter(({ fromMs, toMs }) => overlapMs(gap, fromMs, toMs) > 0)
    .sort((a, b) => Number(a.isVague ?? false) - Number(b.isVague ?? false));
}

/** Returns why the cluster stopped the service (if it did), and the waits that each account for over a quarter of the outage. */
function causesOf(gap: Gap, relevant: readonly StoryLine[], waits: readonly Wait[]): string[] {
  // Where waits overlap, use the first: they are sorted with the most specific first.
  const becauseAt = (ms: number): string | undefined =>
    waits.find(({ fromMs, toMs }) => fromMs <= ms && ms <= toMs)?.because;
  const longest = [...new Set(waits.toSorted((a, b) => a.fromMs - b.fromMs).map(({ because }) => because))]
    .map((because) => ({ because, share: shareOf(gap, (ms) => becauseAt(ms) === because) }))
    .filter(({ share }) => share > 0.25)
    .map(({ because }) => because);
  // Find what stopped the service, up to 30 s before the outage. A later line counts if its wait began within 1 s of the outage's start, or before it.
  const lastActionMs = (untilMs: number): number =>
    relevant.findLast((each) => isScenarioAction(each) && each.atMs < untilMs)?.atMs ?? 0;
  const sinceMs = Math.max(lastActionMs(gap.startMs - longWaitMs), lastActionMs(gap.startMs) - longWaitMs);
  const first = relevant.find(
    ({ atMs, stopsService, waits: [wait] = [] }) =>
      stopsService === true &&
      atMs > Math.max(sinceMs, gap.startMs - 6 * longWaitMs) &&
      Math.min(atMs, wait?.fromMs ?? atMs) < gap.startMs + 1000 &&
      atMs < gap.endMs,
  );
  const initialCause = first === undefined ? [] : [first.text];
  return [...initialCause.filter((text) => !longest.some((each) => each.startsWith(text))), ...longest];
}

/** Adds the setting that governs each long phase to the story line at the end of the phase, creating the line if necessary. */
function withPhaseEnds(relevant: readonly StoryLine[], phases: readonly Phase[], run: Run): StoryLine[] {
  const lines = [...relevant];
  for (const { name, seconds, endMs, governedBy } of phases) {
    if (['held-up', 'trouble', 'outage', 'release'].includes(name)) continue;
    if (endMs === null || 1000 * (seconds ?? 0) < longWaitMs) continue;
    const { ends = [], endsWhen = `${name} ends` } = phaseFacts(name) ?? {};
    // Skip a phase that was interrupted, i.e. whose usual end event did not occur.
    if (ends[0] && nextMs(run, endMs - 300, { kind: ends.map(([kind]) => kind) }) > endMs + 100) continue;
    const near = lines.filter(({ atMs }) => Math.abs(atMs - endMs) < 300);
    const steps = near.filter(({ category }) => category === 'step');
    const step = highest(steps, ({ atMs }) => -Math.abs(atMs - endMs));
    if (near.length === 0 && (ends.length > 0 || governedBy !== undefined))
      lines.push({ atMs: endMs, text: endsWhen, category: 'step', setting: governedBy });
    else if (step !== undefined && near.every(({ setting }) => setting === undefined))
      lines[lines.indexOf(step)] = { ...step, setting: governedBy };
  }
  return lines;
}

/** Inserts a line into each long, unexplained gap between two story lines, quoting what the servers logged meanwhile. */
function withSilentWaits(
  lines: readonly StoryLine[],
  gap: Gap,
  waits: readonly Wait[],
  phases: readonly Phase[],
  run: Run,
): { story: StoryLine[]; unexplainedMs: number } {
  const named = phases.filter(({ name }) => name !== 'unexplained' && name !== 'write');
  const explained = [
    ...waits,
    ...named.map(({ startMs, endMs }) => ({ fromMs: startMs ?? 0, toMs: endMs ?? 0 })),
  ];
  const inOrder = lines.toSorted((a, b) => a.atMs - b.atMs);
  let unexplainedMs = 0;
  const story = inOrder.flatMap((line, n): StoryLine[] => {
    const time = { startMs: Math.max(inOrder[n - 1]?.atMs ?? 0, gap.startMs), endMs: line.atMs };
    const lengthMs = Math.max(0, time.endMs - time.startMs);
    const restMs =
      lengthMs * shareOf(time, (ms) => !explained.some(({ fromMs, toMs }) => fromMs <= ms && ms <= toMs));
    // Treat a wait as explained if a cluster timer ended it, unless it has an `unexplained` phase longer than `detectionMs`.
    const exceedsTimers = phases.some(
      (each) =>
        each.name === 'unexplained' &&
        overlapMs(time, each.startMs ?? 0, each.endMs ?? 0) > (detectionMs(run.settings) ?? longWaitMs),
    );
    // Look for the timer in the lines of the next 100 ms too, because its effects may be logged before its expiry.
    const endsWithTimer =
      !exceedsTimers &&
      inOrder
        .slice(n)
        .some(
          ({ setting, category, atMs }) =>
            setting !== undefined && category === 'step' && atMs < gap.endMs && atMs - line.atMs < lateMs,
        );
    if (restMs < longWaitMs || line.atMs > gap.endMs || endsWithTimer) return [line];
    const silent = silentWait(run, gap, time, restMs);
    if (silent.waits === undefined) unexplainedMs += restMs;
    else explained.push(...silent.waits);
    return [silent, line];
  });
  return { story, unexplainedMs };
}
