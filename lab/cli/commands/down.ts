import { existsSync } from 'node:fs';
import { readdir, rm } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { entryFile, knownVagrantLabs } from '../../providers/vagrant/all-labs.ts';
import { down } from '../../run/cluster/life-cycle.ts';
import { editsText, readVisitedNodes, saveNewEdits } from '../../run/cluster/hand-edits/guard.ts';
import { hasVisits } from '../../run/cluster/hand-edits/visits.ts';
import { LabError, UsageError, ignoring, inQuotes } from '../../util/errors.ts';
import { isRunning, listLabs, providerOfLab, unfinishedLabs, vagrantfileOf } from '../labs/known-labs.ts';
import {
  failedLabs,
  failedLogsDirectory,
  labDirectory,
  labsHome,
  readLabJson,
  readUnfinishedJson,
} from '../../run/cluster/lab-folder.ts';
import { isOfProject } from '../../run/cluster/spec.ts';
import type { CliContext, Examples, GlobalOptions, Subcommand } from '../program.ts';
import { printResult, printNote } from '../output.ts';
import { withProgress } from '../terminal/progress.ts';
import { openProvider } from '../registry/providers.ts';
import { checkedName, labNameOf } from '../labs/lab-name.ts';
import { existingLab } from '../labs/existing-lab.ts';
import { specOf } from '../labs/request.ts';

export const examples: Examples = [
  ['lab down', 'the only cluster in this folder'],
  ['lab down heartbeat-sarge --purge', 'stop it and delete its files'],
  ['lab down --all', 'stop everything that lab has started'],
];

export function define(subcommand: Subcommand, context: CliContext): void {
  subcommand
    .description(
      'Stop a cluster. It stays frozen on disk, so that the next start takes only seconds. A half-built cluster is deleted. ' +
        'The machines of your own Vagrant project are only halted.',
    )
    .argument('[cluster]', 'name of the cluster (default: --name, or the only one)')
    .option('--all', 'stop all your clusters, in every folder')
    .option(
      '--purge',
      'also delete the frozen cluster with its disks and keys; with --all, only in this folder',
    )
    .action(async (name, _options, command) => {
      const options = command.optsWithGlobals();
      const hasName = name !== undefined || command.getOptionValueSourceWithGlobals('name') === 'cli';
      if (options.all === true && hasName)
        throw new UsageError(
          `--all cannot be combined with the name of a cluster (${inQuotes(name ?? options.name ?? '')})`,
          "use 'lab down <cluster>' or 'lab down --all'",
        );
      const purge = options.purge === true;
      const { ended, deleted } = await withProgress(context, options, async (progress) => {
        await (await import('../../campaigns/workers/copies.ts')).removeOrphans(labsHome(context.cwd));
        return options.all === true
          ? await progress.step('stop all clusters', () => takeAllDown(context, purge))
          : await takeOneDown(context, { ...options, ...(name === undefined ? {} : { name }) }, purge);
      });
      const vagrantLabs = options.all === true ? await knownVagrantLabs() : [];
      const lost = vagrantLabs.filter(({ directory }) => !existsSync(directory));
      for (const { directory, provider } of lost) {
        printNote(
          context,
          `warning: ${directory} was moved or deleted, so its machines may still be running`,
        );
        const remedy = `run 'lab down' in its new folder, or remove the machines ${basename(directory)}-* in ${provider}`;
        printNote(context, `hint: ${remedy}; then delete ${entryFile(directory)}`);
      }
      const wasNotRunning = options.all === true ? 'no cluster was running' : 'the cluster was not running';
      const none = lost.length === 0 ? wasNotRunning : 'no cluster was stopped';
      const lines = [ended.length === 0 ? none : `stopped: ${ended.join(', ')}`];
      if (deleted.length > 0) lines.push(`deleted: ${deleted.join(', ')}`);
      printResult(context, options, { ended, deleted, purged: purge }, lines.join('\n'));
    });
}

type Outcome = Record<'ended' | 'deleted', string[]>;

async function takeAllDown(context: CliContext, purge: boolean): Promise<Outcome> {
  const { endEverything } = await import('../../providers/qemu.ts');
  const home = labsHome(context.cwd);
  const names = await readdir(home).catch(() => []);
  for (const name of names) await saveEdits(context, home, name);
  const ended = await endEverything();
  const failures: unknown[] = [];
  const deleted: string[] = [];
  // Also check the labs of this folder one by one: they may have been moved here, or started with another
  // XDG_RUNTIME_DIR.
  const here = names.map((name) => join(home, name));
  const vagrantLabs = (await knownVagrantLabs()).map(({ directory }) => directory).filter(existsSync);
  for (const directory of new Set([...here, ...vagrantLabs])) {
    const itsHome = dirname(directory);
    const name = basename(directory);
    try {
      if (!(await mayBeRunning(itsHome, name))) continue;
      await takeDown(context, itsHome, name, false);
      ended.push(directory);
      if (!existsSync(directory)) deleted.push(name); // A half-built lab is deleted even without --purge.
    } catch (error) {
      printNote(context, `could not stop ${directory}`);
      failures.push(error);
    }
  }
  if (purge) deleted.push(...(await purgeHere(context, home, vagrantLabs)));
  // Throw only now, so that one failure does not keep the other labs from being stopped.
  if (failures.length > 0) throw failures[0];
  return { ended, deleted: [...new Set(deleted)] };
}

/**
 * Deletes the labs of the working folder, and returns their names. Labs in other folders may still be needed.
 */
async function purgeHere(
  context: CliContext,
  home: string,
  vagrantLabs: readonly string[],
): Promise<string[]> {
  const known = (await listLabs(home)).map((lab) => lab.description.name);
  const vagrantLabsHere = vagrantLabs.filter((each) => dirname(each) === home).map((each) => basename(each));
  const names = new Set([
    ...known,
    ...vagrantLabsHere,
    ...(await unfinishedLabs(home)),
    ...(await failedLabs(home)),
  ]);
  for (const name of names) await takeDown(context, home, name, true);
  return [...names];
}

/** Stops one lab. A half-built lab, which has no lab.json yet, is found only if the user names it. */
async function takeOneDown(context: CliContext, options: GlobalOptions, purge: boolean): Promise<Outcome> {
  const home = labsHome(context.cwd);
  const named =
    options.name === undefined ? undefined : checkedName(await labNameOf(options.name, context.cwd));
  const hasFiles =
    named !== undefined &&
    (existsSync(labDirectory(home, named)) || (purge && existsSync(failedLogsDirectory(home, named))));
  const name = hasFiles ? named : (await existingLab(context, options)).description.name;
  const ended = (await mayBeRunning(home, name)) ? [name] : [];
  await saveEdits(context, home, name);
  await takeDown(context, home, name, purge);
  return { ended, deleted: existsSync(labDirectory(home, name)) ? [] : [name] };
}

async function mayBeRunning(home: string, name: string): Promise<boolean> {
  const provider = (await providerOfLab(home, name)) ?? 'qemu';
  const description = await readLabJson(labDirectory(home, name));
  return await isRunning(home, description ?? { name, provider }).catch(() => true);
}

async function takeDown(context: CliContext, home: string, name: string, purge: boolean): Promise<void> {
  const directory = labDirectory(home, name);
  const description = await readLabJson(directory);
  const file = description && vagrantfileOf(description);
  if (description !== undefined && file !== undefined) {
    const project = existsSync(file)
      ? (await specOf({ description, directory }, context)).stack.project
      : undefined;
    if (project !== undefined)
      await (await import('../labs/project.ts')).downProject(context, project, purge);
    if (purge) await rm(directory, { recursive: true, force: true });
    return;
  }
  const providerName = (await providerOfLab(home, name)) ?? 'qemu';
  const provider = await openProvider(providerName, { home, boxFor: () => undefined });
  await down({ provider, home, name }, { purge });
}

/** Saves what the user has edited on the nodes, because stopping a cluster deletes their disks. */
async function saveEdits(context: CliContext, home: string, name: string): Promise<void> {
  const directory = labDirectory(home, name);
  if (!hasVisits(directory)) return;
  const description = (await readLabJson(directory)) ?? (await readUnfinishedJson(directory));
  // The files of the user's stack may be gone, and the cluster must stop all the same.
  const spec = description && (await specOf({ description, directory }, context).catch(ignoring(LabError)));
  if (spec && !isOfProject(spec)) await readVisitedNodes(spec, context.signal);
  const edits = await saveNewEdits({ home, name });
  if (edits !== undefined) printNote(context, `note: ${name} loses your changes to ${editsText(edits)}`);
}
