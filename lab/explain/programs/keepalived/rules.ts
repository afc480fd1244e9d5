import { inSeconds } from '../../../results/figures.ts';
import { hasAddress, runningServers } from '../../../results/state/cluster-state.ts';
import type { TimelineEvent } from '../../../results/events/timeline.ts';
import { stoppedBy, type Claim } from '../../claim.ts';
import { before, between, hasReplicaEvents, longWaitMs, nextMs } from '../../evidence/events.ts';
import { around, quotesOf } from '../../evidence/quotes.ts';
import { citeLines, settingsOf, assignment } from '../../evidence/settings.ts';
import { atStart, during, type Stall } from '../../evidence/stall.ts';
import { lengthOf, serverAt, spansWhere } from '../../evidence/states.ts';
import { smallerFall } from '../../../software/keepalived/advice.ts';

/** Returns the event with which keepalived on a server entered the FAULT state, if it is in that state. */
function faultAt(server: string, atMs: number, stall: Stall): TimelineEvent | undefined {
  const last = before(stall, atMs, { node: server, kind: ['became-master', 'became-backup'] });
  return last?.shows === 'fault-state' ? last : undefined;
}

/** In the FAULT state, keepalived gives up the address, and does not become master (keepalived.conf(5)). */
export function faultState(stall: Stall): Claim[] {
  const stops = atStart(stall, { shows: 'fault-state', node: stall.holder }).map((event) =>
    stoppedBy(event, {
      strength: 'stated',
      because: `keepalived on ${event.node} enters the FAULT state`,
      server: event.node,
    }),
  );
  const blocks = spansWhere(stall, (state) => runningServers(state, hasAddress).length === 0).flatMap(
    ({ fromMs, toMs, state }) => {
      const middleMs = (fromMs + toMs) / 2;
      const running = runningServers(state);
      const faults = running.flatMap((server) => faultAt(server, middleMs, stall) ?? []);
      const standby = faults.find(({ node }) => node !== stall.holder);
      if (standby === undefined || toMs - fromMs < longWaitMs) return [];
      const leftMs = Math.min(
        ...faults.map(({ node, atMs }) => nextMs(stall, atMs, { kind: 'became-backup', node })),
      );
      const server = standby.node ?? '';
      const because =
        faults.length > 1
          ? 'keepalived is in the FAULT state on both servers'
          : `keepalived on ${server} is in the FAULT state, and cannot take over`;
      // A server that leaves the FAULT state first waits for advertisements, and only then becomes master.
      const span = {
        fromMs: Math.max(fromMs, standby.atMs),
        toMs: toMs - leftMs < longWaitMs ? toMs : leftMs,
      };
      const quotes = quotesOf(stall, around(standby.atMs, longWaitMs), { server });
      return {
        ...span,
        strength: 'stated',
        because,
        server,
        event: standby,
        quotes,
        setting: trackedBy(standby, stall),
      } as const;
    },
  );
  return [...stops, ...blocks];
}

/**
 * Cites the timers of the script that caused a FAULT state. They decide how long it lasts once the script
 * succeeds again.
 */
function trackedBy({ node, atMs }: TimelineEvent, stall: Stall): string | undefined {
  const script = between(stall, atMs - 1000, atMs, { shows: 'check-failed', node }).at(-1)?.resource;
  const hasRestarted = during(stall, { shows: 'manager-begun', node }).length > 0;
  if (!(Number(stall.settings[`${script}.rise`]) > 1) || hasRestarted) return undefined;
  return settingsOf(stall, [`${script}.rise`, `${script}.interval`]);
}

/** A new master has not started the service. keepalived itself does not log what its notify script does. */
export function masterDoesNotServe(stall: Stall): Claim[] {
  return during(stall, { kind: 'became-master' }).flatMap(({ node: server = '', atMs: fromMs }) => {
    const toMs = nextMs(stall, fromMs, {
      kind: ['connection-accepted', 'first-reply', 'became-backup'],
      node: server,
    });
    const span = { fromMs, toMs: Math.min(toMs, stall.endMs) };
    // If the disk is mounted and nothing is refused, the network may be at fault instead.
    const isUnready =
      nextMs(stall, fromMs, { kind: 'connection-refused', node: server }) < toMs ||
      lacksMount(server, fromMs, stall);
    if (lengthOf(span) < longWaitMs || !isUnready) return [];
    const length = toMs > stall.endMs ? '' : ` for ${inSeconds(lengthOf(span))}`;
    const quotes = quotesOf(stall, { fromMs, toMs: span.toMs - 100 }, { server, resource: 'any' });
    const setting = citeLines(stall, 'notify_master', server) ?? citeLines(stall, 'notify', server);
    return {
      ...span,
      strength: 'symptom',
      because: `${server} is master, but does not start the service${length}`,
      server,
      quotes,
      setting,
    };
  });
}

/** A real service is only known to need a disk if it has DRBD. Its file system may be on LVM. */
function lacksMount(node: string, masterMs: number, stall: Stall): boolean {
  const dueMs = masterMs + longWaitMs;
  if (stall.kind === 'built')
    return stall.twin?.noDisk !== true && serverAt(stall, node, dueMs)?.mounted === false;
  return hasReplicaEvents(stall) && nextMs(stall, masterMs, { kind: 'mounted', node }) > dueMs;
}

/**
 * keepalived gives up the address only after a vrrp_script has failed `fall` times in a row
 * (keepalived.conf(5)).
 */
export function failedCheck(stall: Stall): Claim[] {
  const check = { shows: 'check-failed', node: stall.holder } as const;
  const [failure] = between(stall, stall.startMs - longWaitMs, stall.endMs, check).filter(
    ({ node, atMs }) => nextMs(stall, atMs - 1000, { kind: 'address-removed', node }) < atMs + 2 * longWaitMs,
  );
  if (failure === undefined) return [];
  const { resource = '', node: server = '', atMs, timedOut } = failure;
  const because = `the vrrp_script ${resource} ${timedOut === true ? 'times out' : 'fails'} on ${server}`;
  const quotes = quotesOf(stall, around(atMs, longWaitMs), { server, resource });
  const origin = stoppedBy(failure, { strength: 'stated', because, server, resource, quotes });
  if (atMs < stall.startMs + 1000 || atStart(stall, { kind: 'address-removed', node: server }).length > 0)
    return [origin];
  const valueOf = (name: string): number => Number(stall.settings[`${resource}.${name}`] ?? 1);
  const fromMs =
    atMs - 1000 * (valueOf('interval') * valueOf('fall') + (timedOut === true ? valueOf('timeout') : 0));
  // A script that began to fail only later did not stop the service.
  if (fromMs > stall.startMs + longWaitMs) return [];
  const set = valueOf('fall') > 2 ? assignment(stall, `${resource}.fall`, '2') : undefined;
  return [
    {
      ...origin,
      fromMs,
      strength: 'seen',
      phase: 'monitor',
      because: `keepalived waits until the vrrp_script ${resource} has failed often enough`,
      setting: settingsOf(stall, [
        `${resource}.${timedOut === true ? 'timeout' : 'interval'}`,
        `${resource}.fall`,
      ]),
      remedy: set && { ...smallerFall, set },
    },
  ];
}
