import { resolve } from 'node:path';
import { firstDifferenceOf } from '../../../reports/compare/first-difference.ts';
import { firstDifference } from '../../../reports/compare/text.ts';
import { terminalLines } from '../../../reports/document/terminal.ts';
import { moment } from '../../../reports/shared/figures.ts';
import { maxStallIn, type RunRecord } from '../../results/record.ts';
import { isFormerNameOf, recordedHardware } from '../../store/migrations/older-replays.ts';
import { observerVersion } from '../../run/observe/host-facts.ts';
import { runUntil } from '../../run/run-until.ts';
import { HostError, UsageError } from '../../util/errors.ts';
import type { CliContext, Examples, GlobalOptions, Subcommand } from '../program.ts';
import { keptClusterHelp } from '../labs/kept-cluster.ts';
import { prepareHost } from '../labs/ready-host.ts';
import { outOption } from '../options.ts';
import { printResult, printNote } from '../output.ts';
import { momentOf } from '../results/moments.ts';
import { exitCodeOf } from '../results/print-run.ts';
import { readRunOrLatest } from '../results/records.ts';
import { runBatch } from '../scenarios/run-batch.ts';
import { withProgress } from '../terminal/progress.ts';
import { imageId } from '../../providers/qemu/image.ts';
import { VirtualHardware } from '../../providers/qemu/virtual-time/hardware.ts';
import type { Repeat } from '../../run/stage/fault-delay.ts';
import { isFromOlderVersion, labDirectory, labsHome, readLabJson } from '../../run/cluster/lab-folder.ts';
import type { Scenario } from '../../scenario.ts';
import { platformOf } from '../../stack/application-settings.ts';
import { shellQuote } from '../../util/programs/shell-quote.ts';
import { providerSettings, readConfig } from '../labs/config.ts';
import type { RequestedLab } from '../labs/request.ts';
import { stacks } from '../registry/stacks.ts';
import { openProvider } from '../registry/providers.ts';
import { scenarios } from '../registry/scenarios.ts';
import { scenarioFrom, ensureSuited } from '../load/own-scenario.ts';
import { builtStack } from '../load/own-stack.ts';
import { labOf, timingOf } from '../results/failed-runs.ts';

const otherReleaseWarning =
  'was recorded by a release of lab that ran different commands in the machines, so the times of the replay may differ';

export const examples: Examples = [
  ['lab replay', 'repeat the latest run'],
  ['lab replay <run> --pcap', 'the same run, with a packet capture'],
  ['lab replay --until promoted-50ms', 'stop 50 ms before a server becomes DRBD primary'],
  ['lab replay --until promoted:2', 'stop when that happens the second time'],
  ['lab replay --until 12.5', 'stop 12.5 s after the fault'],
];

export function define(subcommand: Subcommand, context: CliContext): void {
  subcommand
    .description(
      'Repeat a run that was recorded in virtual time, and say whether it was the same. With --until, pause it at a given moment so that you can inspect the cluster.',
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
    .action(async (asked, file, _options, command) => {
      const options = command.optsWithGlobals();
      const record = await readRunOrLatest(context, options.out, asked);
      const replay = await replayOf(context, options, record, file);
      const untilMs = options.until === undefined ? undefined : momentOf(record, options.until);
      if (untilMs !== undefined && options.pcap === true)
        throw new UsageError('--pcap cannot be used with --until', 'a complete replay saves the traffic');
      if (record.host['observer'] !== String(observerVersion))
        printNote(context, `note: ${record.id} ${otherReleaseWarning}`);
      else if (!replay.isSameLab)
        printNote(
          context,
          `note: the cluster of ${record.id} is gone; the run will only be the same if this host still has the same build of the system image`,
        );
      if (untilMs === undefined) await replayAll(context, options, replay);
      else await replayUntil(context, options, replay, untilMs);
    });
}

interface Replay extends RequestedLab {
  recorded: RunRecord;
  scenario: Scenario;
  /** Determines the random delay of the first fault; undefined if there is no delay. */
  repeat: Repeat | undefined;
  /** False if the original cluster is gone. Its replacement may use another build of the image. */
  isSameLab: boolean;
}

/**
 * Finds the cluster, scenario and fault timing that a recorded run used.
 * @param file path of the scenario file, if the scenario is not built in
 * @throws UsageError or HostError if the run cannot be repeated here
 */
async function replayOf(
  context: CliContext,
  options: GlobalOptions,
  record: RunRecord,
  file: string | undefined,
): Promise<Replay> {
  if (record.kind === 'project')
    throw new UsageError(
      `${record.id} ran in real time on a Vagrant project, so it cannot be replayed`,
      `run it again with 'lab scenario ${record.scenario}'`,
    );
  if (record.kind === 'real')
    throw new UsageError(
      `${record.id} measured a real cluster, so it cannot be replayed`,
      "measure again with 'lab measure'",
    );
  if (record.accelerator !== 'virtual')
    throw new UsageError(
      `${record.id} was not recorded in virtual time, so it cannot be repeated exactly`,
      `record a run that can, with any --set and --max-stall of this one: ${commandToRecord(record, file)}`,
    );
  const scenario = await scenarioOf(record, file, context.cwd);
  const name = options.name ?? record.lab?.name ?? record.stack;
  const known = await readLabJson(labDirectory(labsHome(context.cwd), name));
  const { spec, provider } = await labAsRecorded(context, { ...options, name }, record, known);
  ensureSuited(scenario, spec);
  const isSameLab =
    known !== undefined && !isFromOlderVersion(known) && record.lab?.createdAt === known.createdAt;
  const current = {
    qemu: (await spec.provider.expectedHost?.())?.host['qemu'],
    image: isSameLab ? undefined : imageId(platformOf(spec.stack, spec.settings)),
  };
  ensureSameVersions(record, current, commandToRecord(record, file));
  return { spec, provider, recorded: record, scenario, repeat: timingOf(record.blow), isSameLab };
}

type KnownLab = NonNullable<Awaited<ReturnType<typeof readLabJson>>>;

function commandToRecord({ scenario, stack, twin, blow }: RunRecord, file: string | undefined): string {
  const builtIn = scenarios.find(({ name }) => name === scenario);
  const path = file ?? twin?.scenarioFile ?? builtIn?.name ?? './my-scenario.ts';
  return `lab scenario ${shellQuote(path)} --stack ${shellQuote(twin?.path ?? stack)} --time virtual --seed ${blow?.seed ?? 1}`;
}

async function scenarioOf(record: RunRecord, file: string | undefined, cwd: string): Promise<Scenario> {
  const { id, scenario: name, twin } = record;
  const found =
    file === undefined ? scenarios.find((each) => each.name === name) : await scenarioFrom(file, cwd);
  if (found?.name === name) return found;
  // Keep the recorded name, because the delay of the first fault is derived from it.
  if (found !== undefined && isFormerNameOf(file ?? '', name)) return { ...found, name };
  throw new UsageError(
    `${id} is a run of ${name}, which is ${file === undefined ? 'not built in' : `not in ${file}`}`,
    `name its file: lab replay ${id} ${shellQuote(twin?.scenarioFile ?? './my-scenario.ts')}`,
  );
}

/** Returns a cluster with the settings, the limit and the emulated hardware of a run. */
async function labAsRecorded(
  context: CliContext,
  options: GlobalOptions,
  record: RunRecord,
  known: KnownLab | undefined,
): Promise<RequestedLab> {
  const { id, stack, edition, settings } = record;
  const isOwnStack = !stacks.some((each) => each.name === stack);
  if (isOwnStack && known?.stack !== stack)
    throw new UsageError(
      `${id} ran on your own stack ${stack}, and its cluster is gone`,
      'start it again with lab up <file>',
    );
  const request = await labOf(
    context,
    { ...options, provider: 'qemu', time: 'virtual' },
    { stack: isOwnStack ? undefined : stack, edition, settings },
  );
  const provider = await openProvider('qemu', {
    home: labsHome(context.cwd),
    time: 'virtual',
    ...providerSettings(await readConfig(context.cwd)),
    virtualTime: VirtualHardware.parse(recordedHardware(record)),
  });
  return {
    spec: { ...builtStack(request.spec), maxStallSeconds: maxStallIn(record), provider },
    provider: { ...request.provider, why: `as in ${id}` },
  };
}

const versionTitles = { qemu: 'QEMU', image: 'system image' };

function ensureSameVersions(
  { id, host }: RunRecord,
  current: Record<string, string | undefined>,
  command: string,
): void {
  for (const [key, title] of Object.entries(versionTitles)) {
    const recorded = host[key];
    if (recorded === undefined || current[key] === undefined || recorded === current[key]) continue;
    throw new HostError(
      `${id} was recorded with ${title} ${recorded}, and this host has ${current[key]}`,
      `record a new run: ${command}`,
    );
  }
}

type ReplayOptions = GlobalOptions & { out: string; keep?: true; pcap?: true };

async function replayAll(context: CliContext, options: ReplayOptions, replay: Replay): Promise<void> {
  const { spec, provider, recorded, scenario, repeat } = replay;
  const batch = { spec, provider, runs: [{ scenario, repeats: [repeat] }] };
  const records: RunRecord[] = [];
  const batchOptions = { ...options, keep: options.keep === true, isSingleRun: true };
  await withProgress(context, options, (progress) =>
    runBatch(context, batchOptions, batch, records, progress),
  );
  const [record = null] = records;
  // Where the two runs first diverge, if they do.
  const parting = record && firstDifferenceOf(recorded, record);
  const width = context.stdout.columns ?? 100;
  const difference = firstDifference(parting, { a: 'recorded', b: 'replayed' });
  const lines = terminalLines(difference, { colour: false, width });
  printResult(context, options, { recorded: recorded.id, parting, record }, `\n${lines.join('\n')}`);
  context.exitWith(exitCodeOf(records));
}

async function replayUntil(
  context: CliContext,
  options: ReplayOptions,
  { spec, recorded, scenario, repeat }: Replay,
  untilMs: number,
): Promise<void> {
  const hasStopped = await withProgress(context, options, async (progress) => {
    await prepareHost(context, spec, progress);
    return await progress.step(`${scenario.name} until ${moment(untilMs)}`, (inner) =>
      runUntil(spec, scenario, untilMs, {
        outDirectory: resolve(context.cwd, options.out),
        ...(repeat === undefined ? {} : { repeat }),
        progress: inner,
        signal: context.signal,
      }),
    );
  });
  const state = hasStopped
    ? `is paused at ${moment(untilMs)}. Its clock only runs while a command uses it, and at the pace of the host during 'lab ssh'`
    : `is still running; the run ended before ${moment(untilMs)}`;
  const faultedNodes = recorded.faults.map(({ node }) => node);
  const data = { lab: spec.name, atMs: hasStopped ? untilMs : null };
  printResult(context, options, data, keptClusterHelp(spec, state, faultedNodes));
}
