// The configuration of a Vagrant project is the same from every folder, and every key of it counts.
import { existsSync, readdirSync, realpathSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { AnyStack } from '../../stack.ts';
import { ProjectOptions, isVagrantfile } from '../../stack/vagrant-project.ts';
import { UsageError } from '../../util/errors.ts';
import { ensureFilesTrusted, ensureTrusted } from '../load/trusted-file.ts';
import { configFile, readConfig, type LabConfig } from './config.ts';

const ownKeys = ProjectOptions.keyof().options;
const keys = [...ownKeys, 'provider', 'edition', 'settings', 'maxStall'] as const;

const realPathOf = (path: string): string => (existsSync(path) ? realpathSync(path) : path);
const isSamePath = (a: string, b: string): boolean => realPathOf(a) === realPathOf(b);

/**
 * Returns the lab.yaml beside a Vagrantfile. That of the working folder adds to it, unless it belongs to another
 * stack or project.
 * @throws UsageError if the two contradict each other
 */
export async function readProjectConfig(file: string, cwd: string): Promise<LabConfig> {
  const folder = dirname(file);
  const beside = await readFor(file, folder, cwd);
  if (isSamePath(folder, cwd) || !isAbout(await readConfig(cwd), file, cwd)) return beside;
  const here = await readFor(file, cwd, cwd);
  const disputed = keys.find(
    (key) => key in here && key in beside && !isDeepStrictEqual(here[key], beside[key]),
  );
  if (disputed !== undefined)
    throw new UsageError(
      `${disputed} has different values in ${here.lineOf([disputed])} and in ${beside.lineOf([disputed])}`,
      'keep it only in the file beside the Vagrantfile',
    );
  return { ...here, ...beside, lineOf: (path) => (String(path[0]) in beside ? beside : here).lineOf(path) };
}

/** Returns the configuration that applies to a stack. @param here the lab.yaml of the working folder */
export async function configFor({ project }: AnyStack, here: LabConfig, cwd: string): Promise<LabConfig> {
  return project === undefined ? here : await readProjectConfig(project.file, cwd);
}

function isAbout({ stack }: LabConfig, file: string, folder: string): boolean {
  return stack === undefined ? !readdirSync(folder).some(isVagrantfile) : isSamePath(stack, file);
}

/** Leaves out what the file says only about another stack. */
async function readFor(file: string, folder: string, cwd: string): Promise<LabConfig> {
  const path = join(folder, configFile);
  const { stack, ...config } = await readConfig(folder, relative(cwd, path));
  if (ownKeys.some((key) => key in config))
    ensureTrusted(path, 'its targets and commands', 'take ownership of it, and run chmod o-w on it');
  ensureFilesTrusted(path, config.settings);
  if (stack === undefined || isSamePath(stack, file)) return config;
  const { settings: _settings, edition: _edition, ...forAllStacks } = config;
  return forAllStacks;
}
