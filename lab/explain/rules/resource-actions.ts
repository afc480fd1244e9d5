import { inSeconds } from '../../results/figures.ts';
import { isPrimary, runningServers } from '../../results/state/cluster-state.ts';
import type { Claim } from '../claim.ts';
import {
  actionInWords,
  actionsOf,
  quotesOfAction,
  reasonAmong,
  restartedMs,
  type Action,
} from '../evidence/actions.ts';
import { between, lastMs, longWaitMs, nextMs } from '../evidence/events.ts';
import { holdersClause } from '../evidence/holders.ts';
import { endOfWorkMs, progress, wasAwaited, wasRepairedDuring } from '../evidence/progress.ts';
import {
  assignment,
  isOff,
  joinNotes,
  msOf,
  nameAmong,
  placeOf,
  settingNames,
  settingOf,
} from '../evidence/settings.ts';
import { progressOf } from '../evidence/slow-or-stuck.ts';
import { during, type Stall } from '../evidence/stall.ts';
import { lengthOf, nextDownMs, serverAt, servingAt, stateAt, type Span } from '../evidence/states.ts';
import { takeoverSteps } from './takeover-steps.ts';
import type { Advice } from '../../results/advice.ts';

/**
 * An action that takes this long counts as trouble even if it succeeds. Not even emulated machines are
 * normally this slow.
 */
const verySlowMs = 30_000;

const actionsDuring = (stall: Stall): Action[] =>
  actionsOf(stall).filter(({ fromMs, toMs }) => toMs >= stall.startMs && fromMs <= stall.endMs);

/** A start, stop or promotion takes long, and the service has to wait for it. */
export function slowAction(stall: Stall): Claim[] {
  const slow = actionsDuring(stall).filter((action) => !action.hasFailed && lengthOf(action) >= longWaitMs);
  const isOutlasted = ({ toMs }: Action): boolean =>
    slow.some((other) => other.fromMs < toMs - 1000 && other.toMs > toMs + 1000 && other.toMs <= stall.endMs);
  const isOnlyWait = (action: Action): boolean =>
    wasAwaited(stall, action.toMs) && !wasRepairedDuring(stall, action);
  return slow
    .filter(
      (action) =>
        !isOutlasted(action) &&
        (action.end === undefined ? blocksService(action, stall) : isOnlyWait(action)),
    )
    .map((action) => {
      const { fromMs, toMs, server, resource, begun, end } = action;
      const quotes = quotesOfAction(action, stall);
      const took = end === undefined ? 'does not end' : `takes ${inSeconds(toMs - fromMs)}`;
      // heartbeat asks for the status of a resource before it starts it, and does not log that.
      const isBlurred = end?.kind === 'resource-starting';
      const because = `${actionInWords(action)}${isBlurred ? `, with the status check of ${end.subject} after it,` : ''} ${took}${holdersClause(action, stall)}`;
      const reason = reasonAmong(quotes, resource);
      const isRoutine = end !== undefined && lengthOf(action) < verySlowMs;
      return {
        fromMs,
        toMs,
        strength: 'seen',
        because,
        reason,
        server,
        resource,
        event: begun,
        quotes,
        setting: placeOf(stall, resource),
        isRoutine,
      };
    });
}

/**
 * An action that never ends holds up the service if it runs on a server that has the data, or is about to get
 * it.
 */
function blocksService({ server, fromMs, operation }: Action, stall: Stall): boolean {
  const state = serverAt(stall, server, fromMs);
  return (
    operation === 'promote' ||
    stall.manager.runsOneSequence === true ||
    (state !== undefined && isPrimary(state))
  );
}

/** A start, stop or promotion fails, and the service waits until the resource starts again. */
export function failedAction(stall: Stall): Claim[] {
  return actionsDuring(stall)
    .filter((action) => action.hasFailed && isNeeded(action, stall))
    .flatMap((action) => {
      const { fromMs, toMs, server, resource, isStop, end } = action;
      const quotes = quotesOfAction(action, stall);
      const reason = reasonAmong(
        quotes.filter(({ isTrouble }) => isTrouble || lengthOf(action) >= longWaitMs),
        resource,
      );
      const because = `${actionInWords(action)} ${end?.timedOut === true ? 'times out' : 'fails'}${holdersClause(action, stall)}`;
      const claim = {
        strength: 'stated',
        because,
        reason,
        server,
        resource,
        event: end,
        quotes,
        setting: settingsBehind(action, stall),
        remedy: timeoutAdvice(action, stall),
      } as const;
      return [
        { ...claim, fromMs, toMs, phase: isStop ? 'failed-stop' : 'failed-start' },
        { ...claim, fromMs: toMs, ...aftermathOf(action, stall) },
      ];
    });
}

/** Returns false for the failure of a resource without which the service came back, or went on starting. */
function isNeeded({ resource, server, toMs, isStop }: Action, stall: Stall): boolean {
  if (stall.manager.runsOneSequence || restartedMs(stall, resource, toMs) <= stall.endMs) return true;
  if (isStop && during(stall, { kind: 'fence-confirmed', subject: server }).length > 0) return true;
  return (
    stall.open && between(stall, toMs, stall.endMs, { kind: 'resource-started', node: server }).length === 0
  );
}

/**
 * After a failed stop, Pacemaker starts nothing until the server is fenced. After any other failure, the
 * resource must start again.
 */
function aftermathOf(
  { resource, server, toMs, isStop, operation }: Action,
  stall: Stall,
): Pick<Claim, 'toMs' | 'phase'> {
  const againMs = restartedMs(stall, resource, toMs, isStop ? undefined : operation);
  const fencedMs = nextMs(stall, toMs, { kind: 'fence-confirmed', subject: server });
  if (isStop && fencedMs < Infinity && fencedMs <= againMs) return { toMs: fencedMs, phase: 'fence' };
  // A later action that is slow is a cause of its own.
  const slow = actionsOf(stall).find(
    (each) => each.fromMs > toMs && !each.hasFailed && lengthOf(each) >= longWaitMs,
  );
  const limitsMs = [
    againMs,
    slow?.fromMs ?? Infinity,
    nextMs(stall, toMs, { kind: 'takeover-begun' }),
    nextDownMs(stall, server, toMs),
  ];
  const isFailedTakeover = stall.manager.runsOneSequence && !isStop;
  return { toMs: Math.min(...limitsMs, isFailedTakeover ? releasedToPeerMs(server, toMs, stall) : Infinity) };
}

/**
 * If the peer has kept the service all along, a failed takeover only does harm until its server has given up
 * the address.
 */
function releasedToPeerMs(server: string, failedMs: number, stall: Stall): number {
  const others = runningServers(stateAt(stall, failedMs), (each) => isPrimary(each) && each.serves).filter(
    (name) => name !== server,
  );
  return others.length === 0
    ? Infinity
    : Math.min(stall.endMs, nextMs(stall, failedMs, { kind: 'address-removed', node: server }));
}

function timeoutNameOf({ resource, operation }: Action, stall: Stall): string | undefined {
  const own = settingNames(stall, `${resource}.${operation}*.timeout`);
  return own.length > 1 ? undefined : nameAmong(stall, [...own, 'op_defaults.timeout']);
}

/** Cites the settings that ended the action, or that decided what Pacemaker did next. */
function settingsBehind(action: Action, stall: Stall): string | undefined {
  const { resource, operation, isStop, server, toMs, end } = action;
  const logged = end?.ms === undefined ? undefined : `timeout=${end.ms / 1000}s of the operation`;
  const name = timeoutNameOf(action, stall);
  const timeout = end?.timedOut === true ? ((name && settingOf(stall, [name])) ?? logged) : undefined;
  const onFail = settingOf(stall, [
    ...settingNames(stall, `${resource}.${operation}*.on-fail`),
    'op_defaults.on-fail',
  ]);
  const isFenced = nextMs(stall, toMs, { kind: 'fence-confirmed', subject: server }) < Infinity;
  const decisive = [
    ...(operation === 'start' ? ['property.start-failure-is-fatal'] : []),
    ...(isStop && !isFenced && onFail === undefined ? ['property.stonith-enabled'] : []),
  ].filter((each) => isOff(stall, each));
  return (
    joinNotes(timeout, onFail, ...decisive.map((each) => settingOf(stall, [each]))) ??
    primaryPeerOf(action, stall) ??
    placeOf(stall, resource)
  );
}

/** A replica refuses a promotion while it is connected to a primary. */
function primaryPeerOf({ server, toMs, resource, operation }: Action, stall: Stall): string | undefined {
  const isPromotion = operation === 'promote' || (operation === 'start' && resource === 'drbddisk');
  const [peer] = runningServers(stateAt(stall, toMs), isPrimary).filter((name) => name !== server);
  return isPromotion && peer !== undefined
    ? `${stall.replication.title} is still primary on ${peer}`
    : undefined;
}

/** A longer timeout only prolongs the outage if the action is stuck, so it needs evidence of progress. */
function timeoutAdvice(action: Action, stall: Stall): Advice | undefined {
  if (action.end?.timedOut !== true) return undefined;
  const what = actionInWords(action);
  const evidence = progressOf(action, stall);
  if (evidence === undefined)
    return { change: `Nothing shows that ${what} made progress, so more time may not help.` };
  const sign =
    'line' in evidence
      ? `it was still making progress (“${evidence.line.text}”)`
      : `it took ${inSeconds(evidence.tookMs)} when it succeeded on ${evidence.server}`;
  const name = timeoutNameOf(action, stall);
  const seconds = msOf(stall.settings[name ?? '']) / 1000;
  return {
    change: `A longer timeout may let ${what} finish: ${sign}.`,
    set: Number.isNaN(seconds) ? undefined : assignment(stall, name, `${3 * seconds}s`),
  };
}

/** The cluster manager stops the service, or restarts parts of it, outside the steps of a takeover. */
export function managerAtWork(stall: Stall): Claim[] {
  const steps = takeoverSteps(stall);
  const isStep = ({ fromMs, toMs }: Span): boolean =>
    steps.some((step) => step.fromMs < toMs && step.toMs > fromMs);
  const stoppedMs = endOfWorkMs(stall, stall.startMs);
  const actions = actionsDuring(stall).filter(
    (action) =>
      !action.hasFailed &&
      lengthOf(action) < longWaitMs &&
      !isBesideService(action, stall) &&
      (action.toMs <= stoppedMs ? action.server === stall.holder : wasAwaited(stall, action.toMs)),
  );
  const isInPlace = during(stall, { kind: ['promoted', 'demoted'] }).length === 0;
  const startsElsewhere = actionsDuring(stall).every(
    ({ isStop, server }) => isStop || server !== stall.holder,
  );
  return actions.flatMap(({ fromMs, toMs, server, isStop }) => {
    const previousMs = Math.max(stall.startMs, lastMs(stall, fromMs, progress, { shows: 'monitor-result' }));
    const span = { fromMs: fromMs - previousMs < longWaitMs ? previousMs : fromMs, toMs };
    const isRelease = isStop && (startsElsewhere || !(isInPlace && wasAwaited(stall, toMs)));
    const phase = isRelease ? 'release' : startsElsewhere ? 'other-resources' : 'restart';
    return isStep(span) ? [] : { ...span, strength: 'step', phase, server, isRoutine: true };
  });
}

/** A server that starts something while another one has the service only rejoins, e.g. as a DRBD secondary. */
function isBesideService({ server, fromMs, isStop }: Action, stall: Stall): boolean {
  const serving = servingAt(stall, fromMs);
  const hasData = runningServers(stateAt(stall, fromMs), isPrimary).includes(server);
  return !isStop && !hasData && serving.length > 0 && !serving.includes(server);
}
