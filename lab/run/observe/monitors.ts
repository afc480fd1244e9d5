import type { Machine, RunningCommand } from '../../machines/machine.ts';
import type { Lab } from '../../provider.ts';
import type { EventKind } from '../../results/events/event-kinds.ts';
import type { Monitor } from '../../stack.ts';
import { messageOf } from '../../util/errors.ts';
import type { Journal } from './journal.ts';
import { arrivalUncertaintyMs } from './network-events.ts';

/** The programs inside the nodes whose lines become events. */
export interface Monitors {
  /**
   * Starts the monitors of a node that are not running. A second copy of one that survived a fault would
   * duplicate every event.
   */
  start(node: string): Promise<void>;
  stop(timeoutMs: number): Promise<void>;
}

interface MonitorParts {
  lab: Lab;
  journal: Journal;
  /** Returns the monitors of all nodes. It is called once, when the first one starts. */
  listMonitors: () => Monitor[];
  beforeRestart: (node: string) => Promise<void>;
  onEnded: (monitor: Monitor) => void;
}

const maxLines = 100_000;

export function monitorsOf({ lab, journal, listMonitors, beforeRestart, onEnded }: MonitorParts): Monitors {
  const running = new Map<Monitor, { command: RunningCommand; ended: boolean }>();
  let monitors: Monitor[] | undefined;
  const startMonitor = async (monitor: Monitor): Promise<void> => {
    const machine = lab.machine(monitor.node);
    const command = await machine.stream(monitor.command, (line, hostMs) => {
      noteLine(journal, machine, monitor, line, hostMs);
    });
    const started = { command, ended: false };
    running.set(monitor, started);
    void command.ended.then(() => {
      started.ended = true;
      onEnded(monitor);
    });
  };
  return {
    start: async (node) => {
      monitors ??= listMonitors();
      const notRunning = monitors.filter((each) => each.node === node && running.get(each)?.ended !== false);
      if (notRunning.some((each) => running.has(each))) await beforeRestart(node);
      await Promise.all(notRunning.map(startMonitor));
    },
    stop: async (timeoutMs) => {
      await Promise.all([...running.values()].map(({ command }) => command.stop(timeoutMs)));
    },
  };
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
