import { existsSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { down } from '../../run/run.ts';
import { UsageError, inQuotes } from '../../util/errors.ts';
import { isRunning, listLabs, providerOfLab } from '../labs/known-labs.ts';
import { failedLabs, failedLogsDirectory, labDirectory, labsHome } from '../../run/lab-folder.ts';
import type { CliContext, Examples, GlobalOptions, Subcommand } from '../program.ts';
import { printResult } from '../output.ts';
import { withProgress } from '../terminal/progress.ts';
import { openProvider } from '../registry.ts';
import { checkedName, existingLab } from '../labs/request.ts';

export const examples: Examples = [
  ['lab down', 'the only lab in this folder'],
  ['lab down heartbeat-sarge --purge', 'stop it and delete its files'],
  ['lab down --all', 'stop everything that lab has started'],
];

export function define(subcommand: Subcommand, context: CliContext): void {
  subcommand
    .description('Stop a cluster. Its snapshot is kept, so that the next start takes only seconds.')
    .argument('[lab]', 'name of the lab (default: --name, or the only lab)')
    .option('--all', 'stop all your labs, in every folder')
    .option('--purge', 'also delete the snapshot, disks and keys')
    .action(async (name, _options, command) => {
      const options = command.optsWithGlobals();
      if (options.all === true && name !== undefined)
        throw new UsageError(
          `--all cannot be combined with the name of a lab (${inQuotes(name)})`,
          "use 'lab down <lab>' or 'lab down --all'",
        );
      const purge = options.purge === true;
      const ended = await withProgress(context, options, async (progress) => {
        await (await import('../../campaigns/workers/copies.ts')).removeOrphans(labsHome(context.cwd));
        return options.all === true
          ? await progress.step('stop all labs', () => takeAllDown(context, purge))
          : await takeOneDown(context, { ...options, ...(name === undefined ? {} : { name }) }, purge);
      });
      const text = ended.length === 0 ? 'no lab was running' : `stopped: ${ended.join(', ')}`;
      printResult(context, options, { ended, purged: purge }, text);
    });
}

async function takeAllDown(context: CliContext, purge: boolean): Promise<string[]> {
  const { endEverything } = await import('../../providers/qemu.ts');
  const { forgetLab, rememberedLabs } = await import('../../providers/vagrant/all-labs.ts');
  const ended = await endEverything();
  const failures: unknown[] = [];
  // Also check the labs of this folder one by one: `endEverything` misses labs that were started with another XDG_RUNTIME_DIR.
  const home = labsHome(context.cwd);
  const here = (await readdir(home).catch(() => [])).map((name) => ({
    directory: join(home, name),
    provider: 'qemu' as const,
  }));
  for (const { directory, provider } of [...here, ...(await rememberedLabs())]) {
    const lab = { name: basename(directory), provider };
    try {
      if (!existsSync(directory)) await forgetLab(directory);
      else if (await isRunning(dirname(directory), lab)) {
        await takeDown(dirname(directory), lab.name, false);
        ended.push(directory);
      }
    } catch (error) {
      failures.push(error);
    }
  }
  if (purge) await purgeHere(context);
  // Throw only now, so that one failure does not keep the other labs from being stopped.
  if (failures.length > 0) throw failures[0];
  return ended;
}

/** Deletes the labs of the working folder. Labs in other folders are kept, because they may still be needed. */
async function purgeHere(context: CliContext): Promise<void> {
  const { rememberedLabs } = await import('../../providers/vagrant/all-labs.ts');
  const home = labsHome(context.cwd);
  const known = (await listLabs(home)).map((lab) => lab.description.name);
  const halfBuilt = (await rememberedLabs())
    .filter(({ directory }) => dirname(directory) === home)
    .map(({ directory }) => basename(directory));
  for (const name of new Set([...known, ...halfBuilt, ...(await failedLabs(home))]))
    await takeDown(home, name, true);
}

/** Stops one lab. A half-built lab, which has no lab.json yet, is found only if the user names it. */
async function takeOneDown(context: CliContext, options: GlobalOptions, purge: boolean): Promise<string[]> {
  const home = labsHome(context.cwd);
  // A lab can also be specified by the path of its twin or of the user's own stack file.
  const isStackPath = (await listLabs(home)).some(
    ({ description }) => description.ownStack?.file === resolve(context.cwd, options.name ?? ''),
  );
  const named = options.name === undefined || isStackPath ? undefined : checkedName(options.name);
  const hasFiles =
    named !== undefined &&
    (existsSync(labDirectory(home, named)) || (purge && existsSync(failedLogsDirectory(home, named))));
  const name = hasFiles ? named : (await existingLab(context, options)).description.name;
  await takeDown(home, name, purge);
  return [name];
}

async function takeDown(home: string, name: string, purge: boolean): Promise<void> {
  const providerName = (await providerOfLab(home, name)) ?? 'qemu';
  const provider = await openProvider(providerName, { home, boxFor: () => undefined });
  await down({ provider, home, name }, { purge });
}
