import { bootTimeoutMs } from '../../fault.ts';
import type { Lab } from '../../provider.ts';
import type { Monitor } from '../../stack.ts';
import type { SelfResets } from './consoles.ts';
import type { Journal } from './journal.ts';
import { monitorsOf } from './monitors.ts';

/** Keeps the monitors of each node running, across faults, fencing, and resets of its own. */
export interface WatchedNodes {
  /** Reads the clock of a node, and starts its monitors. */
  watch: (node: string) => Promise<void>;
  /** Ignores a node until it rejoins. Call it before a fault on the node. */
  leave: (node: string) => void;
  /** Observes a node again after a fault. */
  rejoin: (node: string) => Promise<void>;
  isIgnored: (node: string) => boolean;
  /** Restarts the monitors of a node after its boot. It may serve again long before its fault is healed. */
  onFenced: (node: string) => void;
  /** Stops waiting for nodes that boot, and starts no more monitors. */
  stopRejoining: () => Promise<unknown>;
  stopMonitors: (timeoutMs: number) => Promise<void>;
}

interface WatchParts {
  lab: Lab;
  journal: Journal;
  resets: SelfResets;
  listMonitors: () => Monitor[];
}

/** What the functions below share. */
interface Watching extends WatchParts, Pick<WatchedNodes, 'rejoin'> {
  ignored: Set<string>;
  /** Nodes that have not answered since they were fenced. */
  fenced: Set<string>;
  /**
   * The console check in progress for each node. All monitors of a node end together, so they share one
   * check.
   */
  resetChecks: Map<string, Promise<boolean>>;
  stopped: AbortSignal;
}

export function watchedNodes(parts: WatchParts): WatchedNodes {
  const { lab, resets } = parts;
  const stopper = new AbortController();
  const stopped = stopper.signal;
  const ignored = new Set<string>();
  const fenced = new Set<string>();
  const booting: Promise<void>[] = [];
  const rejoining = new Map<string, Promise<unknown>>();
  const monitors = monitorsOf({
    ...parts,
    // Discard the old console output, so that an earlier reset is not mistaken for a new one.
    beforeRestart: (node) => resets.forget(node),
    onEnded: (monitor) => {
      if (!stopped.aborted) booting.push(onMonitorEnded(watching, monitor));
    },
  });
  const watch = async (node: string): Promise<void> => {
    await lab.machine(node).calibrate(8);
    if (!stopped.aborted) await monitors.start(node);
  };
  // Queue the rejoins of each node, so that no monitor is started twice.
  const rejoin = (node: string): Promise<void> => {
    const rejoined = (rejoining.get(node) ?? Promise.resolve()).then(async () => {
      if (fenced.delete(node)) await lab.reachable(node, bootTimeoutMs, stopped);
      ignored.delete(node);
      await watch(node);
    });
    rejoining.set(
      node,
      rejoined.catch(() => undefined),
    );
    return rejoined;
  };
  const watching: Watching = { ...parts, rejoin, ignored, fenced, resetChecks: new Map(), stopped };
  return {
    watch,
    leave: (node) => void ignored.add(node),
    rejoin,
    isIgnored: (node) => ignored.has(node),
    onFenced: (node) => void booting.push(watchAfterBoot(watching, node)),
    stopRejoining: () => {
      stopper.abort();
      return Promise.all(booting);
    },
    stopMonitors: (timeoutMs) => monitors.stop(timeoutMs),
  };
}

async function watchAfterBoot(watching: Watching, node: string): Promise<void> {
  const { lab, journal, ignored, fenced, rejoin, stopped } = watching;
  fenced.add(node);
  lab.machine(node).disconnect();
  const isFaulty = ignored.has(node);
  ignored.add(node);
  try {
    if (!isFaulty || (await lab.powerState(node)) === 'running') await rejoin(node);
  } catch {
    if (!stopped.aborted) noteUnwatched(journal, node, 'it did not come back after it was fenced');
  }
}

/** Records that a monitor has ended, unless a fault or a reset of its node explains that. */
async function onMonitorEnded(watching: Watching, { node, command }: Monitor): Promise<void> {
  const { journal, ignored, resetChecks } = watching;
  const isExpected = ignored.has(node);
  const resetCheck =
    resetChecks.get(node) ?? rejoinIfReset(watching, node).finally(() => resetChecks.delete(node));
  resetChecks.set(node, resetCheck);
  const isExplained = await resetCheck.then(
    (hasReset) => hasReset || isExpected,
    () => false,
  );
  if (isExplained) return;
  noteUnwatched(
    journal,
    node,
    `a monitor ended, so its events are missing from now on: ${command.slice(0, 100)}`,
  );
}

/** Returns false if the console of the node shows no reset. */
async function rejoinIfReset(
  { lab, resets, ignored, rejoin, stopped }: Watching,
  node: string,
): Promise<boolean> {
  const resetMessage = await resets.seen(node);
  if (resetMessage === undefined) return false;
  ignored.add(node);
  await lab.reachable(node, bootTimeoutMs, stopped);
  await resets.note(node, resetMessage);
  await rejoin(node);
  return true;
}

function noteUnwatched(journal: Journal, node: string, text: string): void {
  journal.note({ source: 'lab', node, kind: 'monitor-ended', text });
}
