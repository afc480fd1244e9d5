import {
  hasAddress,
  isPrimary,
  runningServers,
  type ClusterState,
} from '../../results/state/cluster-state.ts';
import { stoppedBy, type Claim } from '../claim.ts';
import {
  after,
  before,
  faultOrCommand,
  longWaitMs,
  matches,
  nextMs,
  type Pattern,
} from '../evidence/events.ts';
import { quotesOf } from '../evidence/quotes.ts';
import { settingNames, settingOf, settingsOf } from '../evidence/settings.ts';
import { atStart, during, type Stall } from '../evidence/stall.ts';
import { idleSpans, lengthOf, spansWhere, type Span } from '../evidence/states.ts';

/** The clients are sent to a server that has the address, while another one has the data. */
export function addressWithoutData(stall: Stall): Claim[] {
  const misledTo = (state: ClusterState): string | undefined => {
    const primaries = runningServers(state, isPrimary);
    return primaries.length === 0
      ? undefined
      : runningServers(state, hasAddress).find((name) => !primaries.includes(name));
  };
  return spansWhere(stall, (state) => misledTo(state) !== undefined).flatMap(({ fromMs, toMs, state }) => {
    const server = misledTo(state) ?? '';
    const [primary = ''] = runningServers(state, isPrimary);
    const isShared = runningServers(state, hasAddress).includes(primary);
    // If both have the address, the clients follow the last announcement.
    const untilMs = isShared
      ? Math.min(toMs, nextMs(stall, fromMs + 1000, { kind: 'address-announcer', node: primary }))
      : toMs;
    const span = { fromMs, toMs: untilMs };
    if (lengthOf(span) < (isShared ? 1000 : longWaitMs)) return [];
    const claim = { ...span, strength: 'seen', server } as const;
    if (isShared)
      return {
        ...claim,
        because: `${server} takes the service address, although ${primary} still has the service`,
      };
    const quotes = quotesOf(
      stall,
      { fromMs: fromMs - 2 * longWaitMs, toMs: untilMs - 100 },
      { server: primary },
    );
    return {
      ...claim,
      because: `${server} has the service address, but ${stall.replication.title} on ${primary} stays primary`,
      quotes,
      remedy: stall.manager.remedies.addressWithoutData,
    };
  });
}

/** A server has the data, but none has the address, and the cluster manager does nothing about it. */
export function noAddress(stall: Stall): Claim[] {
  // The address of a virtual machine is never seen on a server.
  const removal = before(stall, stall.endMs, { kind: 'address-removed', node: stall.holder });
  if (removal === undefined || before(stall, stall.startMs, { kind: 'address-added' }) === undefined)
    return [];
  const lacksAddress = (state: ClusterState): boolean =>
    runningServers(state, hasAddress).length === 0 && runningServers(state, isPrimary).length > 0;
  return spansWhere(stall, lacksAddress)
    .flatMap((span): Span[] => idleSpans(stall, span))
    .filter((span) => lengthOf(span) >= longWaitMs)
    .map((span) => ({
      ...span,
      strength: 'symptom',
      because: `no server has the service address ${removal.subject}`,
    }));
}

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
  { shows: ['monitor-failed', 'check-failed', 'fault-state', 'attribute-changed'] },
];

/**
 * The service returns to a server that had it before, and the last thing that happened concerns that server,
 * e.g. its return.
 */
export function failback(stall: Stall): Claim[] {
  const [removal] = [
    ...atStart(stall, { kind: 'address-removed', node: stall.holder }),
    ...during(stall, { kind: 'address-removed', node: stall.holder }),
  ];
  const server =
    removal && after(stall, removal.atMs - 1000, { kind: 'address-added', subject: removal.subject })?.node;
  if (removal === undefined || server === undefined || server === removal.node) return [];
  const rejoins: Pattern = ({ kind, subject }) => kind === 'peer-active' && subject !== removal.node;
  const cause = before(stall, removal.atMs, ...releaseCauses, rejoins);
  if (cause === undefined || matches(cause, faultOrCommand)) return [];
  const concerns = cause.kind === 'peer-active' ? cause.subject : (cause.server ?? cause.node);
  const hadAddress =
    before(stall, removal.atMs - 1000, { kind: 'address-added', subject: removal.subject, node: server }) !==
    undefined;
  if (concerns !== server || !hadAddress || removal.atMs - stall.startMs > 2 * longWaitMs) return [];
  const because = `the service moves back to ${server}`;
  return [
    stoppedBy(removal, {
      strength: 'seen',
      because,
      server,
      setting: failbackSetting(stall),
      isRoutine: true,
    }),
  ];
}

function failbackSetting(stall: Stall): string | undefined {
  return (
    stall.manager.failsBackBy ??
    settingOf(stall, ['autoFailback']) ??
    settingsOf(stall, settingNames(stall, '*.resource-stickiness'))
  );
}
