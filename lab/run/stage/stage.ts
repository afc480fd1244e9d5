import type { FaultResult } from '../../results/record.ts';
import type { Stage } from '../../scenario.ts';
import { NotRecoveredError, UsageError } from '../../util/errors.ts';
import type { Progress } from '../../util/progress.ts';
import type { LabSpec } from '../cluster/spec.ts';
import type { WaitContext } from './cluster-waits.ts';
import type { ClusterWatch } from '../observe/cluster-watch.ts';
import { inspectedClusterOf } from '../cluster/cluster-facts.ts';
import { inspectLab, readLogsOfServers, type HealthyInspection } from '../inspection/inspect-lab.ts';
import { watchForOutages, type OutageInspector } from '../observe/outage-inspector.ts';
import { stageCluster } from './stage-cluster.ts';
import { stageActions } from './stage-actions.ts';
import type { FaultParts, StageFaults } from './stage-faults.ts';
import { isActive, runningServers } from '../../results/state/cluster-state.ts';
import { stageRest, type StageRest } from './stage-rest.ts';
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

export interface BuiltStage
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
 * Creates the whole stage of a cluster that lab has built: the API through which a scenario injects faults, runs
 * commands and waits for the cluster.
 */
export function openStage(parts: StageParts): BuiltStage {
  const { spec, lab, journal, writers, applications } = parts;
  const { stack, settings } = spec;
  const timeouts = stack.timeouts(settings);
  const { failsBack, detectionMs } = stack.manager(settings);
  const { actions, faults, log, waiting } = stageActions(parts, {
    seeMs: timeouts.takeoverMs,
    untilMs: timeouts.failbackMs,
    waits: stack.waits(settings),
    failsBack,
  });
  const { watch } = waiting;
  const { healAll, noteEndedFaults } = faults;
  const inspector = outageInspectorOf(parts, watch);
  const writerMethods = stageWriters(
    writers,
    timeouts,
    mainWorkload(stack, settings).intervalMs,
    log,
    waiting,
  );
  const peerOf = (node: string): string => peerAmong(actions.servers, node, watch);
  const { clientsWrite } = writerMethods;
  const { windows, window } = stageWindows({ lab, journal, watch, log, peerOf, clientsWrite });
  const result: StageResult = {
    windows,
    faults: faults.results,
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
    ...actions,
    ...writerMethods,
    ...clusterMethods,
    settings,
    timeouts,
    failsBack,
    detectionMs,
    peerOf,
    inject: underLoad(parts, actions.inject),
    // Commands outside a window are cleanup, and need not wait for the load.
    runCommand: underLoad(parts, actions.runCommand, isWindowOpen),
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
    state: () => structuredClone(watch.state),
    rest,
    window,
  };
  return { stage, result, waiting, inspector, healAll, noteEndedFaults, finishMove };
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
