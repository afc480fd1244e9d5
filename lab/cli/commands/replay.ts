import { resolve } from 'node:path';
import { partingOf } from '../../../reports/compare/parting.ts';
import { partingLines } from '../../../reports/compare/text.ts';
import { moment } from '../../../reports/shared/figures.ts';
import type { RunRecord } from '../../results/record.ts';
import { observerVersion } from '../../run/host-facts.ts';
import { runUntil } from '../../run/run-once.ts';
import { UsageError } from '../../util/errors.ts';
import type { CliContext } from '../context.ts';
import { examples } from '../help.ts';
import { aboutKept } from '../labs/kept-cluster.ts';
import { readyHost } from '../labs/ready-host.ts';
import { outOption } from '../options.ts';
import { print, printJson, tell } from '../output.ts';
import type { GlobalOptions, Program } from '../program.ts';
import { momentOf } from '../results/moments.ts';
import { exitCodeOf } from '../results/print-run.ts';
import { readRunOrLatest } from '../results/records.ts';
import { replayOf, type Replay } from '../results/replay-request.ts';
import { runBatch } from '../scenarios/run-batch.ts';
import { progressOf } from '../terminal/progress.ts';

const byAnotherRelease =
  'was recorded by a release of lab that ran other commands in the machines, so the times of the replay may differ';

export function defineReplay(program: Program, context: CliContext): void {
  program
    .command('replay')
    .description(
      'Repeat a run that was recorded in virtual time, and say whether it was the same. With --until, stop at a moment of it and look at the cluster.',
    )
    .argument('[run]', 'id, folder or record.json of a run (default: the latest run)')
    .argument('[file]', 'file of the scenario, if it is your own')
    .option(
      '--until <moment>',
      'stop the clock there: an event (promoted-50ms), a time (1:02.5) or seconds since the fault',
    )
    .option('--keep', 'leave the cluster running afterwards')
    .option('--pcap', 'also save all network traffic')
    .addOption(outOption)
    .addHelpText(
      'after',
      examples([
        ['lab replay', 'repeat the latest run'],
        ['lab replay <run> --pcap', 'the same run, now with all its frames'],
        ['lab replay --until promoted-50ms', 'stop 50 ms before a server becomes DRBD primary'],
        ['lab replay --until promoted:2', 'stop when that happens the second time'],
        ['lab replay --until 12.5', 'stop 12.5 s after the fault'],
      ]),
    )
    .action(async (asked, file, _options, command) => {
      const options = command.optsWithGlobals();
      const { record } = await readRunOrLatest(context.cwd, resolve(context.cwd, options.out), asked);
      const replay = await replayOf(context, options, record, file);
      const untilMs = options.until === undefined ? undefined : momentOf(record, options.until);
      if (untilMs !== undefined && options.pcap === true)
        throw new UsageError('--pcap cannot be used with --until', 'a complete replay saves the traffic');
      if (record.host['observer'] !== String(observerVersion))
        tell(context, `note: ${record.id} ${byAnotherRelease}`);
      else if (!replay.isSameLab)
        tell(
          context,
          `note: the cluster of ${record.id} is gone; the run will only be the same if this host still has the same build of the system image`,
        );
      if (untilMs === undefined) await replayAll(context, options, record, replay);
      else await replayUntil(context, options, record, replay, untilMs);
    });
}

type ReplayOptions = GlobalOptions & { out: string; keep?: true; pcap?: true };

async function replayAll(
  context: CliContext,
  options: ReplayOptions,
  recorded: RunRecord,
  { scenario, repeat, ...request }: Replay,
): Promise<void> {
  const batch = { ...request, runs: [{ scenario, repeats: [repeat] }] };
  const records: RunRecord[] = [];
  const progress = progressOf(context, options);
  try {
    await runBatch(
      context,
      { ...options, keep: options.keep === true, isOnly: true },
      batch,
      records,
      progress,
    );
  } finally {
    progress.end();
  }
  const [record = null] = records;
  const parting = partingOf(recorded, record);
  const width = context.stdout.columns ?? 100;
  if (options.json === true) printJson(context, { recorded: recorded.id, parting, record });
  else print(context, `\n${partingLines(parting, width, { a: 'recorded', b: 'replayed' }).join('\n')}`);
  context.exitWith(exitCodeOf(records));
}

async function replayUntil(
  context: CliContext,
  options: ReplayOptions,
  { faults }: RunRecord,
  { spec, scenario, repeat }: Replay,
  untilMs: number,
): Promise<void> {
  const progress = progressOf(context, options);
  let hasStopped: boolean;
  try {
    await readyHost(context, spec, progress);
    hasStopped = await progress.step(`${scenario.name} until ${moment(untilMs)}`, (inner) =>
      runUntil(spec, scenario, untilMs, {
        outDirectory: resolve(context.cwd, options.out),
        ...(repeat === undefined ? {} : { repeat }),
        progress: inner,
        signal: context.signal,
      }),
    );
  } finally {
    progress.end();
  }
  const state = hasStopped
    ? `stands still at ${moment(untilMs)}. Its clock only runs while a command uses it, and at the pace of the host during 'lab ssh'`
    : `is still running; the run ended before ${moment(untilMs)}`;
  if (options.json === true) printJson(context, { lab: spec.name, atMs: hasStopped ? untilMs : null });
  else
    print(
      context,
      aboutKept(
        spec,
        state,
        faults.map(({ node }) => node),
      ),
    );
}
