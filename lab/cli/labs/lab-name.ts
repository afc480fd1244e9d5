import { resolve } from 'node:path';
import { labsHome, type LabDescription } from '../../run/cluster/lab-folder.ts';
import { UsageError, inQuotes } from '../../util/errors.ts';
import type { CliContext, GlobalOptions } from '../program.ts';
import { readConfig } from './config.ts';
import { describedUnfinishedLabs, listLabs } from './known-labs.ts';

/** The name of a lab is also used as the name of a folder. */
const validName = /^[a-z0-9][a-z0-9-]{0,30}$/;

export function checkedName(name: string): string {
  if (validName.test(name)) return name;
  throw new UsageError(
    `${inQuotes(name)} is not a valid name for a cluster`,
    'use up to 31 lower-case letters, digits and hyphens; start with a letter or digit',
  );
}

/**
 * Returns the name of the lab that --name asks for, or else the stack in lab.yaml. That lab may not exist.
 * @throws UsageError for a path from which several labs were built
 */
export async function wantedLabName(
  { cwd }: CliContext,
  options: GlobalOptions,
): Promise<string | undefined> {
  if (options.name !== undefined) return await labNameOf(options.name, cwd);
  const { stack } = await readConfig(cwd);
  if (stack === undefined) return undefined;
  const labs = await labsBuiltFrom(stack, cwd);
  // `lab up` names a lab after its stack.
  const namedAfterStack = labs.find((lab) => lab.name === lab.stack);
  return namedAfterStack?.name ?? (await labNameOf(stack, cwd));
}

/**
 * Returns the name of a lab that the user has given by its name, or by the path of its stack. A word that can be
 * a name is never taken for a path, because a command would then act on a lab of another name.
 * @throws UsageError for a path from which several labs were built
 */
export async function labNameOf(nameOrPath: string, cwd: string): Promise<string> {
  if (validName.test(nameOrPath)) return nameOrPath;
  const names = (await labsBuiltFrom(nameOrPath, cwd)).map(({ name }) => name);
  const [first = nameOrPath] = names;
  if (names.length > 1)
    throw new UsageError(
      `several clusters were built from ${inQuotes(nameOrPath)}: ${names.join(', ')}`,
      `name one of them, e.g. --name ${first}`,
    );
  return first;
}

async function labsBuiltFrom(path: string, cwd: string): Promise<LabDescription[]> {
  const home = labsHome(cwd);
  const labs = [...(await listLabs(home)), ...(await describedUnfinishedLabs(home))];
  return labs
    .map(({ description }) => description)
    .filter(({ ownStack }) => ownStack?.file === resolve(cwd, path));
}
