import { inSeconds } from '../../figures.ts';
import type { TimelineEvent } from '../../timeline.ts';
import { hasPrimary, hasUsableDisk, type ReplicaState } from '../cluster-state.ts';
import { promotesOldData } from '../history.ts';
import { obstaclesDuring } from '../obstacles.ts';
import {
  after,
  clientsStillWrite,
  nextDownMs,
  lastEventMs,
  lastTriggerMs,
  nextMs,
  quotesOf,
  serverAt,
  stateAt,
  matches,
} from './find-events.ts';
import { longWaitMs, type Run, type Describer } from './story-line.ts';
import { isOff, settingOf, settingsOf, citeLines, settingNames } from './name-settings.ts';

/** DRBD events that are this close together are treated as one incident. */
const sameMs = 1000;

/** Returns "DRBD on nfs01", or "DRBD resource web on nfs01" if the cluster has several services. */
function drbdOn({ clients }: Run, node: string, volume: string | undefined): string {
  const hasSeveralServices = new Set(clients.map(({ service }) => service)).size > 1;
  return hasSeveralServices && volume ? `DRBD resource ${volume} on ${node}` : `DRBD on ${node}`;
}

const replicationLost: Describer = (event, run) => {
  const { node, subject, atMs, drbd, kind } = event;
  const replicaOf = (each: TimelineEvent): ReplicaState | undefined =>
    serverAt(run, each.node ?? '', each.atMs)?.replicas[subject];
  const own = replicaOf(event);
  if (own?.connection !== 'Connected') return [];
  const near = run.events.filter((each) => Math.abs(each.atMs - atMs) < sameMs);
  if (!own.primary && near.some((each) => each.kind === kind && replicaOf(each)?.primary === true)) return [];
  const value = (name: string, defaultValue: number): number =>
    Number(run.settings[`drbd.${name}`] ?? defaultValue);
  // A recent timeout warning also means a slow peer: if DRBD cannot even send, it reports a network failure one `timeout` later.
  const warnedMs = lastEventMs(run, atMs, { shows: 'request-timed-out', node });
  const isSlow = drbd?.['connection'] === 'Timeout' || atMs - warnedMs < 100 * value('timeout', 60) + sameMs;
  const isSilent = near.some((each) => each.kind === 'replication-silent' && each.node === node);
  const isByScenario = lastTriggerMs(run, atMs) > atMs - sameMs;
  const who = drbdOn(run, node, subject);
  if (!own.primary || !(isSlow || isSilent))
    return [{ text: `${who} is disconnected`, category: isByScenario ? 'step' : 'detail' }];
  const timers = isSlow ? { 'ko-count': 7, timeout: 60 } : { 'ping-int': 10 };
  const names = Object.entries(timers).map(
    ([name, defaultValue]) => settingOf(run, [`drbd.${name}`], String(defaultValue)) ?? `${name} of DRBD`,
  );
  // The longest that DRBD can have waited. It checks requests once per `timeout` (in tenths of a second), hence `ko-count` + 1.
  const limitMs = isSlow
    ? 100 * value('timeout', 60) * (value('ko-count', 7) + 1)
    : 1000 * (value('ping-int', 10) + 1) + 100 * (value('ping-timeout', 5) - 5);
  const fromMs = Math.max(atMs - limitMs, lastEventMs(run, atMs, { kind, node, subject }));
  const pingTimeout = isSlow ? undefined : settingOf(run, ['drbd.ping-timeout']);
  const because = `${who} waits for its peer, which ${isSlow ? 'does not complete a write' : 'is silent'}`;
  return [
    {
      text: `${who} gives up on its peer`,
      category: isSlow ? 'trouble' : 'step',
      setting: names.join(' × ') + (pingTimeout === undefined ? '' : ` + ${pingTimeout}`),
      quotes: quotesOf(run, node, [atMs - 100, atMs + 100]),
      waits: [{ fromMs, toMs: atMs, because, ...(isSlow && { phase: 'replica' }) }],
    },
  ];
};

const diskFailed: Describer = ({ node, subject, atMs }, run) => {
  // DRBD also detaches its disk when it is stopped, which is not a failure.
  const isStop = (each: TimelineEvent): boolean =>
    matches(each, { node, subject }) && each.drbd?.['change'] === 'destroy';
  if (nextMs(run, atMs, isStop) - atMs < sameMs) return [];
  const text = `${drbdOn(run, node, subject)} loses its disk`;
  // Blame the lost disk only for periods in which no server had usable data (`no-data`).
  const waits = obstaclesDuring(
    { startMs: atMs, endMs: run.events.at(-1)?.atMs ?? atMs },
    run.history,
  ).flatMap(({ obstacle, startMs, endMs }) => {
    const replica = serverAt(run, node, startMs + 1)?.replicas[subject];
    if (obstacle !== 'no-data' || replica === undefined || hasUsableDisk(replica)) return [];
    // If another disk failed in the meantime, blame that failure instead.
    if (lastEventMs(run, startMs + sameMs, (each) => each.drbd?.['disk'] === 'Failed') > atMs + sameMs)
      return [];
    const then =
      replica.primary && nextMs(run, atMs, { kind: 'replication-lost' }) <= startMs
        ? 'then its peer'
        : 'no other server has current data';
    return { fromMs: startMs, toMs: endMs, because: `${text}, and ${then}` };
  });
  const setting = settingsOf(run, ['drbd.on-io-error', 'drbd.disk-timeout']);
  const quotes = quotesOf(run, node, [atMs - sameMs, atMs + 100], { source: 'kernel' });
  return [{ text, category: 'trouble', setting, quotes, waits }];
};

/** Reports an outdated standby if its peer is then demoted, and no server is promoted for 5 s or more. */
const outdated: Describer = ({ node, subject, atMs }, run) => {
  const demoted = after(run, atMs, { kind: 'demoted', subject });
  const isNewState = (each: TimelineEvent): boolean =>
    matches(each, { node, subject }) && (each.drbd?.['disk'] ?? 'Outdated') !== 'Outdated';
  const toMs = nextMs(run, atMs, isNewState, { kind: 'promoted', subject });
  if (demoted === undefined || demoted.node === node || toMs - demoted.atMs < longWaitMs) return [];
  const text = `the disk of ${node} is outdated, so DRBD cannot be promoted there`;
  return [
    { text, category: 'trouble', waits: [{ fromMs: demoted.atMs, toMs, because: text, isVague: true }] },
  ];
};

/** Reports a failed or outdated disk, or suspended I/O. They have no event kinds, so they are read from DRBD's state fields. */
export const drbdChange: Describer = (event, run) => {
  const { node, subject, atMs, drbd = {} } = event;
  if (drbd['disk'] === 'Failed') return diskFailed(event, run);
  if (drbd['disk'] === 'Outdated') return outdated(event, run);
  const reason = drbd['suspended'] ?? 'no';
  if (reason === 'no') return [];
  const resumesWrites = (each: TimelineEvent): boolean =>
    matches(each, { node, subject }) && each.drbd?.['suspended'] === 'no';
  const toMs = nextMs(run, atMs, resumesWrites);
  if (toMs - atMs < longWaitMs) return [];
  const isFencing = reason.includes('fencing');
  const text = `${drbdOn(run, node, subject)} suspends writes ${isFencing ? 'while its peer is not fenced' : `(${reason})`}`;
  const setting =
    settingOf(run, [isFencing ? 'drbd.fencing' : 'drbd.on-no-data-accessible']) ??
    (isFencing ? 'fencing resource-and-stonith' : undefined);
  const quotes = quotesOf(run, node, [atMs + 1, toMs], { program: /drbd|fence/i });
  return [{ text, category: 'step', setting, quotes, waits: [{ fromMs: atMs, toMs, because: text }] }];
};

/** Reports a resync if it is aborted, if its target cannot take over until it ends, or if writes stall when it starts. */
const resync: Describer = ({ node, subject, atMs, drbd }, run) => {
  const isNewState = ({ drbd: { replication = 'SyncTarget' } = {}, ...each }: TimelineEvent): boolean =>
    each.node === node && each.subject === subject && !replication.includes('Sync');
  const end = after(run, atMs, isNewState);
  if (drbd?.['replication'] !== 'SyncTarget' || end === undefined) return [];
  const setting =
    settingsOf(run, ['drbd.resync-rate', 'drbd.c-max-rate', 'drbd.c-min-rate']) ?? 'resync-rate of DRBD';
  const begins = { text: `a resync to ${node} begins`, category: 'step', setting } as const;
  if (end.drbd?.['replication'] !== 'Established')
    return [
      // The rate only matters if a fault interrupted the resync. Otherwise it may have been stuck.
      { ...begins, setting: lastTriggerMs(run, end.atMs) > atMs ? setting : undefined },
      { atMs: end.atMs, text: `the resync is aborted and leaves ${node} inconsistent`, category: 'step' },
    ];
  const delaysTakeover =
    !hasPrimary(stateAt(run, end.atMs)) &&
    nextMs(run, end.atMs, { kind: 'promoted', node }) < end.atMs + 2 * longWaitMs;
  const stallBegins = clientsStillWrite(run, atMs) && !clientsStillWrite(run, atMs + 2000);
  if (!delaysTakeover || end.atMs - atMs < longWaitMs) return stallBegins ? [begins] : [];
  const waits = [
    { fromMs: atMs, toMs: end.atMs, because: `${node} only takes over when its resync has ended` },
  ];
  return [
    { ...begins, waits },
    { atMs: end.atMs, text: 'the resync ends', category: 'step' },
  ];
};

/** Reports a promotion. Without DRBD, `subject` is the mount point of a shared disk, or the address of a diskless service. */
const promoted: Describer = ({ node, subject, atMs, drbd, source }, run) => {
  const change = run.history.find((each) => each.event.atMs === atMs && each.event.kind === 'promoted');
  if (change === undefined || drbd?.['change'] === 'exists') return [];
  const [other] = Object.entries(change.before.servers).filter(
    ([name, server]) => name !== node && server.replicas[subject]?.primary === true,
  );
  if (source === 'kernel') {
    const what = subject.startsWith('/') ? `mounts ${subject}` : `takes ${subject}`;
    if (other !== undefined)
      return [
        { text: `${node} ${what} while ${other[0]} still has it`, category: 'trouble', risksData: true },
      ];
    return subject.startsWith('/') && change.before.servers[node]?.replicas[subject] !== undefined
      ? [{ text: `${node} ${what}`, category: 'step' }]
      : [];
  }
  const text = `${drbdOn(run, node, subject)} becomes primary`;
  const behindMs = change.before.servers[node]?.replicas[subject]?.behindSinceMs ?? Infinity;
  const hasOldData =
    promotesOldData(change) &&
    run.clients.some(({ samples }) =>
      samples.endMs.some((ms, n) => samples.error[n] === null && ms > behindMs && ms < atMs),
    );
  if (other === undefined && !hasOldData) return [{ text, category: 'step' }];
  const how = other === undefined ? 'with old data' : `while ${other[0]} is still primary`;
  const isUnfenced = other !== undefined && isOff(run, 'property.stonith-enabled');
  const setting = settingOf(run, [isUnfenced ? 'property.stonith-enabled' : 'drbd.fencing'], 'dont-care');
  const promotion = { text: `${text} ${how}`, category: 'trouble', setting, risksData: true } as const;
  if (other !== undefined || serverAt(run, node, behindMs)?.replicas[subject]?.primary) return [promotion];
  const quotes = quotesOf(run, undefined, [behindMs - sameMs, atMs], { program: /drbd/, source: 'kernel' });
  return [{ atMs: behindMs, text: `writes no longer reach ${node}`, category: 'step', quotes }, promotion];
};

const splitBrain: Describer = ({ node, atMs, shows }, run) => {
  if (atMs - lastEventMs(run, atMs, { shows }) < longWaitMs) return [];
  const text = 'the replicas refuse each other after a split brain';
  const setting = settingOf(run, ['drbd.after-sb-1pri'], 'disconnect');
  return [{ text, category: 'trouble', setting, quotes: quotesOf(run, node, [atMs, atMs]) }];
};

/** Returns the DRBD resource in a kernel message such as "drbd web: helper command: ...". */
const volumeIn = ({ text }: TimelineEvent): string | undefined => /\bdrbd ([^\s:/]+)/.exec(text)?.[1];

const handlerCalled: Describer = (event, run) => {
  const { node, resource = '', atMs } = event;
  const volume = volumeIn(event);
  const isEnd = (each: TimelineEvent): boolean =>
    matches(each, { shows: 'handler-ended', node, resource }) && volumeIn(each) === volume;
  // Search from 1 ms earlier, because the handler's start and end may be logged with the same timestamp.
  const endedMs = nextMs(run, atMs - 1, isEnd);
  const toMs = Math.min(endedMs, nextDownMs(run, node, atMs));
  if (Math.min(toMs, run.events.at(-1)?.atMs ?? 0) - atMs < 2 * longWaitMs) return [];
  const text = `${drbdOn(run, node, volume)} runs its handler ${resource}, which ${toMs < Infinity && toMs === endedMs ? `takes ${inSeconds(toMs - atMs)}` : 'does not return'}`;
  const quotes = quotesOf(run, node, [atMs, toMs - 1000], { resource });
  const setting = citeLines(run, resource, node) ?? `${resource} in DRBD's handlers section`;
  const waits = [{ fromMs: atMs, toMs, because: text }];
  return [{ text, category: 'trouble', setting, quotes, volume, waits }];
};

/** Reports a constraint placed by the fence-peer handler. It only keeps clients waiting once the allowed server has been demoted. */
const constraintPlaced: Describer = ({ node, atMs }, run) => {
  const text = `the fence-peer handler of DRBD allows a promotion only on ${node}`;
  const fromMs = nextMs(run, atMs, { kind: 'demoted', node });
  const toMs = Math.min(
    nextMs(run, atMs, { shows: 'constraint-removed' }),
    nextMs(run, fromMs, { kind: 'promoted' }),
  );
  const isStale =
    toMs - fromMs > longWaitMs && nextMs(run, atMs, { kind: 'resync-finished' }) < fromMs - 1000;
  // End the wait when a resync starts, since that explains the rest. A stale constraint (left after a resync) gets all the blame.
  const untilMs = isStale ? toMs : Math.min(toMs, nextMs(run, atMs, { kind: 'resync-started' }));
  const waits = untilMs - fromMs > longWaitMs ? [{ fromMs, toMs: untilMs, because: text }] : [];
  const setting = isStale
    ? 'no unfence-peer handler removes the constraint after the resync'
    : settingOf(run, ['drbd.fencing']);
  return [{ text, category: 'step', setting, waits }];
};

/** The story lines for DRBD events, keyed by an event's `shows` or `kind`. */
export const replicaDescribers: Record<string, Describer> = {
  'replication-lost': replicationLost,
  'replication-connected': () => [{ text: 'the replicas connect', category: 'detail' }],
  'resync-started': resync,
  promoted,
  // A demotion is only reported if it comes just after a promotion, i.e. a takeover was rolled back.
  demoted: ({ node, subject, atMs, source }, run) => {
    const promotedMs = lastEventMs(
      run,
      atMs,
      (each) => matches(each, { kind: 'promoted', node, subject }) && each.drbd?.['change'] !== 'exists',
    );
    return source !== 'kernel' && atMs - promotedMs < longWaitMs
      ? [{ text: `${drbdOn(run, node, subject)} becomes secondary again`, category: 'step' }]
      : [];
  },
  'split-brain': splitBrain,
  'split-brain-solved': ({ node }, run) => [
    {
      text: `DRBD ends a split brain by discarding what ${node} has written`,
      category: 'trouble',
      setting: settingsOf(run, settingNames(run, 'drbd.after-sb-*')),
      risksData: true,
    },
  ],
  'handler-called': handlerCalled,
  'constraint-placed': constraintPlaced,
  'constraint-removed': () => [
    { text: 'DRBD unfences its peer', category: 'step', setting: 'crm-unfence-peer.sh' },
  ],
  'handler-hung': ({ node }) => [
    { text: `the kernel of ${node} reports that a DRBD handler is hung`, category: 'trouble' },
  ],
};
