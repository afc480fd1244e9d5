import type { TimelineEvent } from '../../results/timeline.ts';
import { isPrimary, serversThat } from '../cluster-state.ts';
import {
  after,
  before,
  longMs,
  quotesOf,
  serverAt,
  settingOf,
  stateAt,
  type Happening,
  type Run,
  type Teller,
  type Wait,
} from './happening.ts';

/** keepalived does not log what its scripts do, so only their effects show. */
const becameMaster: Teller = (event, run) => {
  const { node, atMs } = event;
  const isSilent = Object.entries(stateAt(run, atMs).servers).some(
    ([name, { power, addresses }]) => name !== node && (power !== 'up' || addresses.length > 0),
  );
  const isPreempting = run.events.some(
    (each) => each.shows === 'outranked' && Math.abs(each.atMs - atMs) < 100,
  );
  const isOver = ({ kind, node: where }: TimelineEvent): boolean =>
    kind === 'service-holder' || (kind === 'became-backup' && where === node);
  const toMs = after(run, event, isOver)?.atMs ?? Infinity;
  const setting = isSilent && !isPreempting ? settingOf(run, ['advert_int'], '1') : undefined;
  const master = { text: `${node} becomes master`, weight: 'step', setting } as const;
  // Clients that do not reach the server show nothing about its service.
  const refused = after(run, event, (each) => each.kind === 'connection-refused' && each.node === node);
  const isUnready =
    (refused?.atMs ?? Infinity) < toMs || serverAt(run, node, atMs + longMs)?.mounted === false;
  if (toMs - atMs < longMs || !isUnready) return [master];
  const holder = serversThat(stateAt(run, atMs + longMs), isPrimary).find((name) => name !== node);
  const text =
    holder === undefined
      ? `the service does not run on ${node} ${toMs === Infinity ? 'although it is' : `for ${((toMs - atMs) / 1000).toFixed(1)} s after it becomes`} master`
      : `DRBD on ${holder} stays primary, so ${node} cannot promote it`;
  const quotes = quotesOf(run, holder ?? node, [atMs - longMs, toMs]);
  const weight = toMs - atMs > 3 * longMs || holder !== undefined ? 'trouble' : 'step';
  const script =
    holder === undefined
      ? 'the script of notify_master'
      : 'the script that keepalived runs when it stops being master';
  return [
    master,
    { atMs: atMs + 1, text, weight, setting: script, quotes, waits: [{ fromMs: atMs, toMs, because: text }] },
  ];
};

/** Tells that a server lets go of the service address, and whether that is an automatic failback. */
const addressRemoved: Teller = (event, run) => {
  const { node, subject, atMs } = event;
  const holders = serversThat(stateAt(run, atMs), ({ addresses }) => addresses.includes(subject));
  if (!holders.includes(node)) return [];
  const isAdded = (each: TimelineEvent): boolean => each.kind === 'address-added' && each.subject === subject;
  const to = after(run, { atMs: atMs - 1000 }, isAdded)?.node;
  const isMotive = ({ kind, shows, subject: about }: TimelineEvent): boolean =>
    /^(?:order|fault-(?:injected|healed)|(?:resource|takeover)-failed|quorum-lost|manager-restarting|shutdown-begun)$/.test(
      kind,
    ) ||
    /^(?:monitor-failed|check-failed|fault-state)$/.test(shows ?? '') ||
    (kind === 'peer-active' && about !== node);
  // The last thing that happened concerns the server that had the service before, and not the one that lets go.
  const motive = before(run, event, isMotive);
  const concerned = motive?.kind === 'peer-active' ? motive.subject : (motive?.server ?? motive?.node);
  const hadIt = before(run, { atMs: atMs - 1000 }, (each) => isAdded(each) && each.node === to) !== undefined;
  if (
    to === undefined ||
    to === node ||
    concerned !== to ||
    !hadIt ||
    /^(?:order|fault-injected)$/.test(motive?.kind ?? '')
  )
    return [
      { text: `${node} no longer has the service address`, weight: 'detail' },
      ...(holders.length > 1 ? staleArp(event, run) : []),
    ];
  const setting =
    'token' in run.settings
      ? settingOf(run, ['rsc_defaults.resource-stickiness'])
      : (settingOf(run, ['autoFailback']) ?? 'priority, without nopreempt');
  return [
    {
      text: `the service moves back to ${to}`,
      weight: 'step',
      setting,
      stopsService: true,
      isFailback: true,
    },
  ];
};

/** If one of two servers gives up the address, the other has no reason to announce it. Clients only find it when they ask. */
function staleArp(removed: TimelineEvent & { node: string }, run: Run): Happening[] {
  const { node, subject, atMs } = removed;
  const isArp = (each: TimelineEvent): boolean =>
    each.kind === 'address-announcer' && each.subject === subject;
  const answered = after(run, removed, isArp);
  if (before(run, removed, isArp)?.node !== node || answered === undefined || answered.atMs - atMs < longMs)
    return [];
  // The clients miss nothing if the other server gives up the address too.
  const isGone = (each: TimelineEvent): boolean =>
    each.kind === 'address-removed' && each.node === answered.node && each.subject === subject;
  if ((after(run, removed, isGone)?.atMs ?? Infinity) < answered.atMs) return [];
  const because = `the clients keep sending to the MAC address of ${node}`;
  const waits = run.clients.flatMap(({ name: client }): Wait[] => {
    const asked = after(
      run,
      { atMs: answered.atMs - 1000 },
      (each) => each.kind === 'address-asked' && each.node === client,
    );
    return asked === undefined ? [] : [{ fromMs: atMs, toMs: asked.atMs, because, phase: 'arp', client }];
  });
  return [{ atMs, text: `${because}; no server announces the address`, weight: 'trouble', waits }];
}

/** A client that has missed the announcement asks the old MAC address several times, and only then everybody. */
const addressAdded: Teller = (event, run) => {
  const { node, subject, atMs } = event;
  // The first report of a monitor is no change.
  if (serverAt(run, node, atMs)?.watched !== true || atMs < 1000) return [];
  const because = `the clients miss the announcement of ${node}, and keep sending to the old MAC address`;
  const goneMs =
    after(run, event, (each) => each.kind === 'address-removed' && each.node === node)?.atMs ?? Infinity;
  const waits = run.clients.flatMap(({ name: client }): Wait[] => {
    const toMs =
      after(run, event, (each) => each.source !== 'lab' && each.node === node && each.subject === client)
        ?.atMs ?? 0;
    const asks = run.events.filter(
      (each) =>
        each.kind === 'address-asked' &&
        each.node === client &&
        each.subject === subject &&
        each.atMs <= toMs &&
        each.atMs > toMs - 4000,
    );
    return asks.length > 2 && toMs - atMs > longMs && toMs < goneMs
      ? [{ fromMs: atMs, toMs, because, phase: 'arp', client }]
      : [];
  });
  const has = { text: `${node} has the address ${subject}`, weight: 'detail' } as const;
  const setting =
    'token' in run.settings || 'deadtime' in run.settings
      ? 'the ARP options of the agent'
      : 'garp_master_refresh, garp_master_delay';
  return waits.length === 0 ? [has] : [has, { text: because, weight: 'trouble', setting, waits }];
};

/** Who has the service address, and what keepalived decided. */
export const ofAddresses: Record<string, Teller> = {
  'became-master': becameMaster,
  'address-removed': addressRemoved,
  'address-added': addressAdded,
  'fault-state': ({ node, atMs }, run) => [
    {
      text: `keepalived on ${node} enters the FAULT state`,
      weight: 'trouble',
      quotes: quotesOf(run, node, [atMs - longMs, atMs - 0.001]),
      stopsService: true,
    },
  ],
  'check-failed': ({ node, resource = '', atMs, timedOut }, run) => {
    const timers = [timedOut === true ? 'timeout' : 'interval', 'fall'].flatMap(
      (name) => settingOf(run, [`${resource}.${name}`]) ?? [],
    );
    const text = `the vrrp_script ${resource} ${timedOut === true ? 'times out' : 'fails'} on ${node}`;
    const quotes = quotesOf(run, node, [atMs - 30_000, atMs], { resource });
    return [{ text, weight: 'trouble', setting: timers.join(', '), quotes, stopsService: true }];
  },
};
