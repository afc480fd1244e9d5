import type { TimelineEvent } from '../../results/timeline.ts';
import { hasUsableDisk, type ReplicaState } from '../cluster-state.ts';
import { stretchesOf } from '../obstacles.ts';
import { promotesOldData } from '../history.ts';
import { after, before, downAfter, longMs, quotesOf, serverAt, settingOf, type Teller } from './happening.ts';

/** Events of the two servers within this time are about the same connection. */
const sameMs = 1000;

const replicationLost: Teller = (event, run) => {
  const { node, subject, atMs, drbd } = event;
  const replicaOf = (each: TimelineEvent): ReplicaState | undefined =>
    serverAt(run, each.node ?? '', each.atMs)?.replicas[subject];
  const own = replicaOf(event);
  if (own?.connection !== 'Connected') return [];
  const near = run.events.filter((each) => Math.abs(each.atMs - atMs) < sameMs);
  if (!own.primary && near.some((each) => each.kind === event.kind && replicaOf(each)?.primary === true))
    return [];
  const isSlow = drbd?.['connection'] === 'Timeout';
  const isSilent = near.some((each) => each.kind === 'replication-silent' && each.node === node);
  if (!own.primary || !(isSlow || isSilent))
    return [{ text: `DRBD on ${node} is disconnected`, weight: 'detail' }];
  const value = (name: string, usual: number): number => Number(run.settings[`drbd.${name}`] ?? usual);
  const timers = isSlow ? { 'ko-count': 7, timeout: 60 } : { 'ping-int': 10 };
  const names = Object.entries(timers).map(
    ([name, usual]) => settingOf(run, [`drbd.${name}`], String(usual)) ?? `${name} of DRBD`,
  );
  // DRBD looks at its requests once in each `timeout`, which is in tenths of a second.
  const limitMs = isSlow
    ? 100 * value('timeout', 60) * (value('ko-count', 7) + 1)
    : 1000 * (value('ping-int', 10) + 1);
  const lastMs = before(run, event, (each) => each.kind === event.kind && each.node === node)?.atMs ?? 0;
  const because = `DRBD on ${node} waits for its peer, which ${isSlow ? 'does not complete a write' : 'is silent'}`;
  return [
    {
      text: `DRBD on ${node} gives up its peer`,
      weight: isSlow ? 'trouble' : 'step',
      setting: names.join(' × '),
      quotes: quotesOf(run, node, [atMs - 100, atMs + 100]),
      waits: [
        {
          fromMs: Math.max(atMs - limitMs, lastMs),
          toMs: atMs,
          because,
          ...(isSlow && { phase: 'replica' }),
        },
      ],
    },
  ];
};

/** Tells of a disk that fails, and of writes that DRBD holds back. Neither has a kind of event. */
export const drbdChange: Teller = (event, run) => {
  const { node, subject, atMs, drbd = {} } = event;
  const isOwn = (each: TimelineEvent): boolean => each.node === node && each.subject === subject;
  if (drbd['disk'] === 'Failed') {
    // DRBD also drops its disk when it is stopped.
    const end = after(run, event, (each) => isOwn(each) && each.drbd?.['change'] === 'destroy');
    if (end !== undefined && end.atMs - atMs < sameMs) return [];
    const quotes = quotesOf(run, node, [atMs - sameMs, atMs + 100]);
    const text = `DRBD on ${node} loses its disk`;
    // Clients wait for that only while no other server has the data.
    const waits = stretchesOf({ startMs: atMs, endMs: run.events.at(-1)?.atMs ?? atMs }, run.history)
      .filter(({ obstacle }) => obstacle === 'no-data')
      .filter(({ startMs }) =>
        Object.values(serverAt(run, node, startMs + 1)?.replicas ?? {}).some((each) => !hasUsableDisk(each)),
      )
      .map(({ startMs, endMs }) => ({
        fromMs: startMs,
        toMs: endMs,
        because:
          serverAt(run, node, startMs + 1)?.replicas[subject]?.primary === true
            ? `${text}, and then its peer`
            : `${text}, and no other server has current data`,
      }));
    return [{ text, weight: 'trouble', quotes, waits }];
  }
  const reason = drbd['suspended'] ?? 'no';
  const resumed =
    reason === 'no' ? event : after(run, event, (each) => isOwn(each) && each.drbd?.['suspended'] === 'no');
  const toMs = resumed?.atMs ?? Infinity;
  if (toMs - atMs < longMs) return [];
  const isFencing = reason.includes('fencing');
  const text = `DRBD on ${node} suspends writes ${isFencing ? 'until its peer is fenced' : `(${reason})`}`;
  const setting = settingOf(run, [isFencing ? 'drbd.fencing' : 'drbd.on-no-data-accessible']);
  const quotes = quotesOf(run, node, [atMs + 100, toMs]);
  return [{ text, weight: 'step', setting, quotes, waits: [{ fromMs: atMs, toMs, because: text }] }];
};

/** What happened to the replicas. */
export const ofReplicas: Record<string, Teller> = {
  'replication-lost': replicationLost,
  'replication-connected': () => [{ text: 'the replicas connect', weight: 'detail' }],
  promoted: (event, run) => {
    const { node, atMs, drbd } = event;
    const change = run.history.find((each) => each.event.atMs === atMs && each.event.kind === 'promoted');
    if (change === undefined || drbd?.['change'] === 'exists') return [];
    const [other] = Object.entries(change.before.servers).filter(
      ([name, server]) => name !== node && server.replicas[event.subject]?.primary === true,
    );
    const text = `DRBD on ${node} becomes primary`;
    const behindMs = change.before.servers[node]?.replicas[event.subject]?.behindSinceMs ?? Infinity;
    const isOld =
      promotesOldData(change) &&
      run.clients.some(({ samples }) =>
        samples.endMs.some((ms, n) => samples.error[n] === null && ms > behindMs && ms < atMs),
      );
    if (other === undefined && !isOld) return [{ text, weight: 'step' }];
    const how = other === undefined ? 'with old data' : `while ${other[0]} is still primary`;
    const isUnfenced =
      other !== undefined && /^(?:false|no|off|0)$/i.test(String(run.settings['property.stonith-enabled']));
    const setting = settingOf(run, [isUnfenced ? 'property.stonith-enabled' : 'drbd.fencing'], 'dont-care');
    return [{ text: `${text} ${how}`, weight: 'trouble', setting, risksData: true }];
  },
  'split-brain': (event, run) =>
    before(run, event, ({ shows, atMs }) => shows === event.shows && event.atMs - atMs < longMs) === undefined
      ? [
          {
            text: 'the replicas refuse each other after a split brain',
            weight: 'trouble',
            setting: settingOf(run, ['drbd.after-sb-1pri'], 'disconnect'),
            quotes: quotesOf(run, event.node, [event.atMs, event.atMs]),
          },
        ]
      : [],
  'handler-called': (event, run) => {
    const { node, resource = '', atMs } = event;
    // Both lines may have the same time.
    const ended = after(
      run,
      { atMs: atMs - 1 },
      (each) => each.node === node && each.shows === 'handler-ended' && each.resource === resource,
    );
    const toMs = Math.min(ended?.atMs ?? Infinity, downAfter(run, node, atMs));
    if (Math.min(toMs, run.events.at(-1)?.atMs ?? 0) - atMs < 2 * longMs) return [];
    const text = `DRBD on ${node} runs its handler ${resource}, which ${toMs === ended?.atMs ? 'is slow' : 'does not return'}`;
    const quotes = quotesOf(run, node, [atMs, toMs], { resource });
    return [
      {
        text,
        weight: 'trouble',
        setting: `${resource} in the handlers of DRBD`,
        quotes,
        waits: [{ fromMs: atMs, toMs, because: text }],
      },
    ];
  },
  // Clients wait for the constraint only while its server runs without serving.
  'constraint-placed': (event, run) => {
    const { node } = event;
    const endMs = after(run, event, ({ shows }) => shows === 'constraint-removed')?.atMs ?? Infinity;
    const demoted = after(run, event, (each) => each.kind === 'demoted' && each.node === node);
    const text = `the fence-peer handler of DRBD allows a promotion only on ${node}`;
    const toMs = Math.min(
      endMs,
      after(run, demoted ?? event, ({ kind }) => kind === 'promoted')?.atMs ?? Infinity,
    );
    const waits =
      demoted !== undefined && toMs - demoted.atMs > longMs
        ? [{ fromMs: demoted.atMs, toMs, because: text }]
        : [];
    return [{ text, weight: 'step', setting: settingOf(run, ['drbd.fencing']), waits }];
  },
  'handler-hung': ({ node }) => [{ text: `a handler of DRBD hangs on ${node}`, weight: 'trouble' }],
};
