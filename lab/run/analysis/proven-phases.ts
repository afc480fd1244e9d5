import { keepsFileValues } from '../../results/implied-settings.ts';
import { isClientPhase } from '../../results/phases.ts';
import type { Phase, RunRecord, Window } from '../../results/record.ts';
import type { TimelineEvent } from '../../results/timeline.ts';
import { hasAddress, isPrimary, serversThat } from '../../results/state/cluster-state.ts';
import { busyMs, periodsOf, type StateChange } from '../../results/state/history.ts';
import { stretchesOf } from '../../results/state/obstacles.ts';
import { longWaitMs, type Wait } from '../../results/state/story/happening.ts';
import { before, lastMs } from '../../results/state/story/find-events.ts';
import { happeningsOf } from '../../results/state/story/happenings.ts';
import {
  inFilesOf,
  joinNotes,
  managerOf,
  settingOf,
  settingsOf,
  detectionMs,
} from '../../results/state/story/name-settings.ts';
import { retryKinds } from '../../results/client-timers.ts';
import { isAnswer } from '../../results/state/story/silent-waits.ts';

/**
 * Checks the phases of each stall, which were first cut as for a clean takeover, against the events. Time in which something failed is
 * renamed after that failure, and time without evidence becomes `unexplained`.
 */
export function withProvenPhases(record: RunRecord): RunRecord {
  const { happenings, history } = happeningsOf(record);
  const windows = record.windows.map((window): Window => {
    const stall = window.stalls.find(({ client }) => client === window.worst);
    // Add the obstacles that the phases lack: early releases treated every stall as a single takeover.
    const obstacles = (stall === undefined ? [] : stretchesOf(stall, history))
      .filter(
        ({ obstacle }) =>
          !['unexplained', ...actionPhases].includes(obstacle ?? '') &&
          window.phases.every(({ name }) => name !== obstacle),
      )
      .map(({ obstacle: phase, startMs: fromMs, endMs: toMs, until }) => ({
        phase,
        fromMs,
        toMs,
        evidence: until?.text ?? '',
      }));
    const failures = happenings.flatMap(({ waits = [], text, setting }) =>
      waits
        .filter(({ client = window.worst }) => client === window.worst)
        .map((wait, n) => ({ ...wait, evidence: text, governedBy: n === 0 ? setting : undefined })),
    );
    const phases = [...obstacles, ...failures].reduce(withSpan, window.phases).map(inSequence);
    const named = phases
      .flatMap((phase) => proven(phase, window, record, history))
      .flatMap((phase) => afterServiceIsBack(phase, window.worst, record))
      .flatMap((phase) => withinTimer(phase, record, failures))
      .flatMap((phase) => withClientEvidence(phase, window.worst, record))
      .map((phase) => withAllStarts(withDecisiveSetting(phase, window, record), record));
    return { ...window, phases: named.flatMap((phase) => withReasons(phase, failures)) };
  });
  return { ...record, windows, phases: windows[0]?.phases ?? record.phases };
}

/** Marks the part of a phase that is longer than its timer as unexplained. */
function withinTimer(phase: Phase, { settings, events }: RunRecord, waits: readonly Span[]): Phase[] {
  const [startMs, endMs] = [phase.startMs ?? 0, phase.endMs ?? 0];
  // If the cluster manager started during the phase, its startup timers applied, so the detection time is not used.
  const begunMs = events.findLast(({ kind, atMs }) => kind === 'manager-started' && atMs < endMs)?.atMs ?? 0;
  const fromMs =
    {
      detect: begunMs > startMs ? endMs : endMs - (detectionMs(settings) ?? Infinity),
      monitor: waits.find((each) => each.phase === 'monitor' && Math.abs(each.toMs - endMs) < 1000)?.fromMs,
    }[phase.name] ?? startMs;
  if (fromMs - startMs < longWaitMs) return [phase];
  return [...part({ ...bare(phase), name: 'unexplained' }, startMs, fromMs), ...part(phase, fromMs, endMs)];
}

/** Cites the setting that counts: a `consensus` that outweighs the token, or the files of the server that becomes master. */
function withDecisiveSetting(phase: Phase, { startMs }: Window, record: RunRecord): Phase {
  if (phase.setting !== undefined && keepsFileValues(record.settings, phase.setting))
    return { ...bare(phase), governedBy: settingOf(record, [phase.setting]) ?? '' };
  const { token, consensus } = record.settings;
  if (
    phase.setting === 'token' &&
    1000 * (phase.seconds ?? 0) > Number(consensus) &&
    Number(consensus) > 2 * Number(token)
  )
    return { ...phase, governedBy: settingsOf(record, ['consensus', 'token']) ?? '' };
  const node = record.events.find(({ kind, atMs }) => kind === 'became-master' && atMs > startMs)?.node;
  const { governedBy } = phase;
  return node === undefined || governedBy === undefined
    ? phase
    : { ...phase, governedBy: inFilesOf(record, node, governedBy) };
}

/** A phase cites the last resource that starts in it. If the earlier ones took long, this lists them all instead. */
function withAllStarts(phase: Phase, record: RunRecord): Phase {
  const [fromMs, toMs] = [phase.startMs ?? 0, phase.endMs ?? 0];
  const starts = record.events.filter(
    ({ kind, atMs }) => kind === 'resource-starting' && atMs >= fromMs && atMs < toMs,
  );
  const earlierMs = (starts.at(-1)?.atMs ?? 0) - (starts[0]?.atMs ?? 0);
  if (phase.name !== 'other-resources' || earlierMs < longWaitMs) return phase;
  const resources = new Set(starts.map(({ subject }) => subject));
  return { ...phase, governedBy: joinNotes(...resources, settingOf(record, ['property.batch-limit'])) ?? '' };
}

/** Blames a client's retries and timers only if its TCP segments and its errors agree. */
function withClientEvidence(phase: Phase, client: string | null, { events, clients }: RunRecord): Phase[] {
  const { name, timer, startMs, endMs } = phase;
  if (startMs === null || endMs === null || !['reconnect', 'resume'].includes(name)) return [phase];
  const segments = events.filter(
    ({ source, subject }) => subject === client && ['fabric', 'capture'].includes(source),
  );
  const during = segments.filter(
    ({ atMs, uncertaintyMs }) => atMs + uncertaintyMs > startMs - 50 && atMs - uncertaintyMs < endMs + 50,
  );
  const acceptedMs = during.findLast(({ kind }) => kind === 'connection-accepted')?.atMs;
  // A client that only connects in this phase cannot have been refused by the grace period.
  if (name === 'resume')
    return [(acceptedMs ?? 0) > startMs + 500 ? { ...bare(phase), name: 'reconnect' } : phase];
  // On a connection that stays open, the retries end with the client's last segment.
  const lastSegmentMs = Math.max(startMs, during.at(-1)?.atMs ?? 0);
  if (
    timer !== undefined &&
    segments.length > 0 &&
    acceptedMs === undefined &&
    endMs - lastSegmentMs > (during.length > 0 ? 500 : 0)
  ) {
    const rest = { ...bare(phase), name: endMs - lastSegmentMs < longWaitMs ? 'resume' : 'unexplained' };
    return [...part(phase, startMs, lastSegmentMs), ...part(rest, lastSegmentMs, endMs)];
  }
  const { error = [], endMs: ends = [] } = clients.find((each) => each.name === client)?.samples ?? {};
  const lastError = error.findLast(
    (each, n) => each !== null && (ends[n] ?? 0) < endMs && (ends[n] ?? 0) > startMs - 1000,
  );
  // `timeo` is only left as the timer if the segments did not show which timer ended the wait.
  const isUnproven =
    isAnswer(lastError) ||
    (timer === undefined && endMs - startMs < 500) ||
    (timer === 'timeo' && segments.length > 0);
  return [isUnproven ? { ...bare(phase), includes: phase.includes, ...(timer && { timer }) } : phase];
}

/** Renames unexplained time to `trouble` where the story of the run has a reason for it. */
function withReasons(phase: Phase, waits: readonly (Wait & Span)[]): Phase[] {
  const [startMs, endMs] = [phase.startMs ?? 0, phase.endMs ?? 0];
  const wait = waits.find(
    ({ fromMs, toMs }) => toMs < Infinity && Math.min(toMs, endMs) - Math.max(fromMs, startMs) >= longWaitMs,
  );
  if (phase.name !== 'unexplained' || wait === undefined) return [phase];
  const own = { ...wait, phase: 'trouble', toMs: Math.min(wait.toMs, endMs) };
  return withSpan([phase], own).flatMap((each) => withReasons(each, waits));
}

/** Renames a phase that cannot follow the previous one: nothing is released after fencing, and nothing starts after a stale ARP entry. */
function inSequence(phase: Phase, n: number, all: readonly Phase[]): Phase {
  const previous = all.slice(0, n).findLast(({ seconds }) => (seconds ?? 0) > 0)?.name;
  if ((phase.seconds ?? 0) === 0) return phase;
  if (previous === 'fence' && ['release', 'detect'].includes(phase.name))
    return { ...bare(phase), name: 'decide' };
  return previous === 'arp' && phase.name === 'serve' ? { ...bare(phase), name: 'reconnect' } : phase;
}

/** The phases in which the cluster manager runs one action after the other. */
const actionPhases = ['decide', 'release', 'promote', 'mount', 'address', 'serve', 'export'];

function proven(phase: Phase, window: Window, record: RunRecord, history: readonly StateChange[]): Phase[] {
  const { name, startMs, endMs, includes } = phase;
  if (startMs === null || endMs === null) return [phase];
  const within = (fromMs: number, test: (event: TimelineEvent) => boolean): TimelineEvent | undefined =>
    record.events.findLast((event) => event.atMs >= fromMs && event.atMs <= endMs && test(event));
  const unexplained = { ...bare(phase), name: 'unexplained', includes };
  // keepalived reports no actions, and a virtual machine boots after the cluster has started it.
  const reportsActions =
    history.length > 0 &&
    ['pacemaker', 'heartbeat'].includes(managerOf(record) ?? '') &&
    !within(0, ({ kind }) => kind === 'vm-started');
  if (
    actionPhases.includes(name) &&
    reportsActions &&
    endMs - startMs - busyMs(history, startMs, endMs) > 2 * longWaitMs
  )
    return [unexplained];
  if (name === 'release') {
    const advertMs = 1000 * Number(record.settings['advert_int']);
    const releasing = /^(?:demoted|address-removed|release-begun|resource-stop|became-backup)/;
    // A master of keepalived that hands over is replaced within one advertisement.
    const isReleased =
      !(endMs - startMs > 2 * advertMs) && within(startMs - 1000, ({ kind }) => releasing.test(kind));
    // The setting for a failback has no part in a release that an operator or a fault has caused.
    const causes = phase.setting === 'autoFailback' ? ['order', 'fault-injected'] : ['order'];
    const isCaused = within(Math.min(window.startMs, startMs), ({ kind }) => causes.includes(kind));
    if (endMs - startMs < 1000 || isReleased) return [isCaused ? { ...bare(phase), includes } : phase];
    // keepalived declares no server dead. The backup just becomes master, so the phase is really `detect`.
    const governedBy = settingOf(record, ['advert_int']);
    const isTooLong = endMs - startMs > (detectionMs(record.settings) ?? 0);
    if (isTooLong || !within(endMs, ({ kind }) => kind === 'became-master')) return [unexplained];
    const detection = { ...bare(phase), name: 'detect', setting: 'advert_int' };
    return [governedBy === undefined ? detection : { ...detection, governedBy }];
  }
  const hasNoServer = periodsOf(history, startMs, endMs).every(
    ({ state }) => serversThat(state, isPrimary).length === 0,
  );
  if (name === 'reconnect' && history.length > 0 && hasNoServer && endMs - startMs >= 1000)
    return [unexplained];
  if (endMs - startMs < longWaitMs || name === 'open') return [phase];
  if (includes.some((each) => !isClientPhase(each))) return [unexplained];
  // A takeover that was rolled back may never have begun the step that was next.
  const isRolledBack = within(endMs - 1, ({ kind }) => kind === 'demoted');
  if (isRolledBack && actionPhases.includes(name)) return [unexplained];
  // A stopped service does not wait for a replica.
  if (
    name === 'outage' &&
    within(startMs - 1000, ({ kind }) => kind === 'address-removed') &&
    !within(endMs, ({ kind }) => kind === 'fault-lifted')
  )
    return [unexplained];
  // If a command or a repair ended the phase, neither a timer nor the cluster's work explains its length.
  const isEnded = within(endMs - 1500, ({ kind }) => kind === 'order' || kind === 'fault-lifted');
  if (isEnded && (actionPhases.includes(name) || isClientPhase(name))) return [unexplained];
  // keepalived does not say which line of its script took so long.
  if (actionPhases.includes(name) && 'advert_int' in record.settings) return [{ ...bare(phase), includes }];
  return [phase];
}

/** A client's timers are only to blame after the last sign that the service was not back. The time before that becomes `unexplained`. */
function afterServiceIsBack(phase: Phase, client: string | null, record: RunRecord): Phase[] {
  const { name, startMs, endMs } = phase;
  if (startMs === null || endMs === null || !['reconnect', 'resume'].includes(name)) return [phase];
  const run = happeningsOf(record);
  const withoutAddress = periodsOf(run.history, startMs, endMs).filter(
    ({ state, until }) =>
      until?.event.kind === 'address-added' && serversThat(state, hasAddress).length === 0,
  );
  const waits = run.happenings
    .flatMap((each) => each.waits ?? [])
    .filter(
      (each) =>
        each.isRough !== true && (each.client ?? client) === client && each.toMs > startMs + longWaitMs,
    );
  const signs = [...withoutAddress, ...waits].map(({ toMs }) => toMs);
  if (name === 'reconnect' && endMs - startMs >= longWaitMs) {
    const retriedMs = lastMs(run, endMs - 1000, ({ kind, node }) => retryKinds.has(kind) && node === client);
    const { error = [], startMs: starts = [] } =
      run.clients.find((each) => each.name === client)?.samples ?? {};
    // Soft NFS mounts fail with EIO while TCP is still backing off, so that error says nothing about the service.
    const failedMs = starts.findLast((ms, n) => ms < endMs && (error[n] ?? 'EIO') !== 'EIO') ?? 0;
    const triedMs = Math.max(retriedMs, failedMs);
    if (triedMs > startMs + longWaitMs) signs.push(triedMs);
    // A repair after a failed try may be what has brought the service back.
    if (triedMs >= startMs) signs.push(lastMs(run, endMs, { kind: 'order' }));
    signs.push(
      lastMs(run, endMs, {
        kind: 'fault-lifted',
        node: before(run, endMs + 1, { kind: 'service-holder' })?.node,
      }),
    );
  }
  const backMs = Math.max(...signs.filter((ms) => ms <= endMs));
  if (backMs - startMs < 1000) return [phase];
  const unexplained = { ...bare(phase), name: 'unexplained', includes: phase.includes };
  return [...part(unexplained, startMs, backMs), ...part(phase, backMs, endMs)];
}

interface Span {
  phase?: string | undefined;
  fromMs: number;
  toMs: number;
  evidence: string;
  governedBy?: string | undefined;
}

/** Inserts a phase for a span of time, and shortens or removes the phases that it overlaps. */
function withSpan(all: Phase[], { phase: name, fromMs, toMs, evidence, governedBy }: Span): Phase[] {
  const touched = all.filter(
    ({ startMs, endMs }) => Math.min(endMs ?? 0, toMs) - Math.max(startMs ?? Infinity, fromMs) >= 1,
  );
  const [first, last] = [touched[0], touched.at(-1)];
  if (name === undefined || first === undefined || last === undefined) return all;
  const [startMs, endMs] = [Math.max(fromMs, first.startMs ?? 0), Math.min(toMs, last.endMs ?? 0)];
  // If the clients wrote again before the span ended, they were not waiting for it.
  const isAwaited = toMs <= endMs + 1 || all.at(-1)?.name === 'open';
  if (!isAwaited || endMs - startMs < 1000 || touched.every((each) => each.name === name)) return all;
  const [head, tail] = [part(first, -Infinity, fromMs), part(last, toMs, Infinity)];
  const total = (phases: readonly Phase[]): number =>
    phases.reduce((ms, { seconds }) => ms + 1000 * (seconds ?? 0), 0);
  const seconds = Math.round(total(touched) - total([...head, ...tail])) / 1000;
  const own = {
    ...bare(first),
    name,
    startMs,
    endMs,
    seconds,
    evidence,
    ...(governedBy !== undefined && { governedBy }),
  };
  return [...all.slice(0, all.indexOf(first)), ...head, own, ...tail, ...all.slice(all.indexOf(last) + 1)];
}

/** Returns a phase without the fields that depend on its name, such as its setting and advice. */
function bare({ name, seconds, observed, startMs, endMs, evidence, uncertaintyMs }: Phase): Phase {
  return { name, seconds, observed, startMs, endMs, includes: [], evidence, uncertaintyMs };
}

/** Returns the part of a phase between two moments. The parts of a phase add up to it, to the millisecond. */
function part(phase: Phase, fromMs: number, toMs: number): Phase[] {
  const [startMs, endMs] = [Math.max(fromMs, phase.startMs ?? 0), Math.min(toMs, phase.endMs ?? 0)];
  const offsetMs = (ms: number): number =>
    Math.round(ms === phase.endMs ? 1000 * (phase.seconds ?? 0) : ms - (phase.startMs ?? 0));
  const seconds = (offsetMs(endMs) - offsetMs(startMs)) / 1000;
  const evidence = endMs === phase.endMs ? phase.evidence : 'something else began';
  return endMs > startMs && seconds > 0 ? [{ ...phase, startMs, endMs, seconds, evidence }] : [];
}
