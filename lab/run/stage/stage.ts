import type { FaultResult } from '../../results/record.ts';
import type { Stage } from '../../scenario.ts';
import { serversOf } from '../../machines/topology.ts';
import { NotRecoveredError, UsageError } from '../../util/errors.ts';
import type { Progress } from '../../util/progress.ts';
import type { LabSpec } from '../cluster/spec.ts';
import type { WaitContext } from './cluster-waits.ts';
import { watchCluster, type ClusterWatch } from '../observe/cluster-watch.ts';
import { inspectedClusterOf } from '../cluster/cluster-facts.ts';
import { inspectLab, readLogsOfServers, type HealthyInspection } from '../inspection/inspect-lab.ts';
import { watchForOutages, type OutageInspector } from '../observe/outage-inspector.ts';
import { stageCluster } from './stage-cluster.ts';
import { stageFaults, type FaultParts, type StageFaults } from './stage-faults.ts';
import { stageLog, type StageLog } from './stage-log.ts';
import { isActive, runningServers } from '../../results/state/cluster-state.ts';
import { stageRest, type StageRest } from './stage-rest.ts';
import { stageUntil } from './stage-until.ts';
import { stageWindows, type OpenedWindow } from './stage-windows.ts';
import { stageWriters } from './stage-writers.ts';
import { mainWorkload } from '../../stack/lookups.ts';

/** What a scenario adds to the record, besides events. */
export interface StageResult {
  windows: OpenedWindow[];
  faults: FaultResult[];
  /** The server that should be active at the end. */
  expectedActive: string;
}

export interface OpenStage
  extends Pick<StageFaults, 'healAll' | 'noteEndedFaults'>, Pick<StageRest, 'finishMove'> {
  stage: Stage;
  result: StageResult;
  waiting: WaitContext;
  inspector: OutageInspector;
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
  const servers = serversOf(lab.topology).map(({ name }) => name);
  const log = stageLog(journal, progress, signal);
  const waiting = waitContextOf(parts, servers, log);
  const { watch } = waiting;
  const inspector = outageInspectorOf(parts, watch);
  const { until, forget } = stageUntil(journal, waiting, log, timeouts.failbackMs);
  const { results, inject, heal, healAll, noteEndedFaults } = stageFaults(parts, watch, log);
  const writerMethods = stageWriters(
    writers,
    timeouts,
    mainWorkload(stack, settings).intervalMs,
    log,
    waiting,
  );
  const peerOf = (node: string): string => peerAmong(servers, node, watch);
  const { clientsWrite } = writerMethods;
  const { windows, window } = stageWindows({ lab, journal, watch, log, peerOf, clientsWrite });
  const result: StageResult = {
    windows,
    faults: results,
    expectedActive: stack.preferredActive(),
  };
  const expectActive = (node: string): void => {
    result.expectedActive = node;
  };
  const clusterMethods = stageCluster({ spec, lab, waiting, log, expectActive });
  const { noteCrashes } = parts;
  const { rest, finishMove } = stageRest({ waiting, log, timeouts, inspector, noteEndedFaults, noteCrashes });
  const isWindowOpen = (): boolean => windows.at(-1)?.endMs === 0;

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
    inject: underLoad(parts, afterForgetting(forget, inject)),
    heal: afterForgetting(forget, heal),
    // Commands outside a window are cleanup, and need not wait for the load.
    runCommand: underLoad(parts, afterForgetting(forget, clusterMethods.runCommand), isWindowOpen),
    writerReturns: async (client) => {
      await writerMethods.writerReturns(client);
      for (const each of applications?.writers ?? []) if (each.client === client) await each.restart();
    },
    clientsWrite: (options) =>
      clientsWrite(options).catch(async (error: unknown) => {
        // The scenario may catch this error, and then repair the cluster.
        if (error instanceof NotRecoveredError) await inspector.beforeRepair();
        throw error;
      }),
    until,
    state: () => structuredClone(watch.state),
    rest,
    window,
  };
  return { stage, result, waiting, inspector, healAll, noteEndedFaults, finishMove };
}

/** Starts to follow the state of the cluster, on which the waits of a scenario depend. */
function waitContextOf(
  { spec: { stack, settings }, journal, progress, signal }: StageParts,
  servers: string[],
  log: StageLog,
): WaitContext {
  const watch = watchCluster(journal, servers, stack.waits(settings), stack.manager(settings).failsBack);
  journal.listen(({ kind, text }) => {
    if (kind === 'repeats') progress.note(`the cluster repeats itself: ${text}`);
  });
  return {
    watch,
    signal,
    showProgress: progress.note.bind(progress),
    isOnlyRunningStep: () => log.running() <= 1,
  };
}

function outageInspectorOf(
  { spec, lab, writers, healthy, progress, signal }: StageParts,
  watch: ClusterWatch,
): OutageInspector {
  return watchForOutages({
    watch,
    writers,
    signal,
    inspect: async (skipped, stopped) => {
      progress.note('the outage lasts; inspecting the machines');
      // A server may lose these lines before the run ends, e.g. when it is fenced.
      if (healthy !== undefined) await readLogsOfServers(lab, healthy.logs, { skipped, signal: stopped });
      return await inspectLab(inspectedClusterOf(spec, lab), { ...healthy, skipped }, stopped);
    },
  });
}

/** Returns another server than `node`, if possible an active one. */
function peerAmong(servers: readonly string[], node: string, watch: ClusterWatch): string {
  const peer = [...runningServers(watch.state, isActive), ...servers].find((each) => each !== node);
  if (peer === undefined) throw new UsageError(`${node} has no peer`);
  return peer;
}

/** Wraps an action, so that the next `stage.until` ignores the events from before that action. */
function afterForgetting<A extends unknown[], R>(forget: () => void, act: (...args: A) => R): typeof act {
  return (...args) => {
    forget();
    return act(...args);
  };
}

/** Wraps an action, so that it waits until the background load, if there is one, is in mid-write. */
function underLoad<A extends unknown[], R>(
  { spec, applications, signal }: StageParts,
  act: (...args: A) => Promise<R>,
  shouldWait = (): boolean => true,
): typeof act {
  if (!('load' in spec.settings) || applications === undefined) return act;
  return async (...args) => {
    if (shouldWait()) await applications.untilMidWrite(signal);
    return await act(...args);
  };
}
