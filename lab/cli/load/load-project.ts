import { statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { projectStack } from '../../own-vagrant/stack.ts';
import { targetsOf } from '../../own-vagrant/targets/roles.ts';
import type { Stack } from '../../stack.ts';
import { rememberStackFile } from '../../stack/settings.ts';
import { ProjectOptions, type VagrantProject } from '../../stack/vagrant-project.ts';
import { UsageError } from '../../util/errors.ts';
import { configFile, readConfig, type LabConfig } from '../labs/config.ts';
import { stacks } from '../registry/stacks.ts';
import { ensureTrusted } from './trusted-file.ts';

const describesProject = (config: LabConfig): boolean =>
  Object.keys(ProjectOptions.shape).some((key) => key in config);

/**
 * Returns the stack of a Vagrantfile, without running it. Its targets are in the lab.yaml of the working
 * folder, or else in the one beside it.
 * @throws UsageError
 */
export async function loadProject(file: string, cwd: string): Promise<Stack> {
  if (statSync(file, { throwIfNoEntry: false })?.isFile() !== true)
    throw new UsageError(
      `there is no file ${file}`,
      'name the Vagrantfile of your project, e.g. ./Vagrantfile',
    );
  const here = await readConfig(cwd);
  const folder = describesProject(here) ? cwd : dirname(file);
  const config = folder === cwd ? here : await readConfig(folder);
  if (describesProject(config))
    ensureTrusted(
      join(folder, configFile),
      'its targets and commands',
      'take ownership of it, and run chmod o-w on it',
    );
  const { targets = [], servers, healthy, allow } = config;
  const project: VagrantProject = { file, targets: [targets].flat(), servers, healthy, allow };
  try {
    targetsOf(project);
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    throw new UsageError(`${config.lineOf(['targets'])}: ${error.message}`, error.hint);
  }
  const stack = projectStack(
    project,
    stacks.map(({ name }) => name),
  );
  rememberStackFile(stack.name, file);
  return stack;
}
