import { statSync } from 'node:fs';
import { projectStack } from '../../own-vagrant/stack.ts';
import { targetsOf } from '../../own-vagrant/targets/roles.ts';
import type { ProjectStack } from '../../stack.ts';
import { rememberStackFile } from '../../stack/settings.ts';
import type { VagrantProject } from '../../stack/vagrant-project.ts';
import { UsageError } from '../../util/errors.ts';
import { readProjectConfig } from '../labs/project-config.ts';
import { stacks } from '../registry/stacks.ts';

/**
 * Returns the stack of a Vagrantfile, without running it.
 * @throws UsageError
 */
export async function loadProject(file: string, cwd: string): Promise<ProjectStack> {
  if (statSync(file, { throwIfNoEntry: false })?.isFile() !== true)
    throw new UsageError(
      `there is no file ${file}`,
      'name the Vagrantfile of your project, e.g. ./Vagrantfile',
    );
  const config = await readProjectConfig(file, cwd);
  const { targets = [], servers, healthy, allow, settings, maxStall, lineOf } = config;
  const project: VagrantProject = {
    file,
    targets: [targets].flat(),
    servers,
    healthy,
    allow,
    configured: { settings: settings ?? {}, lineOf },
  };
  try {
    targetsOf(project);
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    throw new UsageError(`${lineOf(['targets'])}: ${error.message}`, error.hint);
  }
  const stack = projectStack(
    project,
    stacks.map(({ name }) => name),
  );
  rememberStackFile(stack.name, file);
  return maxStall === undefined ? stack : { ...stack, maxStallSeconds: maxStall };
}
