import { isPrimary, serversThat } from '../cluster-state.ts';
import {
  after,
  before,
  clientsStillWrite,
  lastMs,
  nextMs,
  quotesOf,
  serverAt,
  stateAt,
  triggers,
  hadService,
  type Pattern,
} from './find-events.ts';
import { longMs, type Teller, type Wait } from './happening.ts';
import {
  inFilesOf,
  managerOf,
  namesLike,
  settingOf,
  settingsOf,
  linesWith,
  together,
  timersAsLongAs,
} from './name-settings.ts';

/** Describes a change to MASTER. keepalived does not log what its notify scripts do, so problems are inferred from their effects. */
const becameMaster: Teller = ({ node, atMs }, run) => {
  const isSilent = Object.entries(stateAt(run, atMs).servers).some(
    ([name, { power, addresses }]) => name !== node && (power !== 'up' || addresses.length > 0),
  );
  const isPreempting = nextMs(run, atMs - 100, { shows: 'outranked' }) < atMs + 100;
  // Clients that only connect get no data from the server, so an accepted connection counts as service.
  const served = run.twin?.writes === false ? 'connection-accepted' : 'service-holder';
  const toMs = Math.min(
    nextMs(run, atMs, { kind: served }, { kind: 'became-backup', node }),
    nextMs(run, atMs, { kind: 'first-reply', node }),
  );
  const timer = isSilent && !isPreempting ? settingOf(run, ['advert_int'], '1') : undefined;
  const setting = timer && inFilesOf(run, node, timer);
  const later = stateAt(run, Math.min(toMs, atMs + longMs));
  const rival = serversThat(later, ({ addresses }) => addresses.length > 0).find((name) => name !== node);
  if (rival !== undefined && toMs - atMs > 1000) {
    const text = `${node} becomes master while ${rival} still is, because it accepts no advertisement of ${rival}`;
    const quotes = quotesOf(run, undefined, [Math.max(0, lastMs(run, atMs, triggers)), atMs + 1000]);
    const waits = [{ fromMs: atMs, toMs: nextMs(run, atMs, { kind: 'address-removed' }), because: text }];
    return [{ text, weight: 'serious', setting, quotes, waits }];
  }
  const master = { text: `${node} becomes master`, weight: 'step', setting } as const;
  // Blame the service only if it refuses connections or its disk is not mounted. The clients may simply not reach the server.
  const isUnready =
    nextMs(run, atMs, { kind: 'connection-refused', node }) < toMs ||
    (run.twin?.noDisk !== true && later.servers[node]?.mounted === false);
  if (toMs - atMs < longMs || !isUnready) return [master];
  const holder = serversThat(later, isPrimary).find((name) => name !== node);
  const text =
    holder === undefined
      ? `the service does not run on ${node} ${toMs === Infinity ? 'although it is' : `for ${((toMs - atMs) / 1000).toFixed(1)} s after it becomes`} master`
      : `DRBD on ${holder} stays primary, so ${node} cannot promote it`;
  const quotes = quotesOf(run, holder ?? node, [atMs - 2 * longMs, toMs - 100]);
  const weight = toMs - atMs > 3 * longMs || holder !== undefined ? 'trouble' : 'step';
  const script =
    holder === undefined
      ? (timersAsLongAs(run, toMs - atMs, node) ??
        linesWith(run, /^notify(?:_master)? /, node) ??
        'the script of notify_master')
      : lastMs(
            run,
            atMs + longMs,
            { kind: 'became-backup', node: holder },
            { shows: 'fault-state', node: holder },
          ) >
          atMs - longMs
        ? 'the script of notify_backup or notify_fault'
        : (linesWith(run, /^(?:notify_stop|shutdown_script) /, holder) ??
          'a keepalived that is stopped runs only notify_stop and shutdown_script');
  return [
    master,
    { atMs: atMs + 1, text, weight, setting: script, quotes, waits: [{ fromMs: atMs, toMs, because: text }] },
  ];
};

/** Events that can make a server give up the service. The return of its peer is matched separately. */
const releaseCauses: Pattern[] = [
  triggers,
  {
    kind: [
      'fault-healed',
      'resource-failed',
      'takeover-failed',
      'quorum-lost',
      'manager-restarting',
      'shutdown-begun',
    ],
  },
  { shows: ['monitor-failed', 'check-failed', 'fault-state', 'attribute-changed'] },
];

/** Reports that a server releases the service address, and whether this is an automatic failback. */
const addressRemoved: Teller = (event, run) => {
  const { node, subject, atMs } = event;
  const holders = serversThat(stateAt(run, atMs), ({ addresses }) => addresses.includes(subject));
  if (!holders.includes(node)) return [];
  const newHolder = after(run, atMs - 1000, { kind: 'address-added', subject })?.node ?? node;
  // In a failback, the latest cause concerns the server that gets the address back, not the server that releases it.
  const cause = before(
    run,
    atMs,
    ...releaseCauses,
    (each) => each.kind === 'peer-active' && each.subject !== node,
  );
  const affectedServer = cause?.kind === 'peer-active' ? cause.subject : (cause?.server ?? cause?.node);
  const hadAddressBefore =
    before(run, atMs - 1000, { kind: 'address-added', subject, node: newHolder }) !== undefined;
  if (
    newHolder === node ||
    affectedServer !== newHolder ||
    !hadAddressBefore ||
    cause?.kind === 'order' ||
    cause?.kind === 'fault-injected'
  )
    return [
      { text: `${node} no longer has the service address`, weight: 'detail' },
      ...(holders.length > 1 ? staleArp(event, run) : []),
    ];
  const setting =
    managerOf(run) === 'pacemaker'
      ? together(linesWith(run, newHolder), settingsOf(run, namesLike(run, '', '.resource-stickiness')))
      : (settingOf(run, ['autoFailback']) ??
        together('priority, without nopreempt', linesWith(run, 'preempt_delay', newHolder)));
  const text = `the service moves back to ${newHolder}`;
  return [{ text, weight: 'step', setting, stopsService: true, isFailback: true }];
};

/**
 * Reports stale ARP entries. If both servers have the address and one releases it, the other sends no gratuitous ARP, so clients use the
 * wrong MAC address until their next ARP request.
 */
const staleArp: Teller = ({ node, subject, atMs }, run) => {
  const arp = { kind: 'address-announcer', subject } as const;
  const answer = after(run, atMs, arp);
  if (before(run, atMs, arp)?.node !== node || answer === undefined || answer.atMs - atMs < longMs) return [];
  // The stale ARP entry does no harm if the other server releases the address too.
  if (nextMs(run, atMs, { kind: 'address-removed', node: answer.node, subject }) < answer.atMs) return [];
  const because = `the clients keep sending to the MAC address of ${node}`;
  const waits = run.clients.flatMap(({ name: client }): Wait[] => {
    const toMs = nextMs(run, answer.atMs - 1000, { kind: 'address-asked', node: client });
    return toMs === Infinity ? [] : [{ fromMs: atMs, toMs, because, phase: 'arp', client }];
  });
  return [{ text: `${because}; no server announces the address`, weight: 'trouble', waits }];
};

/**
 * Reports a new address, and clients that missed its gratuitous ARP. Such a client sends several unicast ARP requests to the old MAC
 * address before it broadcasts one.
 */
const addressAdded: Teller = ({ node, subject, atMs }, run) => {
  // A monitor's first report only lists the existing addresses, so ignore it.
  if (serverAt(run, node, atMs)?.watched !== true || atMs < 1000) return [];
  const because = `the clients miss the announcement of ${node}, and keep sending to the old MAC address`;
  const goneMs = nextMs(run, atMs, { kind: 'address-removed', node });
  const waits = run.clients.flatMap(({ name: client }): Wait[] => {
    const toMs = nextMs(run, atMs, { source: ['fabric', 'capture'], node, subject: client });
    const arpRequests = run.events.filter(
      (each) =>
        each.kind === 'address-asked' &&
        each.node === client &&
        each.subject === subject &&
        each.atMs <= toMs &&
        each.atMs > toMs - 4000,
    );
    return arpRequests.length > 2 && toMs - atMs > longMs && toMs < goneMs
      ? [{ fromMs: atMs, toMs, because, phase: 'arp', client }]
      : [];
  });
  const addressLine = { text: `${node} has the address ${subject}`, weight: 'detail' } as const;
  const setting = managerOf(run)
    ? 'the ARP options of the agent'
    : (linesWith(run, /garp_/, node) ?? 'garp_master_refresh, garp_master_delay');
  return waits.length === 0
    ? [addressLine]
    : [addressLine, { text: because, weight: 'trouble', setting, waits }];
};

/** Reports the FAULT state. keepalived only logs the cause if it is a script, so otherwise the other `track_*` lines are cited. */
const faultState: Teller = ({ node, atMs, shows }, run) => {
  const isByScript = lastMs(run, atMs + 1, { shows: 'check-failed', node }) > atMs - 1000;
  const setting = isByScript ? undefined : linesWith(run, /^track_(?!script)/, node);
  const toMs = nextMs(run, atMs, { kind: ['became-backup', 'became-master'] });
  const peer = before(
    run,
    atMs,
    (each) => each.node !== node && (each.shows === shows || each.kind === 'became-backup'),
  );
  const text = `keepalived on ${node} enters the FAULT state`;
  // A standby in this state only keeps the clients waiting once the master has given up the address.
  const releasedMs = nextMs(
    run,
    atMs + 1000,
    (each) => each.kind === 'address-removed' && each.node !== node,
  );
  const waits =
    peer?.shows === shows
      ? [{ fromMs: atMs, toMs, because: 'keepalived is in the FAULT state on both servers' }]
      : releasedMs < toMs
        ? [
            {
              fromMs: releasedMs,
              toMs,
              because: `keepalived on ${node} is in the FAULT state, and cannot take over`,
            },
          ]
        : [];
  const quotes = quotesOf(run, node, [atMs - longMs, atMs - 0.001]);
  return [
    {
      text,
      weight: 'trouble',
      setting,
      quotes,
      waits,
      stopsService: waits.length === 0 && hadService(run, node, atMs),
    },
  ];
};

/** Reports that keepalived counts a vrrp_script as failed, which it does after `fall` runs of the script. */
const checkFailed: Teller = ({ node, resource = '', atMs, timedOut }, run) => {
  const text = `the vrrp_script ${resource} ${timedOut === true ? 'times out' : 'fails'} on ${node}`;
  const quotes = quotesOf(run, node, [atMs - 30_000, atMs], { resource });
  if (!stateAt(run, atMs - 1000).servers[node]?.addresses.length)
    return [{ text, weight: 'trouble', quotes }];
  const timers = settingsOf(run, [
    `${resource}.${timedOut === true ? 'timeout' : 'interval'}`,
    `${resource}.fall`,
  ]);
  // A script with a weight only changes the priority, which may not be enough.
  if (nextMs(run, atMs - 1000, { kind: 'address-removed', node }) > atMs + 2 * longMs)
    return [
      {
        text,
        weight: 'trouble',
        quotes,
        setting: linesWith(run, /^(?:weight|priority|nopreempt)/, node) ?? timers,
      },
    ];
  const value = (name: string): number => Number(run.settings[`${resource}.${name}`] ?? 1);
  const fromMs = atMs - 1000 * value('interval') * value('fall');
  const because = `keepalived waits until the vrrp_script ${resource} has failed often enough`;
  const waits: Wait[] = clientsStillWrite(run, atMs)
    ? []
    : [{ fromMs, toMs: atMs, because, phase: 'monitor' }];
  return [
    {
      text,
      weight: 'trouble',
      setting: timers,
      quotes,
      waits,
      stopsService: waits.length === 0 && hadService(run, node, atMs),
    },
  ];
};

/** The story lines for moves of the service address and for keepalived's decisions, keyed by an event's `shows` or `kind`. */
export const ofAddresses: Record<string, Teller> = {
  'became-master': becameMaster,
  'address-removed': addressRemoved,
  'address-added': addressAdded,
  'fault-state': faultState,
  'check-failed': checkFailed,
};
