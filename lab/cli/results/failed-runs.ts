import { resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { withImplied } from '../../results/implied-settings.ts';
import type { RunSummary } from '../../results/run-summary.ts';
import type { Repeat } from '../../run/stage/fault-delay.ts';
import type { Store } from '../../results/store.ts';
import type { Scenario } from '../../scenario.ts';
import { openStore } from '../../store/open-store.ts';
import { LabError, UsageError } from '../../util/errors.ts';
import { shellQuote } from '../../util/programs/shell-quote.ts';
import type { CliContext, GlobalOptions } from '../program.ts';
import { labOrProjectRequest, type RequestedLab } from '../labs/request.ts';
import { isPath } from '../load/is-path.ts';
import { defaultOut } from '../options.ts';
import { printNote } from '../output.ts';
import { judgedAgain, noteUnreadable } from './records.ts';
import { stackFrom } from '../load/own-stack.ts';
import { ensureSuited } from '../load/own-scenario.ts';
import { maxStallIn, type RunRecord } from '../../results/record.ts';
import type { AnySpec } from '../../run/cluster/spec.ts';
import { realCluster } from '../../results/host-class.ts';

/** A cluster and the list of runs to execute on it. */
export interface Batch extends RequestedLab<AnySpec> {
  runs: {
    scenario: Scenario;
    /** One entry per run, which determines the random delay of its first fault; undefined means no delay. */
    repeats: readonly (Repeat | undefined)[];
  }[];
}

interface RunFilter {
  out: string;
  /** Only runs on this stack. */
  stack: string | undefined;
  scenarios: readonly Scenario[];
  /** True if only runs of `scenarios` are selected; false if runs of any scenario are. */
  onlyThese: boolean;
  /** How often each failed run is repeated. */
  repeat: number;
}

type Series = Pick<RunSummary, 'stack' | 'edition' | 'scenario' | 'settings' | 'seed'>;

/**
 * Returns the newest series of each scenario on each stack. A series is a single run, or consecutive repeats
 * with the same seed and settings.
 * @param runs oldest first
 */
export function newestSeries<Run extends Series>(runs: readonly Run[]): Run[][] {
  const newest = new Map<string, Run[]>();
  for (const run of runs) {
    const key = [run.stack, run.edition, run.scenario].join(' ');
    const series = newest.get(key) ?? [];
    const [first] = series;
    const isRepeat = run.seed !== null && first?.seed === run.seed && sameLab(first, run);
    newest.set(key, isRepeat ? [...series, run] : [run]);
  }
  return [...newest.values()];
}

/**
 * Plans `lab scenario --failed`: repeats the runs that did not pass, with the same settings, stall limit and
 * fault timing. If a run cannot be read or repeated, prints a note and counts it in `skipped`.
 * @throws UsageError if no stored run matches the filter
 */
export async function failedBatches(
  context: CliContext,
  options: GlobalOptions & { maxStall?: string | undefined },
  { out, stack, scenarios, onlyThese, repeat }: RunFilter,
): Promise<{ batches: Batch[]; skipped: number }> {
  const store = openStore(resolve(context.cwd, out));
  const chosen = stack === undefined ? undefined : await stackFrom(stack, context);
  const { runs, unreadable } = await store.read();
  noteUnreadable(context, unreadable);
  const wanted = newestSeries(runs).filter(
    ([run]) =>
      run !== undefined &&
      // Only its operator can repeat a measurement of a real cluster.
      run.hostClass !== realCluster &&
      (chosen?.stack.name ?? run.stack) === run.stack &&
      (!onlyThese || scenarios.some(({ name }) => name === run.scenario)),
  );
  if (wanted.length === 0)
    throw new UsageError(
      `there is no ${onlyThese || stack !== undefined ? 'such run' : 'run'} in ${out}`,
      "see 'lab list runs'",
    );
  const planned: { of: RunSummary; maxStall: string | undefined; batch: Batch }[] = [];
  let skipped = unreadable.length;
  for (const series of wanted) {
    const run = series.findLast(({ verdict }) => verdict !== 'pass') ?? series.at(-1);
    if (run === undefined) continue;
    try {
      const repeats = await failedTimings(store, series);
      if (repeats.length === 0) continue;
      const scenario = scenarios.find(({ name }) => name === run.scenario);
      if (scenario === undefined)
        throw new UsageError(
          "it is not built in; add its file, e.g. 'lab scenario --failed ./my-scenario.ts'",
        );
      const maxStall = options.maxStall ?? maxStallIn(await store.readRecord(run.id))?.toString();
      const onSameLab = planned.find((each) => sameLab(each.of, run) && each.maxStall === maxStall);
      const stackName = chosen?.ownStack?.file ?? run.stack;
      const batch = onSameLab?.batch ?? {
        ...(await labOf(context, { ...options, maxStall }, { ...run, stack: stackName })),
        runs: [],
      };
      ensureSuited(scenario, batch.spec);
      batch.runs.push({
        scenario,
        repeats: repeats.flatMap((each) => Array.from({ length: repeat }, () => each)),
      });
      if (onSameLab === undefined) planned.push({ of: run, maxStall, batch });
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      printNote(context, `note: ${run.scenario} on ${run.stack} is skipped: ${error.message}`);
      skipped += 1;
    }
  }
  return { batches: planned.map(({ batch }) => batch), skipped };
}

/**
 * Returns the fault timings to repeat: those that did not pass the last time they ran. Undefined stands for
 * no delay.
 */
async function failedTimings(store: Store, series: readonly RunSummary[]): Promise<(Repeat | undefined)[]> {
  const newest = new Map<number, { timing: Repeat | undefined; passed: boolean }>();
  for (const { id, verdict } of series) {
    const record = await store.readRecord(id);
    const timing = timingOf(record.blow);
    // A run that an earlier release passed may fail today's checks.
    const passed = verdict === 'pass' && judgedAgain(record).verdict === 'pass';
    newest.set(timing?.run ?? 0, { timing, passed });
  }
  return [...newest.values()].filter(({ passed }) => !passed).map(({ timing }) => timing);
}

/**
 * Returns the values that give a new run the same fault delay as a recorded run. Records store that delay as
 * `blow`.
 */
export function timingOf(faultDelay: RunRecord['blow']): Repeat | undefined {
  return faultDelay === null ? undefined : { seed: faultDelay.seed, run: faultDelay.run, of: faultDelay.of };
}

function sameLab(a: Series, b: Series): boolean {
  return a.stack === b.stack && a.edition === b.edition && isDeepStrictEqual(a.settings, b.settings);
}

/**
 * Returns the lab for repeating a recorded run. If `stack` is undefined, the existing lab's stack is used.
 */
export async function labOf(
  context: CliContext,
  options: GlobalOptions & { maxStall?: string | undefined },
  { stack, edition, settings }: Pick<RunSummary, 'edition' | 'settings'> & { stack: string | undefined },
): Promise<RequestedLab<AnySpec>> {
  const set = Object.entries(settings).map(([name, value]) => `${name}=${String(value)}`);
  return await labOrProjectRequest(context, options, {
    stack,
    edition,
    set,
    recorded: withImplied(settings),
  });
}

type RepeatFlags = { out: string } & Partial<
  Record<'name' | 'stack' | 'maxStall' | 'project', string | undefined>
>;

/**
 * Returns the command that repeats the failed runs. It names the user's own scenarios and stack, which
 * --failed cannot find alone.
 */
export function repeatCommand(
  names: readonly string[],
  { out, name, maxStall, project, stack = project }: RepeatFlags,
  env: NodeJS.ProcessEnv = {},
): string {
  const flags = {
    // LAB_STACK would limit --failed to that stack, which may be another one.
    stack: stack !== undefined && (isPath(stack) || env['LAB_STACK']) ? stack : undefined,
    name,
    out: out === defaultOut ? undefined : out,
    'max-stall': maxStall,
  };
  const words = [
    // Naming one scenario limits --failed to it, so name all or none.
    ...(names.some(isPath) ? names : []),
    ...Object.entries(flags).flatMap(([flag, value]) => (value === undefined ? [] : [`--${flag}`, value])),
  ];
  // The machines of a Vagrant project are always put back.
  const keep = project === undefined ? ['--keep-failed'] : [];
  return ['lab scenario', ...words.map(shellQuote), '--failed', ...keep].join(' ');
}
