// Works out what the verdict of a run on a twin rests on.
import type { ClusterTimer, Occasion, Proviso } from '../results/cluster/twin-facts.ts';
import { finalRepairMs, stallsUntilRepair } from '../results/clients/final-repair.ts';
import { isCrash, type FaultEffects } from '../results/events/fault-effects.ts';
import type { TimelineEvent } from '../results/events/timeline.ts';
import { maxStallIn, type RunRecord } from '../results/record.ts';
import { outagesOf } from './outages.ts';

/**
 * Returns the stand-ins that may have decided the verdict, and the timers that had not expired. A stand-in
 * that is kinder than the real thing only matters for a pass, and one that is harsher only for other verdicts.
 */
export function provisosOf(record: RunRecord): Proviso[] {
  return [...standInsUsed(record), ...runningTimers(record)];
}

function standInsUsed(record: RunRecord): Proviso[] {
  const hasPassed = record.verdict === 'pass' && record.broken === null;
  const used = (record.twin?.standIns ?? []).flatMap(({ file, line, reliances = [] }) => {
    const reliance = reliances.find(
      ({ when, isHarsher = false }) => isHarsher !== hasPassed && hasHappened(when, record),
    );
    return reliance === undefined ? [] : { ...reliance, file, line };
  });
  return [...Map.groupBy(used, ({ what }) => what)].map(([what, same]) => {
    const replaced = [...new Set(same.flatMap(({ instead }) => instead ?? []))];
    const text = replaced.length === 0 ? what : `${what} in place of ${inShort(replaced)}`;
    return { of: 'stand-in', text, file: same[0].file, line: same[0].line };
  });
}

function inShort(names: readonly string[]): string {
  return names.length <= 2 ? names.join(' and ') : `${names[0] ?? ''} and ${names.length - 1} others`;
}

const faultSorts: Record<NonNullable<Occasion['fault']>, (effects: FaultEffects) => boolean> = {
  'no-power': ({ power }) => power === 'off',
  network: ({ link, silences, power }) => link !== undefined || (silences === true && power === undefined),
  service: ({ kills, disk }) => kills !== undefined || disk !== undefined,
};

function hasHappened(occasion: Occasion, record: RunRecord): boolean {
  const { events, fault, causes, hasMaxStall } = occasion;
  if (hasMaxStall === true && maxStallIn(record) === undefined) return false;
  if ((events ?? fault) !== undefined && eventsOf(occasion, record).length === 0) return false;
  if (causes === undefined) return true;
  const parts = outagesOf(record).flatMap(({ divided }) => divided.parts);
  return parts.some(({ claim }) => claim !== undefined && causes.includes(claim.id));
}

function eventsOf({ events: kinds, about, fault }: Occasion, record: RunRecord): TimelineEvent[] {
  // Before the first window, the monitors only report the state of the healthy cluster.
  const fromMs = record.windows[0]?.startMs ?? 0;
  const events = record.events.filter(({ atMs }) => atMs >= fromMs);
  const isOfSort = ({ effects = {} }: { effects?: FaultEffects | undefined }): boolean =>
    fault === undefined || faultSorts[fault](effects);
  if (kinds === undefined) return events.filter((each) => each.kind === 'fault-injected' && isOfSort(each));
  const faults = record.faults.filter(isOfSort);
  const isDuringFault = ({ atMs }: TimelineEvent): boolean =>
    faults.some(({ injectedMs, healedMs }) => (injectedMs ?? 0) <= atMs && atMs <= (healedMs ?? Infinity));
  return events.filter(
    (event) => matches(event, kinds, about) && (fault === undefined || isDuringFault(event)),
  );
}

const topicOf = ({ subject, resource, node }: TimelineEvent): string => resource ?? subject ?? node ?? '';

function matches(event: TimelineEvent, kinds: readonly string[], about?: readonly string[]): boolean {
  const isOfKind = kinds.includes(event.kind) || kinds.includes(event.shows ?? '');
  const names = [event.resource, event.subject, event.node];
  return (
    isOfKind && (about === undefined || names.some((name) => name !== undefined && about.includes(name)))
  );
}

function runningTimers(record: RunRecord): Proviso[] {
  if (record.broken !== null) return [];
  // If lab had to bring the service back, the cluster got no more time than that.
  const endMs = stallsUntilRepair(record)[0]?.endMs ?? record.durationMs;
  return (record.twin?.timers ?? []).flatMap((timer): Proviso | [] => {
    const { setting, seconds, starts } = timer;
    const start = eventsOf(starts, record).findLast(
      (event) => event.atMs <= endMs && !isStopped(timer, event, endMs, record),
    );
    const secondsLeft = Math.round(((start?.atMs ?? -Infinity) - endMs) / 1000 + seconds);
    if (secondsLeft <= 0 || hasExpiredBefore(timer, start, record)) return [];
    const place = record.twin?.lines[setting];
    const text = `${setting}=${String(record.settings[setting] ?? `${seconds}s`)}`;
    return { of: 'timer', text, secondsLeft, ...(place && { file: place.file, line: place.line }) };
  });
}

/** Returns true if the same timer has run to its end earlier, so that the run does show what follows. */
function hasExpiredBefore(timer: ClusterTimer, last: TimelineEvent | undefined, record: RunRecord): boolean {
  // The event that reports the expiry may come a little early.
  const expiryMs = ({ atMs }: TimelineEvent): number => atMs + 1000 * (timer.seconds - 1);
  return eventsOf(timer.starts, record).some(
    (start) =>
      last !== undefined &&
      topicOf(start) === topicOf(last) &&
      expiryMs(start) < last.atMs &&
      !isStopped(timer, start, expiryMs(start), record),
  );
}

function isStopped(timer: ClusterTimer, start: TimelineEvent, endMs: number, record: RunRecord): boolean {
  const { stoppedBy, stoppedByCommand, starts } = timer;
  const repairMs = finalRepairMs(record) ?? Infinity;
  const about = starts.about === undefined ? undefined : [topicOf(start)];
  // lab's own repair only hides what the cluster would have done.
  const isCommand = ({ command = '', atMs }: TimelineEvent): boolean =>
    stoppedByCommand !== undefined && command.includes(stoppedByCommand) && atMs < repairMs;
  return record.events
    .filter(({ atMs }) => atMs > start.atMs && atMs <= endMs)
    .some((event) => matches(event, stoppedBy, about) || isCommand(event) || endsServer(event, start.node));
}

function endsServer({ kind, node, subject, effects }: TimelineEvent, server: string | undefined): boolean {
  if (kind === 'fenced' || kind === 'reset-itself') return subject === server;
  return kind === 'fault-injected' && node === server && (isCrash(effects) || effects?.power === 'rebooted');
}
