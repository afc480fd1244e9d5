import { runningServers } from '../cluster-state.ts';
import {
  after,
  before,
  matches,
  nextMs,
  serverAt,
  stateAt,
  faultOrCommand,
  type Pattern,
} from './find-events.ts';
import { longWaitMs, type Describer, type Wait } from './story-line.ts';
import { citeLines, managerOf, settingNames, settingOf, settingsOf, joinNotes } from './name-settings.ts';

/** Events that can make a server give up the service. */
const releaseCauses: Pattern[] = [
  faultOrCommand,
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
  // Log lines that show a failed monitor or check, keepalived's FAULT state, or a changed node attribute.
  { shows: ['monitor-failed', 'check-failed', 'fault-state', 'attribute-changed'] },
];

/** Reports that a server releases the service address, and whether this is an automatic failback. */
const addressRemoved: Describer = (event, run) => {
  const { node, subject, atMs } = event;
  const holders = runningServers(stateAt(run, atMs), ({ addresses }) => addresses.includes(subject));
  if (!holders.includes(node)) return [];
  // The other server may take the address a moment before this one drops it, so the searches here allow a second of overlap.
  const newHolder = after(run, atMs - 1000, { kind: 'address-added', subject })?.node ?? node;
  // Find the latest event that could explain the move. `peer-active` means that the server in its `subject` has joined the cluster.
  const peerRejoins: Pattern = (each) => each.kind === 'peer-active' && each.subject !== node;
  const cause = before(run, atMs, ...releaseCauses, peerRejoins);
  // The server that the event is about, which may not be the node that logged it.
  const serverOfCause = cause?.kind === 'peer-active' ? cause.subject : (cause?.server ?? cause?.node);
  const hadAddressBefore =
    before(run, atMs - 1000, { kind: 'address-added', subject, node: newHolder }) !== undefined;
  const isCausedByScenario = cause !== undefined && matches(cause, faultOrCommand);
  // Call it a failback only if the cause lies with the new holder (e.g. it has rejoined), and that server had the address before.
  const isFailback =
    newHolder !== node && hadAddressBefore && serverOfCause === newHolder && !isCausedByScenario;
  if (!isFailback)
    return [
      { text: `${node} no longer has the service address`, category: 'detail' },
      ...(holders.length > 1 ? staleArp(event, run) : []),
    ];
  // Name the settings behind the failback: locations and stickiness (Pacemaker), auto_failback (heartbeat) or the priority (keepalived).
  const setting =
    managerOf(run) === 'pacemaker'
      ? joinNotes(
          citeLines(run, new RegExp(`location.*\\b${newHolder}\\b`, 'i')),
          settingsOf(run, settingNames(run, '*.resource-stickiness')),
        )
      : (settingOf(run, ['autoFailback']) ??
        joinNotes('priority, without nopreempt', citeLines(run, 'preempt_delay', newHolder)));
  const text = `the service moves back to ${newHolder}`;
  return [{ text, category: 'step', setting, stopsService: true, isFailback }];
};

/**
 * Reports stale ARP entries. If both servers have the address and one releases it, the other sends no gratuitous ARP, so clients use the
 * wrong MAC address until their next ARP request.
 */
const staleArp: Describer = ({ node, subject, atMs }, run) => {
  const announcement = { kind: 'address-announcer', subject } as const;
  const arpReply = after(run, atMs, announcement);
  // Entries are only stale if the releasing server was the last to announce the address.
  if (
    before(run, atMs, announcement)?.node !== node ||
    arpReply === undefined ||
    arpReply.atMs - atMs < longWaitMs
  )
    return [];
  // The stale ARP entry does no harm if the other server releases the address too.
  if (nextMs(run, atMs, { kind: 'address-removed', node: arpReply.node, subject }) < arpReply.atMs) return [];
  const because = `the clients keep sending to the MAC address of ${node}`;
  const waits = run.clients.flatMap(({ name: client }): Wait[] => {
    // A client's wait ends with its own ARP request. `arpReply` answers the earliest of these, so search from a second before it.
    const toMs = nextMs(run, arpReply.atMs - 1000, { kind: 'address-asked', node: client });
    return toMs === Infinity ? [] : [{ fromMs: atMs, toMs, because, phase: 'arp', client }];
  });
  return [{ text: `${because}; no server announces the address`, category: 'trouble', waits }];
};

/**
 * Reports a new address, and clients that missed its gratuitous ARP. Such a client sends several unicast ARP requests to the old MAC
 * address before it broadcasts one.
 */
const addressAdded: Describer = ({ node, subject, atMs }, run) => {
  // When lab starts to watch a server, its existing addresses are reported as added. Ignore those.
  if (serverAt(run, node, atMs)?.watched !== true || atMs < 1000) return [];
  const because = `the clients miss the announcement of ${node}, and keep sending to the old MAC address`;
  const goneMs = nextMs(run, atMs, { kind: 'address-removed', node, subject });
  const waits = run.clients.flatMap(({ name: client }): Wait[] => {
    // The wait ends with the first network event whose sender (`node`) is the new server, and whose receiver (`subject`) is this client.
    const toMs = nextMs(run, atMs, { source: ['fabric', 'capture'], node, subject: client });
    const request: Pattern = { kind: 'address-asked', node: client, subject };
    const arpRequests = run.events.filter(
      (each) => matches(each, request) && each.atMs <= toMs && each.atMs > toMs - 4000,
    );
    return arpRequests.length > 2 && toMs - atMs > longWaitMs && toMs < goneMs
      ? [{ fromMs: atMs, toMs, because, phase: 'arp', client }]
      : [];
  });
  const addressLine = { text: `${node} has the address ${subject}`, category: 'detail' } as const;
  const setting =
    managerOf(run) === 'keepalived'
      ? (citeLines(run, /garp_/, node) ?? 'garp_master_refresh, garp_master_delay')
      : 'the ARP options of the agent';
  return waits.length === 0
    ? [addressLine]
    : [addressLine, { text: because, category: 'trouble', setting, waits }];
};

/** The story lines for moves of the service address, keyed by an event's `kind`. */
export const addressDescribers = { 'address-removed': addressRemoved, 'address-added': addressAdded };
