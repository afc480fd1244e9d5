import { differsBetweenFiles } from '../../results/implied-settings.ts';
import { isClientPhase } from '../../results/phases.ts';
import type { Phase, RunRecord, Window } from '../../results/record.ts';
import type { TimelineEvent } from '../../results/timeline.ts';
import { hasAddress, hasPrimary, runningServers } from '../../results/state/cluster-state.ts';
import { busyMs, periodsOf } from '../../results/state/history.ts';
import { obstaclesDuring } from '../../results/state/obstacles.ts';
import { longWaitMs, type Wait } from '../../results/state/story/story-line.ts';
import { isForeignVolume, before, lastEventMs } from '../../results/state/story/find-events.ts';
import { storyLinesOf } from '../../results/state/story/story-lines.ts';
import {
  inFilesOf,
  joinNotes,
  managerOf,
  settingOf,
  settingsOf,
  detectionMs,
} from '../../results/state/story/name-settings.ts';
import { clientTimers, retryKinds } from '../../results/client-timers.ts';
import { isServerError } from '../../results/state/story/silent-waits.ts';
import { relabelled, withoutSetting } from './cut-into-phases.ts';

/**
 * Corrects the phases of each window's longest stall, which were computed as if the takeover had been clean. Time lost to a
 * failure gets its own phase, e.g. `failed-stop`. A phase that the events do not confirm is relabelled, usually as `unexplained`.
 * A phase's `governedBy` is the setting that the report blames for its length; it is corrected here too.
 */
export function withVerifiedPhases(record: RunRecord): RunRecord {
  const { storyLines, history } = storyLinesOf(record);
  const windows = record.windows.map((window): Window => {
    const stall = window.stalls.find(({ client }) => client === window.worst);
    // Add missing phases for obstacles such as `no-quorum`. Records from early versions of lab do not have them.
    const obstacles = (stall === undefined ? [] : obstaclesDuring(stall, history))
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
    // Each line of the story lists the periods in which it kept clients waiting.
    const storyWaits = storyLines.flatMap(({ waits = [], text, setting, volume }) =>
      (isForeignVolume(storyLinesOf(record), window.worst, volume) ? [] : waits)
        .filter(({ client = window.worst }) => client === window.worst)
        .map((wait, n) => ({ ...wait, evidence: text, governedBy: n === 0 ? setting : undefined })),
    );
    const phases = [...obstacles, ...storyWaits]
      .reduce(insertPhase, window.phases)
      .map(relabelIfOutOfSequence);
    const corrected = phases
      .flatMap((phase) => relabelIfUnconfirmed(phase, window, record))
      .flatMap((phase) => splitOffDowntime(phase, window.worst, record))
      .flatMap((phase) => splitOffTimerExcess(phase, record, storyWaits))
      .flatMap((phase) => withClientEvidence(phase, window.worst, record))
      .map((phase) => citeAllStartedResources(correctCitedSetting(phase, window, record), record));
    return { ...window, phases: corrected.flatMap((phase) => relabelAsTrouble(phase, storyWaits)) };
  });
  return { ...record, windows, phases: windows[0]?.phases ?? record.phases };
}

/** If a `detect` or `monitor` phase lasted at least 5 s longer than its timer allows, labels the excess `unexplained`. */
function splitOffTimerExcess(phase: Phase, { settings, events }: RunRecord, waits: readonly Span[]): Phase[] {
  const [startMs, endMs] = [phase.startMs ?? 0, phase.endMs ?? 0];
  // If the cluster manager started during `detect`, the detection timer explains none of the phase: startup uses other timers.
  const managerStartMs =
    events.findLast(({ kind, atMs }) => kind === 'manager-started' && atMs < endMs)?.atMs ?? 0;
  const fromMs =
    {
      detect: managerStartMs > startMs ? endMs : endMs - (detectionMs(settings) ?? Infinity),
      monitor: waits.find((each) => each.phase === 'monitor' && Math.abs(each.toMs - endMs) < 1000)?.fromMs,
    }[phase.name] ?? startMs;
  if (fromMs - startMs < longWaitMs) return [phase];
  return [...part(relabelled(phase, 'unexplained'), startMs, fromMs), ...part(phase, fromMs, endMs)];
}

/**
 * Corrects the setting that a phase cites, in three cases:
 * - The setting has several values in the user's files, e.g. one per server: cites each line.
 * - The setting is `token`, but `consensus` is more than twice `token` and the phase lasted longer than `consensus`: cites both.
 * - keepalived has a new master: cites that server's files rather than its peer's.
 */
function correctCitedSetting(phase: Phase, { startMs, endMs }: Window, record: RunRecord): Phase {
  if (phase.setting !== undefined && differsBetweenFiles(record.settings, phase.setting))
    return { ...withoutSetting(phase), governedBy: settingOf(record, [phase.setting]) ?? '' };
  const { token, consensus } = record.settings;
  if (
    phase.setting === 'token' &&
    1000 * (phase.seconds ?? 0) > Number(consensus) &&
    Number(consensus) > 2 * Number(token)
  )
    return { ...phase, governedBy: settingsOf(record, ['consensus', 'token']) ?? '' };
  const node = record.events.find(
    ({ kind, atMs }) => kind === 'became-master' && atMs > startMs && atMs <= endMs,
  )?.node;
  const { governedBy } = phase;
  return node === undefined || governedBy === undefined
    ? phase
    : { ...phase, governedBy: inFilesOf(record, node, governedBy) };
}

/** Makes `other-resources` cite every resource started during it, not just the last, if the earlier ones took 5 s or more. */
function citeAllStartedResources(phase: Phase, record: RunRecord): Phase {
  const [fromMs, toMs] = [phase.startMs ?? 0, phase.endMs ?? 0];
  const starts = record.events.filter(
    ({ kind, atMs }) => kind === 'resource-starting' && atMs >= fromMs && atMs < toMs,
  );
  const earlierMs = (starts.at(-1)?.atMs ?? 0) - (starts[0]?.atMs ?? 0);
  if (phase.name !== 'other-resources' || earlierMs < longWaitMs) return phase;
  const resources = new Set(starts.map(({ subject }) => subject));
  return { ...phase, governedBy: joinNotes(...resources, settingOf(record, ['property.batch-limit'])) ?? '' };
}

/**
 * Checks `reconnect` (the client has yet to retry) and `resume` (it has reached the server, but cannot write yet) against the
 * client's TCP segments and write errors. If they do not fit, relabels the phase or stops blaming its setting.
 */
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
  // If the client connected over 0.5 s into `resume`, it was still reconnecting, not waiting for the NFS grace period.
  if (name === 'resume') return [(acceptedMs ?? 0) > startMs + 500 ? relabelled(phase, 'reconnect') : phase];
  // If the client connected 3 s after a refusal, it made a fixed pause, and none of its configurable timeouts expired.
  const refusal = segments.findLast(({ kind, atMs }) => kind === 'connection-refused' && atMs < endMs);
  if (timer === undefined && refusal && Math.abs((acceptedMs ?? 0) - refusal.atMs - 3000) < 100)
    return [{ ...withoutSetting(phase), includes: phase.includes, governedBy: clientTimers.refused }];
  // If the client made no new connection, blame its retry timer only up to the last TCP segment, and split off the rest.
  const lastSegmentMs = Math.max(startMs, during.at(-1)?.atMs ?? 0);
  if (
    timer !== undefined &&
    segments.length > 0 &&
    acceptedMs === undefined &&
    endMs - lastSegmentMs > (during.length > 0 ? 500 : 0)
  ) {
    const rest = relabelled(phase, endMs - lastSegmentMs < longWaitMs ? 'resume' : 'unexplained');
    return [...part(phase, startMs, lastSegmentMs), ...part(rest, lastSegmentMs, endMs)];
  }
  const { error = [], endMs: ends = [] } = clients.find((each) => each.name === client)?.samples ?? {};
  const lastError = error.findLast(
    (each, n) => each !== null && (ends[n] ?? 0) < endMs && (ends[n] ?? 0) > startMs - 1000,
  );
  // `timer` starts as the guess 'timeo'. If packets were captured and deciding-timer.ts left it unchanged, they did not confirm it.
  const isUnconfirmedGuess = timer === 'timeo' && segments.length > 0;
  const isTooBrief = timer === undefined && endMs - startMs < 500;
  const hasRetried = during.some(
    ({ kind, node }) => retryKinds.has(kind) || (kind === 'connection-closed' && node === client),
  );
  const lacksRetry = phase.governedBy === clientTimers.backOff && segments.length > 0 && !hasRetried;
  // In these cases, keep the phase, but do not name a setting as its cause.
  const isUnproven = isServerError(lastError) || isTooBrief || isUnconfirmedGuess || lacksRetry;
  return [
    isUnproven ? { ...withoutSetting(phase), includes: phase.includes, ...(timer && { timer }) } : phase,
  ];
}

/** Where an `unexplained` phase overlaps a wait with a known cause for 5 s or more, relabels the overlap as `trouble`. */
function relabelAsTrouble(phase: Phase, waits: readonly (Wait & Span)[]): Phase[] {
  const [startMs, endMs] = [phase.startMs ?? 0, phase.endMs ?? 0];
  const wait = waits.find(
    ({ fromMs, toMs }) => toMs < Infinity && Math.min(toMs, endMs) - Math.max(fromMs, startMs) >= longWaitMs,
  );
  if (phase.name !== 'unexplained' || wait === undefined) return [phase];
  const overlap = { ...wait, phase: 'trouble', toMs: Math.min(wait.toMs, endMs) };
  return insertPhase([phase], overlap).flatMap((each) => relabelAsTrouble(each, waits));
}

/**
 * Relabels a phase that makes no sense after the previous one. After `fence`, the old server is known to be down, so `detect` or
 * `release` becomes `decide`. After `arp` (a stale ARP entry), the service is already up, so `serve` becomes `reconnect`.
 */
function relabelIfOutOfSequence(phase: Phase, n: number, all: readonly Phase[]): Phase {
  const previous = all.slice(0, n).findLast(({ seconds }) => (seconds ?? 0) > 0)?.name;
  if ((phase.seconds ?? 0) === 0) return phase;
  if (previous === 'fence' && ['release', 'detect'].includes(phase.name)) return relabelled(phase, 'decide');
  return previous === 'arp' && phase.name === 'serve' ? relabelled(phase, 'reconnect') : phase;
}

/** The phases in which the cluster manager should be busy stopping or starting resources. */
const actionPhases = ['decide', 'release', 'promote', 'mount', 'address', 'serve', 'export'];

/** Relabels a phase, or removes the setting that it blames, if the events do not confirm it. */
function relabelIfUnconfirmed(phase: Phase, window: Window, record: RunRecord): Phase[] {
  const { history } = storyLinesOf(record);
  const { name, startMs, endMs, includes } = phase;
  if (startMs === null || endMs === null) return [phase];
  const eventSince = (fromMs: number, test: (event: TimelineEvent) => boolean): TimelineEvent | undefined =>
    record.events.findLast((event) => event.atMs >= fromMs && event.atMs <= endMs && test(event));
  const unexplained = { ...relabelled(phase, 'unexplained'), includes };
  // An action phase is unexplained if the cluster manager was idle for over 10 s of it. Skip this test for keepalived, which logs
  // no actions, and if the service is a virtual machine, which is still booting after its start action has ended.
  const reportsActions =
    history.length > 0 &&
    ['pacemaker', 'heartbeat'].includes(managerOf(record) ?? '') &&
    !eventSince(0, ({ kind }) => kind === 'vm-started');
  if (
    actionPhases.includes(name) &&
    reportsActions &&
    endMs - startMs - busyMs(history, startMs, endMs) > 2 * longWaitMs
  )
    return [unexplained];
  // A server can keep serving after it was declared dead. Its clients then wait for the fencing, and not for any detection.
  const fenced = eventSince(startMs, ({ kind }) => kind === 'fence-confirmed');
  if (name === 'detect' && fenced !== undefined) {
    const lastBeforeStall = before(
      storyLinesOf(record),
      startMs,
      { shows: 'to-be-fenced', server: fenced.subject },
      { kind: 'fence-confirmed' },
    );
    if (lastBeforeStall?.shows === 'to-be-fenced')
      return [
        ...part({ ...unexplained, name: 'fence' }, startMs, fenced.atMs),
        ...part(unexplained, fenced.atMs, endMs),
      ];
  }
  if (name === 'release') {
    const advertMs = 1000 * Number(record.settings['advert_int']);
    const releasing = /^(?:demoted|address-removed|release-begun|resource-stop|became-backup)/;
    // `release` means that the old server gave up the service, so require an event that shows it. With keepalived, the phase must
    // also be short: a handover takes at most one `advert_int`, and two are allowed here. For other managers, `advertMs` is NaN.
    const isReleased =
      !(endMs - startMs > 2 * advertMs) && eventSince(startMs - 1000, ({ kind }) => releasing.test(kind));
    // Blame no setting if an operator command (`order`) caused the handover, and do not blame `autoFailback` after a fault.
    const causes = phase.setting === 'autoFailback' ? ['order', 'fault-injected'] : ['order'];
    const trigger = eventSince(Math.min(window.startMs, startMs), ({ kind }) => causes.includes(kind));
    if (endMs - startMs < 1000 || isReleased)
      return [trigger ? { ...withoutSetting(phase), includes } : phase];
    // No handover was seen. If a keepalived backup became master within the detection time, the phase was really `detect`.
    // keepalived logs no "peer is dead" message that would have shown this.
    const governedBy = settingOf(record, ['advert_int']);
    const isTooLong = endMs - startMs > (detectionMs(record.settings) ?? 0);
    if (isTooLong || !eventSince(endMs, ({ kind }) => kind === 'became-master')) return [unexplained];
    const detection = { ...relabelled(phase, 'detect'), setting: 'advert_int' };
    return [governedBy === undefined ? detection : { ...detection, governedBy }];
  }
  const hasNoPrimary = periodsOf(history, startMs, endMs).every(({ state }) => !hasPrimary(state));
  if (name === 'reconnect' && history.length > 0 && hasNoPrimary && endMs - startMs >= 1000)
    return [unexplained];
  if (endMs - startMs < longWaitMs || name === 'open') return [phase];
  // If the scenario restarted the service, the clients were waiting for that repair until then.
  const repairMs = eventSince(startMs + longWaitMs, ({ kind }) => kind === 'fault-lifted')?.atMs;
  if (name === 'restart' && repairMs !== undefined)
    return [...part({ ...phase, name: 'outage' }, startMs, repairMs), ...part(phase, repairMs, endMs)];
  // `includes` lists earlier phases whose end was not observed. If one of them is a server-side phase, the delay may belong to that phase.
  if (includes.some((each) => !isClientPhase(each))) return [unexplained];
  // If a demotion ended the phase, the takeover was rolled back, so the step that names the phase (e.g. the mount) may never have run.
  const isRolledBack = eventSince(endMs - 1, ({ kind }) => kind === 'demoted');
  if (isRolledBack && actionPhases.includes(name)) return [unexplained];
  // In the phase `outage`, clients are blocked without a takeover, by DRBD or by the fault itself. If the service address was removed,
  // they were not waiting for DRBD, so keep the phase only if it ended when the fault was lifted.
  const isBlockedWithoutTakeover = name === 'outage';
  const lostAddress = eventSince(startMs - 1000, ({ kind }) => kind === 'address-removed');
  const endedWhenLifted = eventSince(endMs, ({ kind }) => kind === 'fault-lifted');
  if (isBlockedWithoutTakeover && lostAddress && !endedWhenLifted) return [unexplained];
  // If the phase ended just after an operator command or the end of a fault, no timer or cluster action explains its length.
  const endedByScenario = eventSince(endMs - 1500, ({ kind }) => kind === 'order' || kind === 'fault-lifted');
  if (endedByScenario && (actionPhases.includes(name) || isClientPhase(name))) return [unexplained];
  // With keepalived, keep the phase but blame no setting: the log does not show which line of the notify script was slow.
  if (actionPhases.includes(name) && 'advert_int' in record.settings)
    return [{ ...withoutSetting(phase), includes }];
  return [phase];
}

/**
 * Labels the start of a `reconnect` or `resume` phase `unexplained` if the service was still down then, e.g. because no server
 * had the address or a retry failed. The client's timers can only explain the time after that.
 */
function splitOffDowntime(phase: Phase, client: string | null, record: RunRecord): Phase[] {
  const { name, startMs, endMs } = phase;
  if (startMs === null || endMs === null || !['reconnect', 'resume'].includes(name)) return [phase];
  const run = storyLinesOf(record);
  const withoutAddress = periodsOf(run.history, startMs, endMs).filter(
    ({ state, until }) =>
      until?.event.kind === 'address-added' && runningServers(state, hasAddress).length === 0,
  );
  // Use only the waits of this client that have a specific, known cause.
  const waits = run.storyLines
    .flatMap((each) => each.waits ?? [])
    .filter((each) => each.isVague !== true && (each.client ?? client) === client && each.toMs > startMs);
  const stillDownTimes = [...withoutAddress, ...waits].map(({ toMs }) => toMs);
  if (name === 'reconnect' && endMs - startMs >= longWaitMs) {
    const retriedMs = lastEventMs(
      run,
      endMs - 1000,
      ({ kind, node }) => retryKinds.has(kind) && node === client,
    );
    const { error = [], startMs: starts = [] } =
      run.clients.find((each) => each.name === client)?.samples ?? {};
    // Find the last failed write. Ignore EIO: soft NFS mounts return it while TCP is backing off, even if the service is up.
    const failedMs = starts.findLast((ms, n) => ms < endMs && (error[n] ?? 'EIO') !== 'EIO') ?? 0;
    const lastAttemptMs = Math.max(retriedMs, failedMs);
    if (lastAttemptMs > startMs + longWaitMs) stillDownTimes.push(lastAttemptMs);
    // If a retry failed during the phase, assume that the service was down until the last operator command (`order`).
    if (lastAttemptMs >= startMs) stillDownTimes.push(lastEventMs(run, endMs, { kind: 'order' }));
    // Also assume that it was down until the last fault on the active server ended.
    const activeServer = before(run, endMs + 1, { kind: 'service-holder' })?.node;
    stillDownTimes.push(lastEventMs(run, endMs, { kind: 'fault-lifted', node: activeServer }));
  }
  const backMs = Math.max(...stillDownTimes.filter((ms) => ms <= endMs));
  if (backMs - startMs < 1000) return [phase];
  const unexplained = { ...relabelled(phase, 'unexplained'), includes: phase.includes };
  return [...part(unexplained, startMs, backMs), ...part(phase, backMs, endMs)];
}

/** A time range with a known cause. If `phase` is set, that part of the stall is relabelled with it. */
interface Span {
  phase?: string | undefined;
  fromMs: number;
  toMs: number;
  evidence: string;
  governedBy?: string | undefined;
}

/** Inserts a phase for a span of time, and shortens or removes the phases that it overlaps. */
function insertPhase(all: Phase[], { phase: name, fromMs, toMs, evidence, governedBy }: Span): Phase[] {
  const overlapped = all.filter(
    ({ startMs, endMs }) => Math.min(endMs ?? 0, toMs) - Math.max(startMs ?? Infinity, fromMs) >= 1,
  );
  const [first, last] = [overlapped[0], overlapped.at(-1)];
  if (name === undefined || first === undefined || last === undefined) return all;
  const [startMs, endMs] = [Math.max(fromMs, first.startMs ?? 0), Math.min(toMs, last.endMs ?? 0)];
  // Ignore a span that outlasted the stall: the clients cannot have been waiting for it. Keep it if the stall never ended (`open`).
  const isAwaited = toMs <= endMs + 1 || all.at(-1)?.name === 'open';
  if (!isAwaited || endMs - startMs < 1000 || overlapped.every((each) => each.name === name)) return all;
  const [head, tail] = [part(first, -Infinity, fromMs), part(last, toMs, Infinity)];
  const total = (phases: readonly Phase[]): number =>
    phases.reduce((ms, { seconds }) => ms + 1000 * (seconds ?? 0), 0);
  const seconds = Math.round(total(overlapped) - total([...head, ...tail])) / 1000;
  const inserted = {
    ...relabelled(first, name),
    startMs,
    endMs,
    seconds,
    evidence,
    ...(governedBy !== undefined && { governedBy }),
  };
  const index = all.indexOf(first);
  return all.toSpliced(index, all.indexOf(last) + 1 - index, ...head, inserted, ...tail);
}

/** Returns the part of a phase within a time range, if any. Rounds so that the parts add up to the whole phase exactly. */
function part(phase: Phase, fromMs: number, toMs: number): Phase[] {
  const [startMs, endMs] = [Math.max(fromMs, phase.startMs ?? 0), Math.min(toMs, phase.endMs ?? 0)];
  const offsetMs = (ms: number): number =>
    Math.round(ms === phase.endMs ? 1000 * (phase.seconds ?? 0) : ms - (phase.startMs ?? 0));
  const seconds = (offsetMs(endMs) - offsetMs(startMs)) / 1000;
  const evidence = endMs === phase.endMs ? phase.evidence : 'cut short by the start of the next phase';
  return endMs > startMs && seconds > 0 ? [{ ...phase, startMs, endMs, seconds, evidence }] : [];
}
