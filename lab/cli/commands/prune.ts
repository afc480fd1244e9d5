import { existsSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import { knownVagrantLabs } from '../../providers/vagrant/all-labs.ts';
import { counted } from '../../util/text/counted.ts';
import { sizeInWords, spaceOf } from '../../util/files/disk-usage.ts';
import { UsageError, inQuotes } from '../../util/errors.ts';
import type { Pruning, Retention } from '../../results/store.ts';
import { openStore } from '../../store/open-store.ts';
import type { CliContext, Examples, GlobalOptions, Subcommand } from '../program.ts';
import { columns } from '../help.ts';
import { countOf, outOption, previewOption } from '../options.ts';
import { print, printJson, table, printNote } from '../output.ts';
import { pruneSpace, type CachedImage, type SavedCluster, type Space } from '../labs/prune-space.ts';
import { updateHomePage } from '../results/home-page.ts';

export const examples: Examples = [
  ['lab prune', 'show what is using disk space'],
  ['lab prune --older-than 90d', 'list runs older than 90 days'],
  ['lab prune --older-than 90d --keep 500 --yes', 'delete them, except for the 500 newest'],
  ['lab prune --keep 20 --out lab-results/<sweep> --yes', 'delete old runs of a sweep'],
  ['lab prune --frozen --images --yes', 'delete everything that can be built again'],
];

export function define(subcommand: Subcommand, context: CliContext): void {
  subcommand
    .description(
      'Show what lab keeps on the disk, and delete what you choose: old runs, frozen clusters, images. ' +
        'Nothing is deleted without --yes. Baseline runs, and files that a running cluster uses, are always kept.',
    )
    .option(
      '--older-than <days>',
      'delete runs older than this, e.g. 90d; also limits --frozen and --images to that age',
    )
    .option('--keep <n>', 'keep the n newest runs; without --older-than, delete the rest')
    .option('--keep-nights <n>', 'always keep the runs of the n newest nights', '30')
    .option('--frozen', 'delete frozen clusters that are not running, in all folders')
    .option('--images', 'delete images that no cluster needs; they are built again when needed')
    .option('--yes', 'really delete; without it, only list')
    .addOption(previewOption)
    .addOption(outOption)
    .action((_options, command) => prune(context, command.optsWithGlobals()));
}

type PruneOptions = GlobalOptions & {
  out: string;
  olderThan?: string;
  keep?: string;
  keepNights: string;
  frozen?: true;
  images?: true;
  yes?: true;
};

async function prune(context: CliContext, options: PruneOptions): Promise<void> {
  const retention = retentionOf(options);
  const remove = options.yes === true;
  const space = { frozen: options.frozen === true, images: options.images === true };
  const prunesRuns = retention.keep !== undefined || retention.olderThanDays !== undefined;
  const prunesNothing = !prunesRuns && !space.frozen && !space.images;
  if (remove && prunesNothing)
    throw new UsageError(
      '--yes needs --older-than, --keep, --frozen or --images',
      "'lab prune' shows what could be deleted",
    );
  const folder = resolve(context.cwd, options.out);
  const pruning = prunesRuns ? await pruneRuns(folder, retention, remove) : noRuns;
  if (prunesRuns && remove) await updateHomePage(context, folder);
  const found = await pruneSpace(context, { ...space, olderThanDays: retention.olderThanDays, remove });
  if (options.json === true) {
    printJson(context, { removed: remove, ...pruning, ...found });
    return;
  }
  if (options.quiet !== true) await noteVagrantDisks(context);
  if (prunesRuns) print(context, describeRuns(pruning, remove));
  if (prunesNothing) print(context, await overview(options.out, folder, found));
  else printSpace(context, options, found);
}

function retentionOf({ keepNights, olderThan, keep }: PruneOptions): Retention {
  const retention: Retention = { keepNights: countOf('--keep-nights', keepNights, 0) };
  if (olderThan !== undefined) retention.olderThanDays = parseDays(olderThan);
  if (keep !== undefined) retention.keep = countOf('--keep', keep, 0);
  return retention;
}

async function pruneRuns(folder: string, retention: Retention, remove: boolean): Promise<Pruning> {
  if (!existsSync(folder))
    throw new UsageError(`there is no folder ${folder}`, 'give the results directory with --out');
  return await openStore(folder).prune(retention, { remove });
}

async function noteVagrantDisks(context: CliContext): Promise<void> {
  for (const { directory, provider } of await knownVagrantLabs()) {
    const how = existsSync(directory)
      ? `delete them with 'lab down ${basename(directory)} --purge' in ${resolve(directory, '../..')}`
      : `that folder is gone, so check for machines ${basename(directory)}-* in ${provider}`;
    printNote(context, `not counted: the disks that ${provider} keeps for ${directory}; ${how}`);
  }
}

/** Prints the frozen clusters and images that were asked for, and mentions the others. */
function printSpace(context: CliContext, { frozen, images, yes, quiet }: PruneOptions, found: Space): void {
  const removed = yes === true;
  const others: string[] = [];
  if (frozen === true) print(context, describeSpace('frozen cluster', found.frozen, clusterLines, removed));
  else others.push(...deletable(found.frozen, 'frozen cluster', '--frozen'));
  if (images === true) print(context, describeSpace('image', found.images, imageLines, removed));
  else others.push(...deletable(found.images, 'unused image', '--images'));
  if (others.length > 0 && quiet !== true) printNote(context, `also on this disk: ${others.join('; ')}`);
}

const noRuns: Pruning = { remove: [], protected: [], nights: [], leftovers: [] };

/** Lists everything that lab keeps on the disk. */
async function overview(out: string, folder: string, { frozen, images }: Space): Promise<string> {
  const runs = existsSync(folder) ? (await openStore(folder).summaries()).length : 0;
  const sections = [
    `Runs\n${table([[out, counted(runs, 'run'), sizeInWords(await spaceOf(folder))]])}`,
    ...(frozen.length === 0 ? [] : [`Clusters\n${clusterLines(frozen)}`]),
    ...(images.length === 0 ? [] : [`Images\n${imageLines(images)}`]),
  ];
  const commands = columns([
    ['lab prune --older-than 90d', 'old runs'],
    ['lab prune --frozen', 'frozen clusters that are not running'],
    ['lab prune --images', 'images that no cluster needs'],
  ]);
  return `${sections.join('\n\n')}\n\nList what can be deleted; with --yes, delete it:\n${commands}`;
}

function describeSpace<T extends { bytes: number; remove: boolean }>(
  what: string,
  all: readonly T[],
  lines: (some: readonly T[]) => string,
  removed: boolean,
): string {
  const toDelete = all.filter(({ remove }) => remove);
  const toKeep = all.filter(({ remove }) => !remove);
  return [
    ...(toDelete.length === 0 ? [] : [lines(toDelete)]),
    ...(toKeep.length === 0 ? [] : [...(toDelete.length === 0 ? [] : ['']), 'kept:', lines(toKeep)]),
    ...(all.length === 0 ? [] : ['']),
    toDelete.length === 0 ? `no ${what} to delete` : conclusion(total(toDelete, what), removed),
  ].join('\n');
}

function describeRuns({ remove, protected: kept, nights, leftovers }: Pruning, removed: boolean): string {
  const bytes = remove.reduce((sum, each) => sum + each.bytes, 0);
  const size = `${(bytes / 1_048_576).toFixed(1)} MiB`;
  const others = [...nights.map((night) => `nights/${night}`), ...leftovers];
  return [
    ...(remove.length === 0 ? [] : [table(remove.map(({ run, why }) => [run, why]))]),
    ...others.map((name) => `${name}  no longer needed`),
    ...(kept.length === 0 ? [] : ['', 'kept:', table(kept.map(({ run, why }) => [run, why]))]),
    ...(remove.length + kept.length + others.length === 0 ? [] : ['']),
    remove.length + others.length === 0
      ? 'nothing to delete'
      : conclusion(`${counted(remove.length, 'run')}, ${size}`, removed),
  ].join('\n');
}

function conclusion(amount: string, removed: boolean): string {
  return removed ? `deleted: ${amount}` : `to delete: ${amount}; add --yes to delete them`;
}

function parseDays(text: string): number {
  const days = Number(/^(\d{1,5})d?$/.exec(text)?.[1] ?? NaN);
  if (days >= 1) return days;
  throw new UsageError(
    `--older-than must be a number of days, not ${inQuotes(text)}`,
    'e.g. --older-than 90d',
  );
}

/** Summarises the unused clusters or images, e.g. `2 frozen clusters, 3.1 GiB (--frozen)`. */
function deletable(all: readonly (SavedCluster | CachedImage)[], noun: string, flag: string): string[] {
  const unused = all.filter(({ inUse }) => inUse === null);
  return unused.length === 0 ? [] : [`${total(unused, noun)} (${flag})`];
}

function total(all: readonly { bytes: number }[], noun: string): string {
  return `${counted(all.length, noun)}, ${sizeInWords(all.reduce((sum, { bytes }) => sum + bytes, 0))}`;
}

function clusterLines(clusters: readonly SavedCluster[]): string {
  return table(
    clusters.map(({ path, bytes, usedAt, inUse }) => [
      path,
      sizeInWords(bytes),
      inUse === null ? `last used ${usedAt.toISOString().slice(0, 10)}` : `in use: ${inUse}`,
    ]),
  );
}

function imageLines(images: readonly CachedImage[]): string {
  return table(
    images.map(({ kind, path, bytes, inUse }) => [path, kind, sizeInWords(bytes), inUse ?? 'unused']),
  );
}
