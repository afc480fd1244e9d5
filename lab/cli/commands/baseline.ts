import { Argument } from '@commander-js/extra-typings';
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { acceptByHand, resetBaseline, type Acceptance } from '../../campaigns/nightly/regressions/accept.ts';
import type { Baseline } from '../../results/nights/baseline.ts';
import { changeBaseline, readBaseline } from '../../store/baseline-file.ts';
import { counted } from '../../util/text/counted.ts';
import { didYouMean } from '../../util/input/did-you-mean.ts';
import { UsageError, inQuotes } from '../../util/errors.ts';
import type { CliContext, Examples, GlobalOptions, Subcommand } from '../program.ts';
import { outOption, previewOption } from '../options.ts';
import { print, printJson, printResult, table, printNote } from '../output.ts';

export const baselineActions = ['show', 'accept', 'reset'] as const;

interface BaselineRequest {
  folder: string;
  /** A night to accept, or a cell to show or reset. */
  name: string | undefined;
  options: GlobalOptions & { yes?: true };
}

export const examples: Examples = [
  ['lab baseline show', 'accepted runs of every cell'],
  ['lab baseline accept', 'make the newest night the new normal'],
  ['lab baseline accept night-20261121T010000Z', 'accept another night'],
  ['lab baseline reset heartbeat-sarge/hard-halt --yes', 'start a new history for a cell'],
];

export function define(subcommand: Subcommand, context: CliContext): void {
  subcommand
    .description(
      'Show or change the accepted runs that nights are compared with. Accepting a night makes its results the new normal. ' +
        'No run is deleted.',
    )
    .addArgument(new Argument('<action>', baselineActions.join(', ')).choices(baselineActions))
    .argument(
      '[name]',
      'the night to accept (default: the newest), or the cell to show or reset (default: all)',
    )
    .option('--yes', 'confirm the reset')
    .addOption(previewOption)
    .addOption(outOption)
    .action(async (action, name, _options, command) => {
      const options = command.optsWithGlobals();
      if (options.dryRun === true && action === 'accept')
        throw new UsageError('--dry-run cannot be used with accept', "'lab report --night' shows the night");
      const folder = resolve(context.cwd, options.out);
      if (!existsSync(folder))
        throw new UsageError(`there is no folder ${folder}`, 'name the results directory with --out');
      const actions = { show, accept, reset };
      await actions[action](context, { folder, name, options });
    });
}

async function show(context: CliContext, { folder, name, options }: BaselineRequest): Promise<void> {
  const baseline = await readBaseline(folder);
  const cells = chosenCells(name, baseline);
  const rows = cells.flatMap(([cell, hosts]) =>
    Object.entries(hosts).map(([hostClass, { runs, last }]) => [
      cell,
      String(runs.length),
      `${last.night}, ${last.by === 'hand' ? 'by hand' : 'automatically'}`,
      hostClass,
    ]),
  );
  const text =
    rows.length === 0
      ? "No runs have been accepted yet. 'lab baseline accept' accepts the newest night."
      : table([['cell', 'runs', 'last accepted', 'kind of host'], ...rows]);
  printResult(context, options, { ...baseline, cells: Object.fromEntries(cells) }, text);
}

async function accept(context: CliContext, { folder, name, options }: BaselineRequest): Promise<void> {
  const { night, acceptance } = await acceptByHand(folder, name, printNote.bind(undefined, context));
  const { accepted, left } = acceptance;
  const rows = [
    ...accepted.map((each) => [each.cell, acceptedText(each)]),
    ...left.map(({ cell, why }) => [cell, `not accepted: ${why}`]),
  ];
  const text = `Accepted ${counted(accepted.length, 'cell')} of ${night.id}\n${table(rows)}`;
  printResult(context, options, { night: night.id, accepted, left }, text);
}

function acceptedText({ runs, afresh, largestLoss, failedChecks }: Acceptance['accepted'][number]): string {
  const parts = [afresh ? `${counted(runs, 'run')}, replacing the earlier history` : counted(runs, 'run')];
  if (largestLoss > 0) parts.push(`a loss of ${counted(largestLoss, 'write')} is now a known failure`);
  if (failedChecks.length > 0) parts.push(`now known to fail: ${failedChecks.join(', ')}`);
  return parts.join('; ');
}

async function reset(context: CliContext, { folder, name, options }: BaselineRequest): Promise<void> {
  const confirmed = options.yes === true;
  const cells = chosenCells(name, await readBaseline(folder)).map(([cell]) => cell);
  if (confirmed) await changeBaseline(folder, (current) => resetBaseline(current, name));
  if (options.json === true) printJson(context, { forgotten: confirmed, cells });
  else if (cells.length === 0) print(context, 'No runs have been accepted, so there is nothing to reset.');
  else if (confirmed) print(context, `Reset: ${cells.join(', ')}`);
  else print(context, `This would reset ${cells.join(', ')}. Confirm with --yes.`);
}

/** @throws UsageError for a cell without accepted runs */
function chosenCells(name: string | undefined, { cells }: Baseline): [string, Baseline['cells'][string]][] {
  const all = Object.entries(cells);
  if (name === undefined) return all;
  if (Object.hasOwn(cells, name)) return all.filter(([cell]) => cell === name);
  throw new UsageError(
    `no runs of cell ${inQuotes(name)} are accepted`,
    all.length === 0
      ? "'lab baseline accept' accepts the newest night"
      : didYouMean(name, Object.keys(cells)),
  );
}
