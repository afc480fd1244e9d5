import { faultsProven } from '../../checks/faults-proven.ts';
import { serviceReturns } from '../../checks/service-returns.ts';
import { digestOf } from '../../results/digest.ts';
import { faultsWindow, stepsEndedMs } from '../../results/clients/final-repair.ts';
import { Situation, causes } from '../../results/hunts/hunt-ids.ts';
import { roles, type Role, type Step } from '../../results/hunts/hunt-steps.ts';
import { violationKinds, type Violation, type Moment, type Outcome } from '../../results/hunts/hunt.ts';
import { lossOf, type CheckResult, type RunRecord } from '../../results/record.ts';
import {
  defectOf,
  isBehind,
  isCurrent,
  isPrimary,
  lacksDisk,
  roleOf,
  serversInWords,
  runningServers,
  stateInWords,
  type ClusterState,
  type ServerState,
} from '../../results/state/cluster-state.ts';
import { historyOf, type StateChange } from '../../explain/history/history.ts';
import { servedWhenOwed, skippedStep, stepsTaken } from './checks.ts';
import { wasUnavoidable } from './unavoidable.ts';
import { becauseIn } from '../../explain/outages.ts';
import { causeIdOf } from './cause.ts';

/**
 * Returns the violation that a result shows. A hunt makes no finding of an outage that only `service-returns`
 * objects to, such as one after the failure of a fence device.
 */
function violationIn({ name, harm }: CheckResult): Violation['kind'] | undefined {
  if (name === serviceReturns.name || harm === 'needless-takeover') return undefined;
  if (harm === 'mutual-fencing') return 'no-service';
  return harm === 'never-at-rest' ? 'needs-operator' : harm;
}

const failureIn = ({ checks }: RunRecord, kind: Violation['kind']): string | undefined =>
  checks.find((check) => violationIn(check) === kind)?.message;

/** A step that is timed relative to an event runs this long before or after the event. */
const eventMarginSeconds = 0.05;
/**
 * After the cluster has settled, the clients write for this long before the next step, so that a disconnected
 * replica falls behind.
 */
const divergeSeconds = 5;

/**
 * Summarises a run for the hunt: its violation, if any, and the moments at which another step could be added.
 */
export function outcomeOf(record: RunRecord, steps: readonly Step[]): Outcome {
  const history = historyOf(record);
  const eventNeverCame =
    record.broken === null &&
    stepsEndedMs(record) === undefined &&
    record.events.some(({ shows }) => shows === 'event-missed');
  const violation = record.broken === null ? violationOf(record, history, steps) : undefined;
  const inconclusiveReason =
    record.broken ?? (violation === undefined ? whyInconclusive(record, eventNeverCame) : undefined);
  // If these failures are not reported as a violation, they were unavoidable, and the outcome lists them as
  // excused.
  const excused = (['failed-writes', 'lost-lock'] as const)
    .flatMap((kind) => failureIn(record, kind) ?? [])
    .join('; ');
  const zeroMs = record.windows[0]?.startMs ?? 0;
  const lines = history
    .filter(({ event }) => event.atMs >= zeroMs)
    .flatMap(({ event, before, state }) => {
      const texts = [
        ...(event.kind === 'fault-injected' || event.kind === 'fault-lifted' ? [event.text] : []),
        ...(serversInWords(before) === serversInWords(state) ? [] : [serversInWords(state)]),
      ];
      return texts.map((text) => ({ seconds: Math.round((event.atMs - zeroMs) / 100) / 10, text }));
    });
  return {
    run: record.id,
    digest: digestOf(record),
    recordSchema: record.schema,
    ...(violation && { harm: violation }),
    ...(inconclusiveReason !== undefined && { doubt: inconclusiveReason }),
    ...((violation ?? inconclusiveReason) === undefined && excused !== '' && { excused }),
    isMissed: eventNeverCame || skippedStep(record), // A step was not executed.
    moments: violation === undefined && !skippedStep(record) ? momentsOf(record, history) : [],
    timeline: violation === undefined ? [] : lines.slice(0, 60),
  };
}

/** Returns why a run that found no violation is inconclusive; undefined if it is conclusive. */
function whyInconclusive(record: RunRecord, eventNeverCame: boolean): string | undefined {
  const { checks, events } = record;
  const mayBeUnknown = eventNeverCame
    ? [stepsTaken, servedWhenOwed]
    : skippedStep(record)
      ? [stepsTaken, faultsProven]
      : [];
  const relevant = checks.filter(({ name }) => name !== serviceReturns.name);
  const inconclusiveCheck = relevant.find(({ name, verdict, harm }) =>
    verdict === 'fail'
      ? !violationKinds.some((kind) => kind === harm)
      : verdict === 'unknown' && !mayBeUnknown.some((check) => check.name === name),
  );
  if (inconclusiveCheck !== undefined) return `${inconclusiveCheck.name}: ${inconclusiveCheck.message}`;
  return eventNeverCame ? undefined : events.find(({ kind }) => kind === 'not-recovered')?.text;
}

function violationOf(
  record: RunRecord,
  history: readonly StateChange[],
  steps: readonly Step[],
): Violation | undefined {
  const failure = (kind: Violation['kind']): string | undefined => failureIn(record, kind);
  // Ignore differing replicas in a cluster that needs an operator, and report `needs-operator` instead.
  const isReportable = (kind: Violation['kind']): boolean =>
    kind === 'replicas-differ'
      ? failure('needs-operator') === undefined
      : !wasUnavoidable(kind, record, history);
  // If a step could not be taken, the try ended before the repair, so the cluster is not expected to be
  // healthy.
  const isRepaired = stepsEndedMs(record) !== undefined;
  const kind = violationKinds.find(
    (each) => failure(each) !== undefined && isReportable(each) && (isRepaired || each !== 'needs-operator'),
  );
  if (kind === undefined) return undefined;
  const repairMs = record.windows.find(({ name }) => name === faultsWindow)?.endMs ?? 0;
  const causeId = causeIdOf(kind, record, repairMs);
  const reasonSuffix = kind === 'no-service' ? becauseIn(record, repairMs - 1, repairMs) : '';
  // If the cause is unknown, list the actions instead, so that only runs with the same actions are merged
  // into one finding.
  return {
    kind,
    cause: causeId ? causes[causeId] : `after ${[...new Set(steps.map((step) => step.do))].join(' and ')}`,
    ...(causeId && { causeId }),
    message:
      ((kind === 'lost-writes' ? lossInWords(record) : undefined) ?? failure(kind) ?? '') + reasonSuffix,
  };
}

function lossInWords({ clients }: RunRecord): string | undefined {
  const losses = clients.filter(lossOf).map((client) => `${lossOf(client)} from ${client.name}`);
  return losses.length === 0 ? undefined : `missing or damaged writes: ${losses.join(', ')}`;
}

/**
 * Returns the moments for a next step: just before and after each state change that followed the last step,
 * and after the last change.
 */
function momentsOf(record: RunRecord, history: readonly StateChange[]): Moment[] {
  const stepEndMs = stepsEndedMs(record);
  const window = record.windows.find(({ name }) => name === faultsWindow);
  const changes = history.filter(({ event }) => event.atMs <= (window?.endMs ?? 0));
  const last = changes.at(-1)?.state;
  const active = history.flatMap(({ state }) => runningServers(state, isPrimary))[0];
  if (stepEndMs === undefined || last === undefined || active === undefined) return [];
  const names = { active, standby: Object.keys(last.servers).find((name) => name !== active) ?? '' };
  const pairIn = ({ servers }: ClusterState) => roles.flatMap((role) => servers[names[role]] ?? []);
  const describePair = (state: ClusterState): string => pairIn(state).map(describeServer).join(' | ');
  const moment = (state: ClusterState, when: Moment['when'], isAtRest = false, remark = ''): Moment => {
    const rolesWhere = (test: (server: ServerState) => boolean): Role[] =>
      roles.filter((role) =>
        [state.servers[names[role]]].some((server) => server !== undefined && test(server)),
      );
    const words = describePair(state);
    return {
      when,
      state: words + remark,
      servers: { words, situations: situationsOf(pairIn(state)), diskless: rolesWhere(lacksDisk) },
      isAtRest,
      down: rolesWhere(({ power }) => power !== 'up'),
      behind: rolesWhere((server) => !isCurrent(server)),
    };
  };
  const later = changes.filter(
    ({ event, before, state }) => event.atMs > stepEndMs && describePair(before) !== describePair(state),
  );
  // When the last step's fault or command (`order`) was recorded. The step itself returned later.
  const steps = record.events.filter(({ kind }) =>
    ['fault-injected', 'fault-lifted', 'order'].includes(kind),
  );
  const recordedMs = steps.findLast(({ atMs }) => atMs <= stepEndMs)?.atMs ?? 0;
  const seconds = (atMs: number, plus: number): number =>
    Math.max(0, Math.round(atMs - stepEndMs + 1000 * plus) / 1000);
  return [
    moment(last, { wait: Math.ceil(seconds(later.at(-1)?.event.atMs ?? stepEndMs, divergeSeconds)) }, true),
    ...later.flatMap(({ event, before, state }) => {
      const isFirstOfItsKind =
        record.events.find(({ kind, atMs }) => kind === event.kind && atMs >= recordedMs)?.atMs ===
        event.atMs;
      return [
        moment(
          state,
          event.kind !== 'log' && isFirstOfItsKind
            ? { after: event.kind, wait: eventMarginSeconds }
            : { wait: seconds(event.atMs, eventMarginSeconds) },
        ),
        moment(
          before,
          { wait: seconds(event.atMs, -eventMarginSeconds) },
          false,
          `, just before ${event.kind === 'log' ? describePair(state) : event.kind}`,
        ),
      ];
    }),
  ];
}

/** @param pair the server that was active at the start, and the other one */
function situationsOf(pair: readonly ServerState[]): Situation[] {
  const up = pair.filter(({ power }) => power === 'up');
  const serverRoles = up.map(roleOf);
  const defects = up.map(defectOf);
  const holds: Record<Situation, boolean> = {
    // `whole` is the stored name for a cluster with its original roles and a healthy active server.
    whole: serverRoles[0] === 'active' && serverRoles[1] === 'standby' && up.slice(0, 1).every(isUntroubled),
    takeover: serverRoles.includes('primary'), // Promoted, but not yet serving, unlike `active`.
    resync: defects.includes('resyncing'),
    fencing: pair.some(({ fencing }) => fencing !== null),
    boot: serverRoles.includes('joining') || pair.some(({ power }) => power === 'booting'),
    'old-data':
      defects.includes('old data') ||
      defects.includes('no disk') ||
      pair.some((each) => each.power !== 'up' && isBehind(each)),
    'both-down': pair.every(({ power }) => power === 'down'),
  };
  return Situation.options.filter((each) => holds[each]);
}

const isUntroubled = (server: ServerState): boolean =>
  defectOf(server) === undefined && !server.declaredDead && server.fencing === null && !server.lostQuorum;

function describeServer(server: ServerState): string {
  const { power, joining, declaredDead, fencing, lostQuorum } = server;
  return [
    stateInWords(server),
    power !== 'up' && isBehind(server) && 'old data',
    // A server can be declared dead long before a slow fence device reacts. List both states, so that the
    // hunt can aim at the gap.
    power === 'up' && joining === null && declaredDead && 'declared dead',
    fencing !== null && 'being fenced',
    lostQuorum && 'no quorum',
  ]
    .filter(Boolean)
    .join(', ');
}
