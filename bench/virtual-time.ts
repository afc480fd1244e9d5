import { join } from 'node:path';
import { qemuProvider } from '../lab/providers/qemu.ts';
import { up } from '../lab/run/cluster/life-cycle.ts';
import { resolveSettings } from '../lab/stack/settings.ts';
import { hostClock } from '../lab/util/time/lab-clock.ts';
import { silent } from '../lab/util/progress.ts';
import { pause } from '../lab/util/time/wait.ts';
import { heartbeatSarge } from '../provisioners/heartbeat-sarge.ts';
import { lab, timed, withWorkFolder } from './labs.ts';
import type { BenchRow } from './row.ts';

type Outcome = Awaited<ReturnType<typeof lab>>;

const idleSeconds = 120;
const idleGoal = 15;
/** The name that `withWorkFolder` cleans up. */
const name = 'heartbeat-sarge';

/** `hard-halt` on frozen clusters in both kinds of time, and the speed of an idle cluster. */
export async function benchVirtualTime(): Promise<BenchRow[]> {
  const rows = [await withWorkFolder(idleSpeed)];
  for (const [stack, goal] of [
    ['heartbeat-sarge', 90],
    ['heartbeat-etch-apache', 100],
  ] as const)
    rows.push(
      ...(await inBothTimes(`hard-halt on a frozen ${stack}`, goal, async (folder, time) => {
        await lab(folder, ['up', stack, '--name', name, '--time', time]);
        await lab(folder, ['down']);
        return await lab(folder, hardHalt(stack, time));
      })),
    );
  return rows;
}

function hardHalt(stack: string, time: string): string[] {
  return ['scenario', 'hard-halt', '--stack', stack, '--name', name, '--time', time, '--seed', '7'];
}

/** Returns a row for the goal, then rows that compare virtual with real time. */
async function inBothTimes(
  what: string,
  goalSeconds: number,
  run: (folder: string, time: string) => Promise<Outcome>,
): Promise<BenchRow[]> {
  const virtual = await withWorkFolder((folder) => run(folder, 'virtual'));
  const real = stepsOf(await withWorkFolder((folder) => run(folder, 'real')));
  const steps = [...stepsOf(virtual)].flatMap(([step, seconds]) => {
    const realSeconds = real.get(step);
    if (realSeconds === undefined || Math.max(seconds, realSeconds) < 2) return [];
    const measured = `${seconds.toFixed(1)} s, in real time ${realSeconds.toFixed(1)} s`;
    return { what: `  ${step}`, measured, goal: '', ratio: (seconds / realSeconds).toFixed(2) };
  });
  return [timed(what, [virtual.seconds], goalSeconds), ...steps];
}

/** Reads from the progress of a scenario how long its steps took. */
function stepsOf({ seconds, stderr }: Outcome): Map<string, number> {
  const steps = new Map([['in all', seconds]]);
  for (const [, step = '', took] of stderr.matchAll(/^\[.*?\] {3}(\S.*): done in ([\d.]+) s$/gm))
    steps.set(step, (steps.get(step) ?? 0) + Number(took));
  return steps;
}

async function idleSpeed(folder: string): Promise<BenchRow> {
  const home = join(folder, '.lab');
  const settings = resolveSettings(heartbeatSarge, {});
  const provider = qemuProvider({ home, time: 'virtual' });
  const spec = { home, name, stack: heartbeatSarge, settings, provider };
  const running = await up(spec, silent, new AbortController().signal);
  try {
    const beganMs = hostClock.nowMs();
    await pause(idleSeconds * 1000);
    const speed = (idleSeconds * 1000) / (hostClock.nowMs() - beganMs);
    return {
      what: 'an idle heartbeat-sarge',
      measured: `${speed.toFixed(1)} virtual seconds per second`,
      goal: `at least ${idleGoal}`,
      ratio: (speed / idleGoal).toFixed(2),
    };
  } finally {
    running.lab.close();
  }
}
