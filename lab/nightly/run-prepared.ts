import { join } from 'node:path';
import type { Provider } from '../provider.ts';
import type { Rules } from '../results/judgement.ts';
import type { Night } from '../results/night.ts';
import { keepNight } from '../store/night-files.ts';
import { openStore } from '../store/open-store.ts';
import { holdLock } from '../util/file-lock.ts';
import type { Progress } from '../util/progress.ts';
import { confirmations } from '../judgement/confirmations.ts';
import { gatherNight } from '../judgement/gather-night.ts';
import { readSources } from '../judgement/read-nights.ts';
import { runNight, type NightWatch } from './engine.ts';
import { labNameOf, labPrefix } from './lab-name.ts';
import type { NightHost } from './night-host.ts';
import type { Task } from './order.ts';
import { durationsOf } from './plan-night.ts';
import { withFreeId, type PreparedNight } from './prepare-night.ts';
import { attemptRunner } from './run-attempt.ts';
import { makeFolder } from '../util/make-folder.ts';

/** Shows a night while it runs. */
export interface NightDisplay extends NightWatch {
  /** Receives the steps and notes of an attempt. */
  progressOf(task: Task): Progress;
  note: (text: string) => void;
  end(): void;
}

interface NightRun {
  resumed: boolean;
  rules: Rules;
  budgetSeconds: number | undefined;
  signal: AbortSignal;
  /** Called when the id of the night is final. */
  display: (night: Night) => NightDisplay;
}

/**
 * Runs a prepared night on the labs of this host and keeps its results.
 * @throws InterruptedError when the signal fires; the night can be resumed then
 */
export async function runPrepared(
  host: NightHost,
  { night: prepared, plan, provider }: PreparedNight,
  { resumed, rules, budgetSeconds, signal, display: displayOf }: NightRun,
): Promise<Night> {
  return await whileOnlyNight(host.home, async () => {
    await openStore(host.out).makeReady();
    const night = resumed ? prepared : await withFreeId(host.out, prepared);
    const pool = plan.slots > 1 && provider.copyOptions !== undefined ? await host.openWorkers() : undefined;
    const display = displayOf(night);
    const durations = durationsOf(host);
    const runner = attemptRunner({
      host: { ...host, note: display.note, run: pool?.run },
      night,
      provider,
      planned: plan.planned,
      durations,
      progressOf: (task) => display.progressOf(task),
    });
    try {
      for (const lab of await leftRunning(host, provider)) await runner.endLab(lab);
      return await runNight(
        night,
        {
          ...runner,
          tasks: plan.tasks,
          fits: plan.fits,
          keep: (each) => keepNight(host.out, each),
          confirm: (each) => confirmingTasks(host.out, each, rules),
          ...(budgetSeconds === undefined ? {} : { budgetSeconds }),
          watch: display,
        },
        signal,
      );
    } catch (error) {
      display.end();
      host.note(`${night.id} is unfinished; 'lab nightly --resume' continues it`);
      throw error;
    } finally {
      display.end();
      durations.save();
      await pool?.close();
    }
  });
}

/** Holds a lock: two nights in one working folder would use the same labs. @throws HostError naming the process that runs one */
async function whileOnlyNight<T>(home: string, work: () => Promise<T>): Promise<T> {
  await makeFolder(home, { mode: 0o700 });
  const lock = await holdLock(join(home, 'nightly.lock'), 'running a night');
  try {
    return await work();
  } finally {
    await lock.release();
  }
}

/** Labs of earlier nights that a killed command left running. They would take CPU time from the measurements. */
async function leftRunning({ listLabs }: NightHost, provider: Pick<Provider, 'name'>): Promise<string[]> {
  return (await listLabs())
    .filter(({ description, state }) => state === 'running' && description.provider === provider.name)
    .map(({ description }) => description.name)
    .filter((name) => name.startsWith(labPrefix));
}

/** Returns further repeats of cells whose result is not yet certain. */
async function confirmingTasks(out: string, night: Night, rules: Rules): Promise<Task[]> {
  const { sources } = await readSources(openStore(out));
  return confirmations({ ...gatherNight(night.id, sources, rules), rules }).flatMap(
    ({ cell: key, repeats }) => {
      const cell = night.cells.find((each) => each.key === key);
      if (cell === undefined) return [];
      const last = Math.max(
        cell.repeats,
        ...night.attempts.flatMap((attempt) => (attempt.cell === key ? [attempt.repeat] : [])),
      );
      return Array.from({ length: repeats }, (_, i) => ({
        cell,
        repeat: last + 1 + i,
        lab: labNameOf(cell),
      }));
    },
  );
}
