import type { Machine, RunningCommand } from '../../machines/machine.ts';
import type { Lab } from '../../provider.ts';
import { guestProgram, perlCommand } from '../../util/programs/guest-program.ts';
import type { Load } from '../../results/record.ts';
import { startHostLoad } from './host-load.ts';
import { round, type Journal } from './journal.ts';

/**
 * Detects CPU starvation of the nodes, the fabric and this host. A watchdog sleeps repeatedly, and reports
 * late wake-ups.
 */
export interface Watchdogs {
  /** Ignores a node until it rejoins. Call it before a fault on the node. */
  leave(node: string): void;
  rejoin(node: string): Promise<void>;
  /** Stops everything and returns the measurements. Safe to call twice. */
  stop(): Promise<Load>;
}

const guestEveryMs = 200;
/**
 * A wake-up that is later than this is recorded individually. A healthy emulated machine rarely exceeds this
 * delay.
 */
const lateMs = 250;
const maxLateEntries = 500;

const program = guestProgram(new URL('watchdog.pl', import.meta.url));
const watch = perlCommand(program, guestEveryMs / 1000, lateMs / 1000);
/**
 * Runs the watchdog with real-time priority if the guest has chrt(1), so that it is late only if the guest
 * itself gets no CPU time.
 */
export const watchdogCommand = `chrt -f 10 true 2>/dev/null && exec chrt -f 10 ${watch}; exec ${watch}`;

/** Parses a line of watchdog.pl's output: `pace <time> <number of wake-ups> <longest delay>`. */
export function parseWatchdogLine(
  line: string,
): { guestMs: number; wakes: number; worstLateMs: number } | undefined {
  const [, guestMs, wakes, worstLateMs] = /^pace (\d+\.\d+) (\d+) (\d+\.\d+)$/.exec(line) ?? [];
  if (guestMs === undefined) return undefined;
  return { guestMs: Number(guestMs), wakes: Number(wakes), worstLateMs: Number(worstLateMs) };
}

export async function startWatchdogs(lab: Lab, journal: Journal): Promise<Watchdogs> {
  const totals = new Map<string, Load['watchdogs'][number]>();
  const late: Load['late'] = [];
  const ignoredSince = new Map<string, number>();
  const ignoredPeriods: { of: string; fromMs: number; toMs: number }[] = [];
  const running = new Map<string, RunningCommand>();
  const hostLoad = await startHostLoad(lab, journal);
  let stopped: Promise<Load> | undefined;

  const note = (of: string, everyMs: number, hostMs: number, wakes: number, worstLateMs: number): void => {
    const atMs = round(hostMs - journal.runStartMs);
    const wasIgnored = ignoredPeriods.some(
      (each) => each.of === of && atMs >= each.fromMs && atMs - worstLateMs <= each.toMs,
    );
    if (wasIgnored || atMs >= (ignoredSince.get(of) ?? Infinity)) return;
    const soFar = totals.get(of) ?? { wakes: 0, worstLateMs: 0 };
    totals.set(of, {
      of,
      everyMs,
      wakes: soFar.wakes + wakes,
      worstLateMs: round(Math.max(soFar.worstLateMs, worstLateMs)),
    });
    if (worstLateMs > lateMs && late.length < maxLateEntries)
      late.push({ of, atMs, lateMs: round(worstLateMs) });
  };
  const start = async (machine: Machine): Promise<void> => {
    if (running.has(machine.name)) return;
    const command = await machine.stream(watchdogCommand, (line, hostMs) => {
      const pace = parseWatchdogLine(line);
      if (pace === undefined) return;
      const mapped = machine.wallClock.toHost(pace.guestMs, hostMs)?.hostMs ?? hostMs;
      note(machine.name, guestEveryMs, mapped, pace.wakes, pace.worstLateMs);
    });
    running.set(machine.name, command);
    void command.ended.then(() => running.delete(machine.name));
  };

  // If a watchdog cannot be started, continue without it. It is then left out of the record.
  await Promise.allSettled(lab.machines.map(start));
  const fabric = await lab.fabric
    ?.observe({ pace: true }, (seen) => {
      if (seen.kind === 'pace') note('fabric', seen.everyMs, seen.atMs, seen.wakes, seen.worstLateMs);
    })
    .catch(() => undefined);

  const end = async (): Promise<Load> => {
    await Promise.allSettled([fabric?.stop(), ...[...running.values()].map((command) => command.stop(2000))]);
    return {
      watchdogs: [...totals.values()],
      late: late.sort((a, b) => a.atMs - b.atMs),
      ...(await hostLoad.stop()),
    };
  };
  return {
    leave: (node) => {
      ignoredSince.set(node, journal.nowMs());
    },
    rejoin: async (node) => {
      const fromMs = ignoredSince.get(node);
      ignoredSince.delete(node);
      if (fromMs !== undefined) ignoredPeriods.push({ of: node, fromMs, toMs: journal.nowMs() });
      await start(lab.machine(node)).catch(() => undefined);
    },
    stop: () => (stopped ??= end()),
  };
}
