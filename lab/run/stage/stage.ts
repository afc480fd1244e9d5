import type { FaultResult } from '../../results/record.ts';
import type { TimelineEvent } from '../../results/events/timeline.ts';
import type { Stage, WindowRequest } from '../../scenario.ts';
import type { Takeover } from '../../stack.ts';
import { serversOf } from '../../machines/topology.ts';
import { ClientsBlockedError, EventMissedError, NotRecoveredError, UsageError } from '../../util/errors.ts';
import type { Progress } from '../../util/progress.ts';
import { round } from '../observe/journal.ts';
import type { LabSpec } from '../cluster/spec.ts';
import type { WaitContext } from './cluster-waits.ts';
import { watchCluster } from '../observe/cluster-watch.ts';
import { inspectedClusterOf } from '../cluster/cluster-facts.ts';
import { inspectLab, type HealthyInspection } from '../inspection/inspect-lab.ts';
import { watchForOutages, type OutageInspector } from '../observe/outage-inspector.ts';
import { stageCluster } from './stage-cluster.ts';
import { stageFaults, type FaultParts, type StageFaults } from './stage-faults.ts';
import { stageLog } from './stage-log.ts';
import { isActive, runningServers } from '../../results/state/cluster-state.ts';
import { untilRest } from './stage-rest.ts';
import { stageUntil } from './stage-until.ts';
import { stageWriters } from './stage-writers.ts';
import { mainWorkload } from '../../stack/lookups.ts';

/** A period of the run whose stalls are measured. */
export type OpenedWindow = WindowRequest & {
  startMs: number;
  /** 0 while the window is still open. */
  endMs: number;
  /** The expected takeover. The actual takeover is derived from the events. */
  takeover: Takeover;
};

/** What a scenario adds to the record, besides events. */
export interface StageResult {
  windows: OpenedWindow[];
  faults: FaultResult[];
  /** The server that should be active at the end. */
  expectedActive: string;
}

export interface OpenStage extends Pick<StageFaults, 'healAll' | 'noteEndedFaults'> {
  stage: Stage;
  result: StageResult;
  waiting: WaitContext;
  inspector: OutageInspector;
  /**
   * Waits for a takeover that is still in progress after the scenario. Returns false if the cluster never
   * comes to rest.
   */
  finishMove: () => Promise<boolean>;
}

export interface StageParts extends FaultParts {
  spec: LabSpec;
  progress: Progress;
  healthy?: HealthyInspection | undefined;
}

/**
 * Creates the stage: the API through which a scenario injects faults, runs commands and waits for the
 * cluster.
 */
export function openStage(parts: StageParts): OpenStage {
  const { spec, lab, journal, writers, applications, progress, signal } = parts;
  const { stack, settings } = spec;
  const timeouts = stack.timeouts(settings);
  const log = stageLog(journal, progress, signal);
  const servers = serversOf(lab.topology).map(({ name }) => name);
  const waiting: WaitContext = {
    watch: watchCluster(journal, servers, stack.waits(settings), stack.manager(settings).failsBack),
    signal,
    showProgress: progress.note.bind(progress),
    isOnlyRunningStep: () => log.running() <= 1,
  };
  const { watch } = waiting;
  journal.listen(({ kind, text }) => {
    if (kind === 'repeats') progress.note(`the cluster repeats itself: ${text}`);
  });
  const inspector = watchForOutages({
    watch,
    writers,
    signal,
    inspect: (skipped, stopped) => {
      progress.note('the outage lasts; inspecting the machines');
      return inspectLab(inspectedClusterOf(spec, lab), { skipped, clocks: parts.healthy?.clocks }, stopped);
    },
  });
  const { until, forget } = stageUntil(journal, waiting, log, timeouts.failbackMs);
  /** Wraps an action, so that the next `stage.until` ignores the events from before that action. */
  const afterForgettingEvents =
    <A extends unknown[], R>(act: (...args: A) => R) =>
    (...args: A): R => {
      forget();
      return act(...args);
    };
  /**
   * Delays an action until the background load is in mid-write. Commands outside a window are cleanup, and
   * are not delayed.
   */
  const underLoad = <A extends unknown[], R>(
    act: (...args: A) => Promise<R>,
    isFault: boolean,
  ): typeof act =>
    'load' in settings && applications
      ? async (...args) => {
          const isWindowOpen = result.windows.at(-1)?.endMs === 0;
          if (isFault || isWindowOpen) await applications.untilMidWrite(signal);
          return await act(...args);
        }
      : act;
  const { results, inject, heal, healAll, noteEndedFaults } = stageFaults(parts, watch, log);
  const result: StageResult = {
    windows: [],
    faults: results,
    expectedActive: stack.preferredActive(spec.edition),
  };
  const writerMethods = stageWriters(
    writers,
    timeouts,
    mainWorkload(stack, settings).intervalMs,
    log,
    waiting,
  );
  const expectActive = (node: string): void => {
    result.expectedActive = node;
  };
  const clusterMethods = stageCluster({ spec, lab, waiting, log, expectActive });
  const peerOf = (node: string): string => {
    const peer = [...runningServers(watch.state, isActive), ...servers].find((each) => each !== node);
    if (peer === undefined) throw new UsageError(`${node} has no peer`);
    return peer;
  };

  /**
   * Returns true if the service has left a server that stayed up, i.e. was not fenced, halted or rebooted.
   */
  const wasPlannedMove = ({ from, startMs }: OpenedWindow, bootsBefore: number): boolean => {
    const hasKeptRunning = runningServers(watch.state).includes(from) && watch.bootsOf(from) === bootsBefore;
    if (!hasKeptRunning) return false;
    const activeServers = runningServers(watch.state, isActive);
    const isServedByPeer = ({ kind, node, atMs }: TimelineEvent): boolean =>
      kind === 'service-holder' && node !== from && atMs >= startMs;
    return (activeServers.length > 0 && !activeServers.includes(from)) || journal.events.some(isServedByPeer);
  };

  const window: Stage['window'] = async (request, during) => {
    const { from, cause, title } = request;
    const opened: OpenedWindow = {
      ...request,
      startMs: round(journal.nowMs()),
      endMs: 0,
      // Even a window in which the service should stay has a takeover, in case it moves: a planned one.
      takeover: {
        cause: cause === 'none' ? 'planned' : cause,
        from,
        to: peerOf(from),
        emulated: lab.accelerator === 'tcg',
      },
    };
    result.windows.push(opened);
    const bootsBefore = watch.bootsOf(from);
    log.note(title, 'window-opened');
    try {
      await during();
    } catch (error) {
      // The service may still come back, so wait for the clients before rethrowing, to measure the whole
      // stall.
      if (error instanceof NotRecoveredError && !(error instanceof ClientsBlockedError)) {
        const details = error instanceof EventMissedError ? ({ shows: 'event-missed' } as const) : {};
        log.note(`the cluster has not recovered: ${error.message}`, 'step', undefined, undefined, details);
        await writerMethods.clientsWrite().catch((blocked: unknown) => {
          if (!(blocked instanceof ClientsBlockedError)) throw blocked;
        });
      }
      throw error;
    } finally {
      // If the service was allowed to move, and did, the window is judged like a planned takeover.
      if (request.cause === 'none' && request.mayMove && wasPlannedMove(opened, bootsBefore))
        Object.assign(opened, { cause: 'planned' });
      opened.endMs = round(journal.nowMs());
      log.note(`end of: ${title}`, 'window-closed');
    }
  };

  const stage: Stage = {
    ...writerMethods,
    ...clusterMethods,
    settings,
    topology: lab.topology,
    timeouts,
    failsBack: stack.manager(settings).failsBack,
    detectionMs: stack.manager(settings).detectionMs,
    servers,
    peerOf,
    inject: underLoad(afterForgettingEvents(inject), true),
    heal: afterForgettingEvents(heal),
    runCommand: underLoad(afterForgettingEvents(clusterMethods.runCommand), false),
    writerReturns: async (client) => {
      await writerMethods.writerReturns(client);
      for (const each of applications?.writers ?? []) if (each.client === client) await each.restart();
    },
    clientsWrite: (options) =>
      writerMethods.clientsWrite(options).catch(async (error: unknown) => {
        // The scenario may catch this error, and then repair the cluster.
        if (error instanceof NotRecoveredError) await inspector.beforeRepair();
        throw error;
      }),
    until,
    state: () => structuredClone(watch.state),
    rest: () =>
      log.step(
        'wait for the cluster to come to rest',
        async () => {
          await untilRest(waiting, timeouts.takeoverMs, noteEndedFaults);
          await parts.noteCrashes?.();
          await inspector.beforeRepair();
        },
        'rest',
      ),
    window,
  };
  const finishMove = (): Promise<boolean> =>
    log.step('wait until the service has stopped moving', async () => {
      if (await untilRest(waiting, timeouts.failbackMs, noteEndedFaults)) return true;
      const seconds = Math.round(timeouts.failbackMs / 1000);
      const text =
        watch.loop === undefined
          ? `the cluster was still changing ${seconds} s after the scenario, so its final state was not judged`
          : 'the cluster was still repeating itself after the scenario, so its final state was not judged';
      log.note(text, 'never-at-rest');
      return false;
    });
  return { stage, result, waiting, inspector, healAll, noteEndedFaults, finishMove };
}
