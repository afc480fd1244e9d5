import {
  couldServe,
  hasPrimary,
  runningServers,
  type ClusterState,
  type ServerState,
} from '../../results/state/cluster-state.ts';
import type { TimelineEvent } from '../../results/events/timeline.ts';
import { inSeconds } from '../../results/figures.ts';
import { stoppedBy, type Claim } from '../claim.ts';
import { before, between, longWaitMs, nextMs } from '../evidence/events.ts';
import { falseAlarmBefore } from '../evidence/false-alarm.ts';
import { around, quotesOf } from '../evidence/quotes.ts';
import { citeLines, joinNotes, msOf, settingNames, settingOf } from '../evidence/settings.ts';
import { atStart, during, type Stall } from '../evidence/stall.ts';
import { lengthOf, spansWhere, type StateSpan } from '../evidence/states.ts';
import { managerNamed } from '../../software/managers.ts';
import { seesDetection } from '../evidence/run.ts';
import { lacksClusterSoftware } from '../evidence/inspections.ts';

const powerOf = ({ servers }: ClusterState): ServerState['power'][] =>
  Object.values(servers).map(({ power }) => power);

/** If a write ends such a span, the events have missed something, and the state cannot be trusted. */
const isCredible = ({ until }: StateSpan, { open }: Stall): boolean => until !== undefined || open;

/** No server runs. */
export function noServer(stall: Stall): Claim[] {
  const off = spansWhere(stall, (state) => powerOf(state).every((power) => power === 'down'));
  const booting = spansWhere(
    stall,
    (state) =>
      powerOf(state).includes('booting') &&
      powerOf(state).every((power) => power === 'down' || power === 'booting'),
  );
  const claimsFor = (spans: StateSpan[], phase: string, because: string): Claim[] =>
    spans
      .filter((span) => isCredible(span, stall))
      .map(({ fromMs, toMs }) => ({ fromMs, toMs, strength: 'seen', phase, because }));
  return [
    ...claimsFor(off, 'no-server', 'no server has power'),
    ...claimsFor(booting, 'server-boot', 'no server has finished booting'),
  ];
}

/**
 * Servers that boot at the same time see each other within this time. Neither waits for a missing peer then.
 */
const bootsTogetherMs = 15_000;

/** After a boot, a server starts nothing until it has seen its peer, or its timers have expired. */
export function startAfterBoot(stall: Stall): Claim[] {
  const isKnownToWait = seesDetection(stall) || Object.keys(stall.cluster.startupTimers).length > 0;
  if (!isKnownToWait) return [];
  const isStarting = (state: ClusterState, test: (servers: ServerState[]) => boolean): boolean => {
    const running = Object.values(state.servers).filter(({ power }) => power === 'up');
    const current = running.filter((server) => couldServe(server, stall.startMs));
    const deciding = current.length > 0 ? current : running;
    return (
      !hasPrimary(state) &&
      deciding.length > 0 &&
      deciding.every(({ joining, started }) => joining !== null && !started) &&
      test(deciding)
    );
  };
  const isAlone = (servers: ServerState[]): boolean => servers.every(({ joining }) => joining === 'alone');
  const claimFor = (span: StateSpan, phase: string, because: string): Claim => {
    const setting = lengthOf(span) > longWaitMs ? stall.cluster.startupTimers[phase] : undefined;
    return { fromMs: span.fromMs, toMs: span.toMs, strength: 'seen', phase, because, setting };
  };
  // A server whose cluster manager has not started waits for nobody.
  const hasManager = ({ fromMs, toMs, state }: StateSpan): boolean =>
    runningServers(state).some(
      (server) => !lacksClusterSoftware(server, { ...stall, startMs: fromMs, endMs: toMs }),
    );
  const alone = spansWhere(stall, (state) => isStarting(state, isAlone))
    .filter(hasManager)
    .map((span) => {
      const hasBootedTogether =
        span.until?.kind === 'peer-active' &&
        lengthOf(span) < bootsTogetherMs &&
        before(stall, span.fromMs + 1, { kind: 'peer-dead' })?.subject !== span.until.subject;
      return hasBootedTogether
        ? claimFor(span, 'server-boot', 'the servers do not see each other yet after their boot')
        : claimFor(span, 'wait-for-peer', 'a server that has booted waits for its peer');
    });
  const forming = spansWhere(stall, (state) => isStarting(state, (servers) => !isAlone(servers)));
  return [
    ...alone,
    ...forming.map((span) => claimFor(span, 'form', 'the cluster forms again after a boot')),
  ].filter(({ toMs }) => toMs < stall.endMs || stall.open);
}

/** A server whose cluster manager was stopped still runs, but reports nothing about quorum. */
const membersIn = (state: ClusterState): string[] =>
  runningServers(state, ({ lostQuorum, declaredDead }) => lostQuorum || !declaredDead);

/** Pacemaker starts nothing without quorum, unless no-quorum-policy tells it to. */
export function noQuorum(stall: Stall): Claim[] {
  const isLost = (state: ClusterState): boolean => {
    const members = membersIn(state);
    return members.length > 0 && members.every((name) => state.servers[name]?.lostQuorum);
  };
  return spansWhere(stall, isLost).flatMap(({ fromMs, toMs, state }) => {
    if (between(stall, fromMs, toMs, { kind: 'resource-starting' }).length > 0 || toMs - fromMs < 1000)
      return [];
    const [server = '', other] = membersIn(state);
    const isPair = Object.keys(state.servers).length === 2 && settingNames(stall, 'qdevice.*').length === 0;
    const setting = joinNotes(
      settingOf(stall, ['auto_tie_breaker']),
      isPair ? settingOf(stall, ['two_node'], '0') : undefined,
    );
    const because = other === undefined ? `${server} has no quorum` : 'no server has quorum';
    const event = before(stall, fromMs + 1, { kind: 'quorum-lost', node: server });
    return { fromMs, toMs, strength: 'stated', phase: 'no-quorum', because, server, event, setting };
  });
}

/** A startup timer has fitted the wait if they differ by less than this. */
const timerToleranceMs = 3000;

/** A cluster manager that has just been started waits for a timer before it takes over. */
export function startupDelay(stall: Stall): Claim[] {
  return between(stall, stall.startMs - longWaitMs, stall.endMs, { shows: 'manager-begun' }).flatMap(
    (begun) => {
      const { node: server = '', resource: program = stall.manager.name, atMs: fromMs } = begun;
      const acts = {
        node: server,
        kind: ['peer-dead', 'takeover-begun', 'became-master', 'resource-starting'],
      } as const;
      const toMs = nextMs(stall, fromMs, acts, { node: server, shows: 'no-dc-found' });
      const setting = startupTimerOf(server, { fromMs, toMs }, stall);
      const isFirst = nextMs(stall, fromMs, { kind: ['became-master', 'takeover-begun'] }) >= toMs;
      if (setting === undefined || toMs > stall.endMs || toMs - fromMs < longWaitMs || !isFirst) return [];
      return {
        fromMs,
        toMs,
        strength: 'seen',
        phase: 'form',
        because: `${managerNamed(program).title} on ${server} has just started, and waits before it takes over`,
        server,
        setting,
      };
    },
  );
}

function startupTimerOf(
  node: string,
  wait: Pick<Claim, 'fromMs' | 'toMs'>,
  stall: Stall,
): string | undefined {
  if (between(stall, wait.toMs, wait.toMs, { shows: 'no-dc-found', node }).length > 0)
    return settingOf(stall, ['property.dc-deadtime'], '20s') ?? 'dc-deadtime';
  const [delay] = between(stall, wait.fromMs - 1000, wait.fromMs + 1000, { shows: 'startup-delayed', node });
  const isLongEnough = (ms: number): boolean => lengthOf(wait) > ms - 1000;
  if (delay !== undefined)
    return isLongEnough(msOf(delay.value))
      ? (citeLines(stall, 'vrrp_startup_delay', node) ?? `vrrp_startup_delay ${delay.value}`)
      : undefined;
  const fitsInitdead = Math.abs(lengthOf(wait) - msOf(stall.settings['initdead'])) < timerToleranceMs;
  return fitsInitdead ? settingOf(stall, ['initdead']) : undefined;
}

/** heartbeat restarts itself when it finds that its peer has been active too. */
export function managerRestart(stall: Stall): Claim[] {
  return during(stall, { kind: 'manager-restarting' }).flatMap(({ node: server, atMs }) => {
    const toMs = nextMs(stall, atMs, { kind: 'manager-started', node: server });
    const fromMs = before(stall, atMs, { kind: 'shutdown-begun', node: server })?.atMs ?? atMs;
    const down = spansWhere(
      { ...stall, startMs: Math.max(fromMs, stall.startMs), endMs: Math.min(toMs, stall.endMs) },
      (state) => !hasPrimary(state),
    );
    return down.map(
      (span) =>
        ({
          fromMs: span.fromMs,
          toMs: span.toMs,
          strength: 'stated',
          because: 'the cluster manager restarts itself',
        }) as const,
    );
  });
}

const ownEnds = {
  'kernel-crashed': (node: string) => `the kernel of ${node} crashes`,
  'halted-itself': (node: string) => `${node} halts itself`,
  'reset-itself': (node: string) => `${node} resets itself`,
};

function fencingClaim(event: TimelineEvent, server: string, stall: Stall): Claim {
  const alarm = falseAlarmBefore(stall, event);
  const when = alarm?.isAfterPause === true ? 'after' : 'during';
  const why = alarm ? `, which it declared dead ${when} a pause of ${inSeconds(alarm.pauseMs)}` : '';
  return stoppedBy(event, { strength: 'seen', because: `${event.node} fences ${server}${why}`, server });
}

/** The active server goes down without a fault of the scenario. */
export function serverStops(stall: Stall): Claim[] {
  const { holder: server } = stall;
  if (server === undefined) return [];
  const fencings = atStart(stall, { kind: 'fenced', subject: server }).map((event) =>
    fencingClaim(event, server, stall),
  );
  const own = Object.entries(ownEnds).flatMap(([kind, words]) =>
    atStart(stall, (event) => event.kind === kind && event.node === server).map((event) =>
      stoppedBy(event, {
        strength: 'seen',
        because: words(server),
        server,
        quotes: quotesOf(stall, around(event.atMs, longWaitMs), { server }),
      }),
    ),
  );
  return [...fencings, ...own];
}
