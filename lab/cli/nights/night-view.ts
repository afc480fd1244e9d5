import type { Night, NightCell } from '../../results/night.ts';
import { spoken } from '../../util/duration.ts';
import type { AttemptResult } from '../../nightly/engine.ts';
import type { NightDisplay } from '../../nightly/run-prepared.ts';
import type { Task } from '../../nightly/order.ts';
import type { Fits } from '../../nightly/schedule.ts';
import { forecast, readyLabs } from '../../nightly/schedule.ts';
import { printable, printableLines } from '../../util/printable.ts';
import { silent } from '../../util/progress.ts';
import type { OutputStream } from '../context.ts';
import type { Row } from '../terminal/live-region.ts';
import { LiveRegion } from '../terminal/live-region.ts';
import { flatSteps } from '../terminal/progress.ts';
import type { RepeatState } from './night-matrix.ts';
import { matrixLines } from './night-matrix.ts';
import { painter } from '../output.ts';

export interface NightViewOptions {
  night: Pick<Night, 'id' | 'cells' | 'attempts'>;
  stream: OutputStream;
  style: 'live' | 'plain' | 'quiet';
  fits: Fits;
  nowMs?: () => number;
}

/**
 * Shows a running night. `live`: a matrix of all cells, with the current step of each run below it, and a permanent line for each
 * finished attempt. `plain`: a line for each start, step and end.
 */
export function nightView({
  night,
  stream,
  style,
  fits,
  nowMs = () => performance.now(),
}: NightViewOptions): NightDisplay {
  if (style === 'quiet')
    return {
      progressOf: () => silent,
      note: (text) => {
        stream.write(`${printableLines(text)}\n`);
      },
      end: () => undefined,
    };
  const zeroMs = nowMs();
  const paint = painter(style === 'live');
  const states = statesOf(night);
  const labels = new Map<Task, Row & { end(): void }>();
  const running = new Map<Task, number>();
  let pending: readonly Task[] = [];
  const left = (): string => {
    const ready = readyLabs(pending);
    for (const { lab } of running.keys()) ready.add(lab);
    const rest = [...running].map(([task, sinceMs]) =>
      Math.max(0, task.cell.estimate.runSeconds - (nowMs() - sinceMs) / 1000),
    );
    return spoken(Math.max(0, ...rest) + forecast(pending, { ready, fits }).seconds);
  };
  const done = (): string => {
    const all = [...states.values()].flat();
    const over = all.filter((state) => state !== 'pending' && state !== 'running').length;
    return `${over} of ${all.length} runs`;
  };
  const head = (): string[] => [
    '',
    `  ${night.id}: ${done()}, about ${left()} left`,
    ...matrixLines(night.cells, (cell) => states.get(cell.key) ?? [], stream.columns ?? 80),
    '',
  ];
  const region = style === 'live' ? new LiveRegion(stream, nowMs, head) : undefined;
  const stamp = (): string => `[+${((nowMs() - zeroMs) / 1000).toFixed(1)} s]`;
  const line = (text: string): void => {
    if (region === undefined) stream.write(`${stamp()} ${text}\n`);
    else region.printAbove(text);
  };
  const mark = ({ cell, repeat }: Task, state: RepeatState): void => {
    const row = states.get(cell.key);
    if (row !== undefined) row[repeat - 1] = state;
  };

  return {
    pending: (tasks) => {
      pending = tasks;
    },
    begun: (task, attempt) => {
      mark(task, 'running');
      running.set(task, nowMs());
      pending = pending.filter((each) => each !== task);
      const title = titleOf(task, attempt);
      const expectedMs = task.cell.estimate.runSeconds * 1000;
      if (region === undefined)
        line(
          `${title}: started, takes about ${spoken(expectedMs / 1000)}; ${done()} done, about ${left()} left`,
        );
      else {
        const row: Row = { text: title, startedMs: nowMs(), expectedMs };
        labels.set(task, Object.assign(row, region.begin(row)));
      }
    },
    progressOf: (task) =>
      flatSteps(
        (step) => {
          const row = labels.get(task);
          if (row !== undefined) row.text = `${titleOf(task, 1)}: ${step}`;
          else line(`${titleOf(task, 1)}: ${step}`);
        },
        (text) => {
          line(
            region === undefined
              ? `${titleOf(task, 1)}: ${text}`
              : `  ${paint('dim', `${task.cell.key}: ${text}`)}`,
          );
        },
      ),
    ended: (task, attempt, result) => {
      mark(task, result.outcome === 'infrastructure' ? 'infrastructure' : result.verdict);
      const tookMs = nowMs() - (running.get(task) ?? nowMs());
      running.delete(task);
      labels.get(task)?.end();
      labels.delete(task);
      const sign = result.outcome === 'infrastructure' ? paint('yellow', '!') : signOf(result, paint);
      const text = printable(`${titleOf(task, attempt)}: ${wordsOf(result)} (${spoken(tookMs / 1000)})`);
      line(region === undefined ? text : `${sign} ${text}`);
    },
    leftOut: (task, why) => {
      mark(task, 'left-out');
      line(printable(`${titleOf(task, 1)}: skipped: ${why}`));
    },
    note: (text) => {
      line(printableLines(text));
    },
    end: () => region?.end(),
  };
}

function statesOf({ cells, attempts }: Pick<Night, 'cells' | 'attempts'>): Map<string, RepeatState[]> {
  const states = new Map(
    cells.map((cell: NightCell) => [
      cell.key,
      Array.from({ length: cell.repeats }, (): RepeatState => 'pending'),
    ]),
  );
  // Attempts of a resumed night have no verdicts: those are in the records.
  for (const { cell, repeat, outcome } of attempts) {
    const row = states.get(cell);
    if (row !== undefined) row[repeat - 1] = outcome;
  }
  return states;
}

function titleOf({ cell, repeat }: Task, attempt: number): string {
  return `${cell.key}${runOf(repeat, cell.repeats)}${attempt === 1 ? '' : ', second attempt'}`;
}

function runOf(repeat: number, repeats: number): string {
  if (repeat > repeats) return `, confirming run ${repeat - repeats}`;
  return repeats === 1 ? '' : `, run ${repeat} of ${repeats}`;
}

function signOf({ verdict }: AttemptResult, paint: ReturnType<typeof painter>): string {
  if (verdict === 'pass') return paint('green', '✔');
  return verdict === 'fail' ? paint('red', '✘') : paint('yellow', '?');
}

function wordsOf({ outcome, verdict, stallSeconds, why }: AttemptResult): string {
  if (outcome === 'infrastructure') return `infrastructure failure: ${why ?? 'unknown reason'}`;
  const stall = stallSeconds === null ? '' : `, worst stall ${stallSeconds.toFixed(1)} s`;
  return `${verdict}${stall}${verdict === 'pass' || why === null ? '' : `: ${why}`}`;
}
