import { variantNameOf, type Night, type NightCell } from '../../results/nights/night.ts';
import { formatDuration } from '../../util/time/duration.ts';
import type { AttemptResult } from '../../campaigns/nightly/engine.ts';
import type { NightDisplay } from '../../campaigns/nightly/run-prepared.ts';
import type { Task } from '../../campaigns/nightly/order.ts';
import { forecast, readyLabs } from '../../campaigns/nightly/schedule.ts';
import type { HasCapacity } from '../../campaigns/scheduler/next-step.ts';
import { printable, printableLines } from '../../util/text/printable.ts';
import { silent } from '../../util/progress.ts';
import { openScreen, type Row, type ScreenOptions } from '../terminal/screen.ts';
import { flatSteps } from '../terminal/progress.ts';
import { aligned, packed, widthOf } from '../../../reports/document/terminal/layout.ts';

const symbols = {
  pending: '·',
  measured: '•',
  running: '▶',
  pass: '✔',
  fail: '✘',
  unknown: '?',
  infrastructure: '!',
  'left-out': '–',
};
type RepeatState = keyof typeof symbols;

/** A cell shows one symbol per repeat up to this many repeats. With more, it shows a count such as `3/10`. */
const maxSymbols = 4;

interface NightViewOptions extends Omit<ScreenOptions, 'style'> {
  night: Pick<Night, 'id' | 'cells' | 'attempts'>;
  style: 'live' | 'plain' | 'quiet';
  fits: HasCapacity;
}

/**
 * Shows a running night. `live`: a matrix of all cells, with the current step of each run below it, and a
 * permanent line for each finished attempt. `plain`: a line for each start, step and end.
 */
export function nightView(options: NightViewOptions): NightDisplay {
  const { night, stream, style, fits } = options;
  if (style === 'quiet')
    return {
      progressOf: () => silent,
      note: (text) => stream.write(`${printableLines(text)}\n`),
      end: () => undefined,
    };
  const screen = openScreen({ ...options, style }, () => head());
  const { line, paint, nowMs } = screen;
  const states = new Map(
    night.cells.map(({ key, repeats }) => [key, new Array<RepeatState>(repeats).fill('pending')]),
  );
  const mark = (key: string, repeat: number, state: RepeatState): void => {
    const row = states.get(key);
    if (row !== undefined) row[repeat - 1] = state;
  };
  // In a resumed night, show earlier runs as `measured` rather than pass or fail, because `attempts` stores
  // no verdicts.
  for (const { cell, repeat, outcome } of night.attempts) mark(cell, repeat, outcome);
  const running = new Map<Task, Row>();
  let pending: readonly Task[] = [];
  const timeLeft = (): string => {
    const ready = readyLabs(pending);
    for (const { lab } of running.keys()) ready.add(lab);
    const secondsLeft = [...running].map(([task, { startedMs }]) =>
      Math.max(0, task.cell.estimate.runSeconds - (nowMs() - startedMs) / 1000),
    );
    return formatDuration(Math.max(0, ...secondsLeft) + forecast(pending, { ready, fits }).seconds);
  };
  const runsDone = (): string => {
    const all = [...states.values()].flat();
    return `${all.filter(isOver).length} of ${all.length} runs`;
  };
  const head = (): string[] => [
    '',
    `  ${night.id}: ${runsDone()}, about ${timeLeft()} left`,
    ...matrixLines(night.cells, (cell) => states.get(cell.key) ?? [], stream.columns ?? 80),
    '',
  ];

  return {
    pending: (tasks) => {
      pending = tasks;
    },
    begun: (task, attempt) => {
      mark(task.cell.key, task.repeat, 'running');
      const { runSeconds } = task.cell.estimate;
      const row = { text: titleOf(task, attempt), startedMs: nowMs(), expectedMs: runSeconds * 1000 };
      running.set(task, row);
      pending = pending.filter((each) => each !== task);
      screen.add(row);
      if (style === 'plain')
        line(
          `${row.text}: started, takes about ${formatDuration(runSeconds)}; ${runsDone()} done, about ${timeLeft()} left`,
        );
    },
    progressOf: (task) =>
      flatSteps(
        (step) => {
          const row = running.get(task);
          if (style === 'live' && row !== undefined) row.text = `${titleOf(task, 1)}: ${step}`;
          else line(`${titleOf(task, 1)}: ${step}`);
        },
        (text) => {
          if (style === 'plain') line(`${titleOf(task, 1)}: ${text}`);
          else line(`  ${paint('dim', `${task.cell.key}: ${text}`)}`);
        },
      ),
    ended: (task, attempt, result) => {
      const state = result.outcome === 'infrastructure' ? 'infrastructure' : result.verdict;
      mark(task.cell.key, task.repeat, state);
      const row = running.get(task);
      const tookMs = nowMs() - (row?.startedMs ?? nowMs());
      running.delete(task);
      if (row !== undefined) screen.remove(row);
      const symbol = paint(state === 'pass' ? 'green' : state === 'fail' ? 'red' : 'yellow', symbols[state]);
      const text = printable(
        `${titleOf(task, attempt)}: ${resultText(result)} (${formatDuration(tookMs / 1000)})`,
      );
      line(style === 'plain' ? text : `${symbol} ${text}`);
    },
    leftOut: (task, why) => {
      mark(task.cell.key, task.repeat, 'left-out');
      line(printable(`${titleOf(task, 1)}: skipped: ${why}`));
    },
    note: (text) => {
      line(printableLines(text));
    },
    end: screen.end,
  };
}

function titleOf({ cell, repeat }: Task, attempt: number): string {
  const planned = cell.repeats === 1 ? '' : `, run ${repeat} of ${cell.repeats}`;
  const run = repeat > cell.repeats ? `, confirming run ${repeat - cell.repeats}` : planned;
  return `${cell.key}${run}${attemptText(attempt)}`;
}

function attemptText(attempt: number): string {
  if (attempt === 1) return '';
  return attempt === 2 ? ', second attempt' : `, attempt ${attempt}`;
}

function resultText({ outcome, verdict, stallSeconds, why }: AttemptResult): string {
  if (outcome === 'infrastructure') return `infrastructure failure: ${why ?? 'unknown reason'}`;
  const stall = stallSeconds === null ? '' : `, worst stall ${stallSeconds.toFixed(1)} s`;
  return `${verdict}${stall}${verdict === 'pass' || why === null ? '' : `: ${why}`}`;
}

/**
 * Draws a table of stacks and scenarios with a symbol for each repeat. Columns are numbered because scenario
 * names are long.
 * @param statesOf returns the state of each repeat of a cell, in order
 */
export function matrixLines(
  cells: readonly NightCell[],
  statesOf: (cell: NightCell) => readonly RepeatState[],
  width: number,
): string[] {
  const scenarios = [...new Set(cells.map(({ scenario }) => scenario))];
  const rows = [...new Set(cells.map(variantNameOf))];
  const text = (row: string, scenario: string): string => {
    const cell = cells.find((each) => variantNameOf(each) === row && each.scenario === scenario);
    return cell === undefined ? '' : cellText(statesOf(cell));
  };
  const head = scenarios.map((_, i) => String(i + 1));
  const body = rows.map((row) => scenarios.map((scenario) => text(row, scenario)));
  const minWidth = Math.max(2, ...body.flat().map(widthOf));
  const lines = aligned(
    [['', ...head], ...rows.map((row, i) => [`${row} `, ...(body[i] ?? [])])],
    [{}, ...scenarios.map(() => ({ minWidth }))],
    ' ',
  );
  const legend = scenarios.map((scenario, i) => `${i + 1} ${scenario}`);
  return [...lines, ...packed(legend, width - 2)].map((line) => `  ${line}`);
}

const isOver = (state: RepeatState): boolean => state !== 'pending' && state !== 'running';

function cellText(states: readonly RepeatState[]): string {
  if (states.length <= maxSymbols) return states.map((state) => symbols[state]).join('');
  const worst = (['running', 'fail', 'unknown', 'infrastructure', 'pass', 'measured'] as const).find(
    (state) => states.includes(state),
  );
  return `${symbols[worst ?? 'pending']}${states.filter(isOver).length}/${states.length}`;
}
