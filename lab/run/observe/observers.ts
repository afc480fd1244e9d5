import { bootTimeoutMs } from '../../fault.ts';
import { labClock } from '../../util/time/lab-clock.ts';
import { messageOf } from '../../util/errors.ts';
import type { Machine, RunningCommand } from '../../machines/machine.ts';
import type { Lab } from '../../provider.ts';
import type { Monitor, Service } from '../../stack.ts';
import { together } from '../../util/concurrent.ts';
import { serversOf } from '../../machines/topology.ts';
import { addressWatch } from '../../stack/address-watch.ts';
import type { Journal } from './journal.ts';
import { arrivalUncertaintyMs, networkEventRecorder } from './network-events.ts';
import type { LabSpec } from '../cluster/spec.ts';
import type { EventKind } from '../../results/events/event-kinds.ts';
import { watchSelfResets } from './consoles.ts';

/**
 * Observes a run: the network, the monitors that the stack runs inside the nodes, and the clocks of the
 * nodes.
 */
export interface Observers {
  /** Observes a node again after a fault. */
  rejoin(node: string): Promise<void>;
  /** Ignores a node until it rejoins. Call it before a fault on the node. */
  leave(node: string): void;
  /** Safe to call twice. With `hurry`, the clocks are not read a last time. */
  stop(options?: { hurry: boolean }): Promise<void>;
}

const maxLines = 100_000;
const calibrateEveryMs = 2000;

export async function startObservers(
  lab: Lab,
  { stack, settings }: Pick<LabSpec, 'stack' | 'settings'>,
  service: Pick<Service, 'address' | 'furtherAddresses' | 'tcpPort'>,
  journal: Journal,
): Promise<Observers> {
  const running = new Map<Monitor, { command: RunningCommand; ended: boolean }>();
  let monitors: Monitor[] | undefined;
  const ignoredNodes = new Set<string>();
  const fenced = new Set<string>();
  const booting: Promise<void>[] = [];
  const rejoining = new Map<string, Promise<unknown>>();
  let stopped = false;
  const stopper = new AbortController();
  // Captured frames carry guest timestamps, so calibrate the guests' clocks before the first frame arrives.
  if (lab.network.observer !== 'fabric')
    await Promise.all(lab.machines.map((machine) => machine.calibrate(8)));
  const resets = await watchSelfResets(lab, journal);
  const addresses = [service.address, ...(service.furtherAddresses ?? [])];
  const noteNetworkEvent = networkEventRecorder(lab, journal, addresses);
  const observation = await lab.network.observe(
    {
      arp: true,
      holderOf: addresses,
      announcerOf: addresses,
      serverOf: addresses,
      tcpPort: service.tcpPort,
      fencing: true,
    },
    (networkEvent) => {
      if (networkEvent.kind === 'fencing' && networkEvent.outcome === 'done' && networkEvent.action !== 'on')
        booting.push(watchAfterBoot(networkEvent.target));
      noteNetworkEvent(networkEvent);
    },
  );
  const watch = async (node: string): Promise<void> => {
    await lab.machine(node).calibrate(8);
    if (stopped) return;
    // Start only the monitors that are not running. A second copy of one that survived the fault would
    // duplicate every event.
    monitors ??= [
      ...stack.monitors(lab, settings),
      ...serversOf(lab.topology).map(({ name }) => addressWatch(name, addresses)),
    ];
    const notRunning = monitors.filter((each) => each.node === node && running.get(each)?.ended !== false);
    // If monitors are being restarted, discard the old console output, so that an earlier reset is not
    // mistaken for a new one.
    if (notRunning.some((each) => running.has(each))) await resets.forget(node);
    await Promise.all(
      notRunning.map(async (monitor) => {
        const machine = lab.machine(node);
        const command = await machine.stream(monitor.command, (line, hostMs) => {
          noteLine(journal, machine, monitor, line, hostMs);
        });
        const started = { command, ended: false };
        running.set(monitor, started);
        void command.ended.then(() => {
          started.ended = true;
          if (!stopped) booting.push(onMonitorEnded(monitor, !ignoredNodes.has(node)));
        });
      }),
    );
  };
  /**
   * The console check in progress for each node. All monitors of a node end together, so they share one
   * check.
   */
  const resetChecks = new Map<string, Promise<boolean>>();
  const hasReset = async (node: string): Promise<boolean> => {
    const resetMessage = await resets.seen(node);
    if (resetMessage === undefined) return false;
    ignoredNodes.add(node);
    await lab.reachable(node, bootTimeoutMs, stopper.signal);
    await resets.note(node, resetMessage);
    await observers.rejoin(node);
    return true;
  };
  const noteUnwatched = (node: string, text: string): void => {
    journal.note({ source: 'lab', node, kind: 'monitor-ended', text });
  };
  const onMonitorEnded = async ({ node, command }: Monitor, isUnexpected: boolean): Promise<void> => {
    const resetCheck = resetChecks.get(node) ?? hasReset(node).finally(() => resetChecks.delete(node));
    resetChecks.set(node, resetCheck);
    const isExplained = await resetCheck.then(
      (reset) => reset || !isUnexpected,
      () => false,
    );
    if (isExplained) return;
    noteUnwatched(node, `a monitor ended, so its events are missing from now on: ${command.slice(0, 100)}`);
  };
  /**
   * Restarts the monitors of a fenced node after its boot. It may serve again long before its fault is
   * healed.
   */
  const watchAfterBoot = async (node: string): Promise<void> => {
    fenced.add(node);
    lab.machine(node).disconnect();
    const isFaulty = ignoredNodes.has(node);
    ignoredNodes.add(node);
    try {
      if (!isFaulty || (await lab.powerState(node)) === 'running') await observers.rejoin(node);
    } catch {
      if (!stopper.signal.aborted) noteUnwatched(node, 'it did not come back after it was fenced');
    }
  };
  let calibration: Promise<void> | undefined;
  const calibrate = async (): Promise<void> => {
    await Promise.all(
      lab.machines
        .filter((machine) => !ignoredNodes.has(machine.name))
        .map((machine) => machine.calibrate(3).catch(() => undefined)),
    );
  };
  const calibrateAgain = (): void => {
    calibration ??= calibrate().finally(() => {
      calibration = undefined;
    });
    cancelTimer = labClock.after(calibrateEveryMs, calibrateAgain);
  };
  let cancelTimer = labClock.after(calibrateEveryMs, calibrateAgain);
  const observers: Observers = {
    leave: (node) => {
      ignoredNodes.add(node);
    },
    // Queue the rejoins of each node, so that no monitor is started twice.
    rejoin: (node) => {
      const rejoined = (rejoining.get(node) ?? Promise.resolve()).then(async () => {
        if (fenced.delete(node)) await lab.reachable(node, bootTimeoutMs, stopper.signal);
        ignoredNodes.delete(node);
        await watch(node);
      });
      rejoining.set(
        node,
        rejoined.catch(() => undefined),
      );
      return rejoined;
    },
    stop: async ({ hurry } = { hurry: false }) => {
      cancelTimer();
      if (stopped) return;
      stopped = true;
      stopper.abort();
      await Promise.all(booting);
      if (!hurry) {
        await calibration;
        await calibrate();
      }
      await observation.stop().catch(() => undefined);
      await Promise.all([...running.values()].map(({ command }) => command.stop(hurry ? 1000 : 5000)));
    },
  };
  try {
    await together(lab.machines.map((machine) => () => watch(machine.name)));
    return observers;
  } catch (error) {
    await observers.stop({ hurry: true });
    throw error;
  }
}

function noteLine(journal: Journal, machine: Machine, monitor: Monitor, line: string, hostMs: number): void {
  let parsed;
  try {
    parsed = monitor.parse(line);
  } catch (error) {
    const text = `unreadable line: ${messageOf(error)}: ${line.slice(0, 200)}`;
    journal.note({ source: 'lab', node: machine.name, kind: 'log', text });
    return;
  }
  if (parsed === undefined) {
    if (journal.lines.length < maxLines) journal.lines.push([`nodes/${machine.name}`, line]);
    return;
  }
  const { guestMs, ...event } = { ...parsed, kind: parsed.kind as EventKind };
  const arrival = { hostMs, uncertaintyMs: arrivalUncertaintyMs };
  journal.noteDatedBy({ ...event, node: machine.name }, () =>
    guestMs === undefined ? arrival : (machine.wallClock.toHost(guestMs, hostMs) ?? arrival),
  );
}
