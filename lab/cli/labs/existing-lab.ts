import { labsHome, type KnownLab } from '../../run/cluster/lab-folder.ts';
import { UsageError, inQuotes } from '../../util/errors.ts';
import { didYouMean } from '../../util/input/did-you-mean.ts';
import type { CliContext, GlobalOptions } from '../program.ts';
import { describedUnfinishedLabs, listLabs, unfinishedLabs, unfinishedNote } from './known-labs.ts';
import { wantedLabName } from './lab-name.ts';
import { RemovedLabError, labWithSavedLogs } from './saved-logs.ts';

export type DescribedLab = Pick<KnownLab, 'description' | 'directory'>;

/** Returns the lab with this name; without a name, the only one. */
function chooseLab<L extends DescribedLab>(labs: readonly L[], name: string | undefined): L | undefined {
  if (name === undefined) return labs.length === 1 ? labs[0] : undefined;
  return labs.find(({ description }) => description.name === name);
}

/**
 * Finds the lab that `lab ssh` or `lab logs` looks at. Unlike `existingLab`, it also finds one whose start
 * hangs or has failed.
 */
export async function labToInspect(context: CliContext, options: GlobalOptions): Promise<DescribedLab> {
  const home = labsHome(context.cwd);
  const wanted = await wantedLabName(context, options);
  const labs = await listLabs(home);
  const finished = chooseLab(labs, wanted);
  const unfinished = chooseLab(await describedUnfinishedLabs(home), wanted);
  const isAnotherMeant =
    wanted === undefined ? labs.some(({ state }) => state === 'running') : finished !== undefined;
  return unfinished === undefined || isAnotherMeant ? await existingLab(context, options) : unfinished;
}

/** Finds the lab that a command acts on: by --name, by the stack in lab.yaml, or else the only one. */
export async function existingLab(context: CliContext, options: GlobalOptions): Promise<KnownLab> {
  const home = labsHome(context.cwd);
  const labs = await listLabs(home);
  const names = labs.map((lab) => lab.description.name);
  const wanted = await wantedLabName(context, options);
  const found = chooseLab(labs, wanted);
  if (found !== undefined) return found;
  const unfinished = await unfinishedLabs(home, names.length === 0 ? options.name : (wanted ?? ''));
  if (unfinished.length > 0) throw new UsageError(unfinished.map(unfinishedNote).join('\n'));
  const failed = await labWithSavedLogs(home, wanted);
  if (failed !== undefined && (wanted !== undefined || names.length === 0)) throw new RemovedLabError(failed);
  if (names.length === 0)
    throw new UsageError(
      `there is no cluster${wanted === undefined ? '' : ` ${inQuotes(wanted)}`} in ${home}`,
      "start one with 'lab up <stack>', or change to the folder in which you started it",
    );
  if (wanted === undefined)
    throw new UsageError(`there are several clusters: ${names.join(', ')}`, 'choose one with --name');
  throw new UsageError(`there is no cluster ${inQuotes(wanted)} in ${home}`, didYouMean(wanted, names));
}
