import { linkOf, nodeNamed, serversOf, type Topology } from '../../machines/topology.ts';
import type { Stage } from '../../scenario.ts';
import type { Waits } from '../../stack.ts';
import { UsageError } from '../../util/errors.ts';
import type { Progress } from '../../util/progress.ts';
import { pause } from '../../util/time/wait.ts';
import { inSeconds } from '../../results/figures.ts';
import { watchCluster } from '../observe/cluster-watch.ts';
import type { WaitContext } from './cluster-waits.ts';
import { stageCommands, type StageCommands } from './stage-commands.ts';
import { stageFaults, type FaultParts, type StageFaults } from './stage-faults.ts';
import { stageLog, type StageLog } from './stage-log.ts';
import { stageUntil } from './stage-until.ts';

/** The part of a stage that is the same wherever lab controls the machines. */
export interface StageActions {
  actions: StageCommands &
    Pick<Stage, 'topology' | 'servers' | 'nicsOf' | 'inject' | 'heal' | 'until' | 'observe'>;
  faults: StageFaults;
  log: StageLog;
  waiting: WaitContext;
}

interface Timers {
  /** The default time limits of `see` and of `until`. */
  seeMs: number;
  untilMs: number;
  /** Absent without a model of the cluster. */
  waits?: Waits;
  failsBack?: boolean;
}

export function stageActions(parts: FaultParts & { progress: Progress }, timers: Timers): StageActions {
  const { lab, journal, progress, signal } = parts;
  const { topology } = lab;
  const servers = serversOf(topology).map(({ name }) => name);
  const log = stageLog(journal, progress, signal);
  const watch = watchCluster(journal, servers, timers.waits, timers.failsBack);
  const waiting: WaitContext = {
    watch,
    signal,
    showProgress: progress.note.bind(progress),
    isOnlyRunningStep: () => log.running() <= 1,
  };
  journal.listen(({ kind, text }) => {
    if (kind === 'repeats') progress.note(`the cluster repeats itself: ${text}`);
  });
  const { until, forget } = stageUntil(journal, waiting, log, timers.untilMs);
  const faults = stageFaults(parts, watch, log);
  const commands = stageCommands(lab, timers.seeMs, log, waiting);
  const actions: StageActions['actions'] = {
    ...commands,
    topology,
    servers,
    nicsOf: (node, network) => nicsOf(topology, node, network),
    inject: afterForgetting(forget, faults.inject),
    heal: afterForgetting(forget, faults.heal),
    runCommand: afterForgetting(forget, commands.runCommand),
    until,
    observe: (ms) => log.step(`observe for ${inSeconds(ms)}`, () => pause(ms, signal)),
  };
  return { actions, faults, log, waiting };
}

export function nicsOf(topology: Topology, node: string, network: string): string[] {
  const found = nodeNamed(topology.nodes, node);
  const names = found.nics
    // One NIC for each bond.
    .filter((nic) => nic.network === network && linkOf(found, nic.name)[0] === nic.name)
    .map(({ name, guestName = name }) => guestName);
  if (names.length === 0) {
    const networks = [...new Set(found.nics.map((nic) => nic.network))];
    throw new UsageError(`${node} has no NIC on ${network}`, `choose one of ${networks.join(', ')}`);
  }
  return names;
}

/** Wraps an action, so that the next `stage.until` ignores the events from before that action. */
function afterForgetting<A extends unknown[], R>(forget: () => void, act: (...args: A) => R): typeof act {
  return (...args) => {
    forget();
    return act(...args);
  };
}
