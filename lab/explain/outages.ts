import { highest, sum } from '../results/figures.ts';
import { secondsUntilRepair } from '../results/clients/final-repair.ts';
import { hasLoss, type RunRecord, type Window } from '../results/record.ts';
import {
  gapsOf,
  gapsOfRun,
  limitOutsideWindows,
  type Gap,
} from '../results/clients/stalls-outside-windows.ts';
import type { Period } from '../results/events/timeline.ts';
import { divideStall, type Cause, type DividedStall } from './divide-stall.ts';
import { othersWrite } from './evidence/attempts.ts';
import { before, longWaitMs } from './evidence/events.ts';
import type { Stall } from './evidence/stall.ts';
import { lengthOf } from './evidence/states.ts';
import { likeliestEvidence, type Evidence } from './likeliest-evidence.ts';
import { happeningsOf } from './story/happenings.ts';
import { storyOf, unexplainedSpans } from './story/outage-story.ts';
import { isTrouble, type StoryLine } from './story/story-line.ts';

/**
 * A time in which the clients of one service got no write acknowledged, possibly spanning several windows.
 * `client` waited longest.
 */
export interface Outage extends Gap {
  divided: DividedStall;
  /** The windows that measured the outage. */
  windows: Window[];
  /** What led to the outage, what happened during it, and what went wrong afterwards. */
  story: StoryLine[];
  /** What the scenario did just before; undefined if it did nothing. */
  trigger: StoryLine | undefined;
  /**
   * What stopped the service, and the causes that took much of the time before lab stepped in; empty if none
   * is known.
   */
  causes: Cause[];
  /** How much of that time nothing explains. */
  unexplainedSeconds: number;
  /** What may explain the outage, as far as the causes do not. */
  evidence: Evidence;
  /** The scenario injected another fault, or ran another command, during the outage. */
  isInterrupted: boolean;
  /** A single fault and the normal phases of a takeover explain the whole outage. */
  isClean: boolean;
}

/** Shorter stalls get no story. */
const shortestMs = 1000;
/** A cause is a main one if it takes this share of an outage. */
const mainShare = 0.25;

const cache = new WeakMap<RunRecord, Outage[]>();

/** Returns the outages of a run in order of time. */
export function outagesOf(record: RunRecord): Outage[] {
  return cache.getOrInsertComputed(record, () =>
    longestGaps(record).map((gap, _, all) => outageOf(gap, all, record)),
  );
}

/** Returns the outage that takes most of a time range. */
export function outageIn(record: RunRecord, fromMs: number, toMs: number): Outage | undefined {
  const overlapping = outagesOf(record).filter((each) => overlapMs(each, fromMs, toMs) > 0);
  return highest(overlapping, (each) => overlapMs(each, fromMs, toMs));
}

/** Returns `, because …` for the outage that takes most of a time range; empty if its cause is not known. */
export function becauseIn(record: RunRecord, fromMs: number, toMs: number): string {
  return becauseOf(outageIn(record, fromMs, toMs)?.causes ?? []);
}

/** Returns `, because …` with the software's own reason for each cause; empty if there is no cause. */
export function becauseOf(causes: readonly Cause[]): string {
  const clauses = causes.map(({ because = '', reason }) =>
    reason === undefined ? because : `${because} (“${reason}”)`,
  );
  return causes.length === 0 ? '' : `, because ${clauses.join(', and ')}`;
}

/** Returns a key that is the same for claims of one rule about the same resource and server. */
export const causeKey = ({ id, server, resource }: Cause): string => `${id} ${server} ${resource}`;

const overlapMs = (a: Period, fromMs: number, toMs: number): number =>
  Math.max(0, Math.min(a.endMs, toMs) - Math.max(a.startMs, fromMs));

/**
 * Returns the stalls that count as outages. If stalls of the same service overlap, only the longest is kept.
 */
function longestGaps(record: RunRecord): Gap[] {
  const { windows } = record;
  const isExcluded = (gap: Gap): boolean =>
    windows.some((each) => each.without === gap.client && overlapMs(gap, each.startMs, each.endMs) > 0);
  const isMeasured = ({ client, startMs }: Gap): boolean =>
    windows.some(({ stalls }) =>
      stalls.some((each) => each.client === client && Math.abs(each.startMs - startMs) < 1),
    );
  // What follows lab's repair says nothing about the cluster.
  const longestFirst = (a: Gap, b: Gap): number =>
    (secondsUntilRepair(record, b) ?? NaN) - (secondsUntilRepair(record, a) ?? NaN) || b.seconds - a.seconds;
  const all = gapsOfRun(record)
    .filter((gap) => !isExcluded(gap))
    .sort(longestFirst)
    // Always keep the first, which is the longest stall of the run. Otherwise the summary would give a lower
    // maximum.
    .filter((gap, n) => n === 0 || isMeasured(gap) || gap.open || gap.seconds > limitOutsideWindows(record));
  const longest: Gap[] = [];
  for (const gap of all) {
    const isCovered = longest.some(
      (each) => each.service === gap.service && overlapMs(each, gap.startMs, gap.endMs) > 0,
    );
    if (!isCovered) longest.push(gap);
  }
  return longest.sort((a, b) => a.startMs - b.startMs);
}

function outageOf(gap: Gap, all: readonly Gap[], record: RunRecord): Outage {
  const divided = divideStall(record, gap);
  const neighbours = all.filter(({ service }) => service === gap.service);
  const clientGaps = record.clients
    .filter(({ name }) => name === gap.client)
    .flatMap((each) => gapsOf(each, 0));
  const happenings = happeningsAround(gap, neighbours, divided);
  const untilRepairMs = gap.startMs + 1000 * (secondsUntilRepair(record, gap) ?? Infinity);
  const story = storyOf(divided, happenings, endInWords(gap, clientGaps, divided.stall), untilRepairMs);
  const windows = windowsMeasuring(gap, record);
  const ownTime = { startMs: gap.startMs, endMs: Math.min(gap.endMs, untilRepairMs) };
  const actions = happenings.filter((each) => isScenarioAction(each) && each.atMs > gap.startMs - longWaitMs);
  const isInterrupted = actions.some(
    ({ category, atMs }) => category === 'trigger' && atMs > gap.startMs + shortestMs && atMs < gap.endMs,
  );
  // It is not known which outage has lost writes, so the first one gets a story.
  const hasLostWrites = neighbours[0] === gap && hasLoss(record.clients);
  const unexplained = unexplainedSpans(divided, untilRepairMs);
  const causes = mainCausesOf(divided, ownTime);
  return {
    ...gap,
    divided,
    windows,
    story,
    trigger: actions.findLast((action) => hasTriggered(action, gap, clientGaps)),
    causes,
    unexplainedSeconds: Math.round(sum(unexplained.map(lengthOf))) / 1000,
    evidence: likeliestEvidence({ stall: divided.stall, causes, unexplained, repairMs: untilRepairMs }),
    isInterrupted,
    isClean: !hasLostWrites && windows.length === 1 && !isInterrupted && !story.some(isTrouble),
  };
}

function mainCausesOf({ parts, origin }: DividedStall, time: Period): Cause[] {
  const claimed = parts.flatMap(({ claim, fromMs, toMs }) =>
    claim?.because === undefined ? [] : { claim, ms: overlapMs(time, fromMs, toMs) },
  );
  const main = [...Map.groupBy(claimed, ({ claim }) => causeKey(claim)).values()]
    .filter((same) => sum(same.map(({ ms }) => ms)) > mainShare * (time.endMs - time.startMs))
    .flatMap((same) => highest(same, ({ ms }) => ms)?.claim ?? []);
  const isOriginTold = origin === undefined || main.some(({ id }) => id === origin.id);
  return isOriginTold ? main : [origin, ...main];
}

function windowsMeasuring(gap: Gap, { windows, clients }: RunRecord): Window[] {
  return windows.filter(({ stalls, worst }) => {
    const stall = stalls.find(({ client }) => client === worst);
    const isSameService = clients.find(({ name }) => name === worst)?.service === gap.service;
    return stall !== undefined && isSameService && overlapMs(gap, stall.startMs, stall.endMs) >= shortestMs;
  });
}

const isScenarioAction = ({ category }: StoryLine): boolean =>
  category === 'trigger' || category === 'repair';

/**
 * An action has not triggered an outage if another stall came in between, or if it is a repair in the
 * outage's last second.
 */
function hasTriggered({ atMs, category }: StoryLine, gap: Gap, clientGaps: readonly Period[]): boolean {
  const isBetween = (other: Period): boolean =>
    other.startMs > atMs - shortestMs && other.endMs > atMs && other.endMs <= gap.startMs;
  return (
    atMs <= gap.startMs + shortestMs &&
    (category === 'trigger' || atMs < gap.endMs - shortestMs) &&
    !clientGaps.some(isBetween)
  );
}

/** The last actions of the scenario before a story may still have an effect. */
const earlierActions = 3;

/** Returns the lines of the run that belong to one outage, rather than to the previous or the next one. */
function happeningsAround(gap: Gap, neighbours: readonly Gap[], { stall, parts }: DividedStall): StoryLine[] {
  const all = happeningsOf(stall);
  // One story ends at the next fault or command, or shortly before the next outage.
  const borderMs = (one: Gap, next: Gap | undefined): number => {
    if (next === undefined) return Infinity;
    const triggerMs =
      all.find(({ atMs, category }) => atMs > one.endMs && category === 'trigger')?.atMs ?? Infinity;
    return Math.min(triggerMs, Math.max(one.endMs, next.startMs - longWaitMs));
  };
  const index = neighbours.indexOf(gap);
  const previous = neighbours[index - 1];
  const fromMs = previous === undefined ? 0 : borderMs(previous, gap);
  const toMs = borderMs(gap, neighbours[index + 1]);
  const earlier = all.filter((each) => each.atMs < fromMs && isScenarioAction(each)).slice(-earlierActions);
  const showsCause = ({ event }: StoryLine): boolean =>
    event !== undefined && parts.some(({ claim }) => claim?.event === event);
  const isInside = (atMs = NaN): boolean => atMs >= fromMs && atMs < toMs;
  const near = all.filter(
    (each) =>
      earlier.includes(each) || showsCause(each) || isInside(each.atMs) || isInside(each.leadsTo?.atMs),
  );
  const lastTroubleMs = near.findLast(isTrouble)?.atMs ?? 0;
  return near.filter((line) => {
    if (line.atMs > gap.endMs && line.atMs > lastTroubleMs && !showsCause(line)) return false;
    const isDuring = line.atMs > gap.startMs - longWaitMs && line.atMs <= gap.endMs;
    return isDuring || line.category !== 'detail' || line.prepares !== undefined;
  });
}

function endInWords(
  gap: Gap,
  clientGaps: readonly (Period & { seconds: number; open: boolean })[],
  stall: Stall,
): string {
  const { client, startMs, endMs, open, service } = gap;
  const isAlone = othersWrite(stall, Math.max(endMs - shortestMs, startMs + 600));
  if (open) return `the run ends, and ${isAlone ? client : 'the clients'} still cannot write`;
  const server = before(stall, endMs + 1, { kind: 'service-holder' })?.node;
  const where = server === undefined || service !== undefined ? '' : `, to ${server}`;
  const next = clientGaps.find(
    (each) => each.startMs >= endMs && each.startMs < endMs + shortestMs && !each.open,
  );
  if (next !== undefined)
    return `the clients write briefly${where}, and then wait for another ${next.seconds.toFixed(1)} s`;
  return isAlone ? `${client} writes again${where}` : `the clients write again${where}`;
}
