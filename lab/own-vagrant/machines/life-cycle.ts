import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { hasPower } from '../../providers/vagrant/hypervisor.ts';
import type { VagrantProject } from '../../stack/vagrant-project.ts';
import { InfrastructureError, UsageError, inQuotes } from '../../util/errors.ts';
import { holdLock, type Lock } from '../../util/files/file-lock.ts';
import { makeFolder } from '../../util/files/make-folder.ts';
import type { Progress } from '../../util/progress.ts';
import { shellQuote } from '../../util/programs/shell-quote.ts';
import { readKnownMachines, stateFolderOf, type KnownMachines } from './known-machines.ts';
import { hasInjectedFaults, healProject } from './manual-faults.ts';
import { recoverFromKill, type SnapshotMachines } from './snapshots.ts';
import { surveyMachines } from './survey.ts';
import {
  commonHypervisor,
  createdMachines,
  definedMachines,
  hypervisorNamed,
  runVagrant,
  upArguments,
  type DefinedMachine,
  type HypervisorName,
} from './vagrant.ts';

export interface ProjectCommand {
  progress: Progress;
  signal: AbortSignal;
  /** Prints what the user must know even if progress is not shown. */
  warn: (text: string) => void;
}

/**
 * Every command that changes the machines begins with this. It takes the lock, and undoes the runs of a command
 * that was killed.
 * @throws HostError if another command uses the project
 */
export async function takeProject(
  project: VagrantProject,
  purpose: string,
  { progress, warn }: ProjectCommand,
): Promise<Lock> {
  const folder = stateFolderOf(project);
  await makeFolder(folder, { mode: 0o700 });
  const lock = await holdLock(join(folder, 'lock'), purpose, { what: project.file });
  try {
    const machines = await existingMachines(project);
    const saved = machines && (await recoverFromKill(project, machines, progress));
    if (saved !== undefined) warn(saved);
    return lock;
  } catch (error) {
    await lock.release();
    throw error;
  }
}

/** Returns the machines that lab has seen, unless Vagrant has destroyed them since. */
async function existingMachines(
  project: Pick<VagrantProject, 'file'>,
): Promise<SnapshotMachines | undefined> {
  const known = readKnownMachines(project);
  const created = await createdMachines(project);
  const ids = created.filter(({ id }) => known?.machines.some((each) => each.id === id));
  return known === undefined || ids.length === 0
    ? undefined
    : { hypervisor: hypervisorNamed(known.provider), ids };
}

/** Returns true if any machine runs or is paused. */
export async function isProjectRunning(project: Pick<VagrantProject, 'file'>): Promise<boolean> {
  const machines = await existingMachines(project);
  for (const { id } of machines?.ids ?? [])
    if (hasPower((await machines?.hypervisor.state(id)) ?? '')) return true;
  return false;
}

/** @throws InfrastructureError if no machine runs */
export async function runningMachines(project: VagrantProject): Promise<KnownMachines> {
  const known = readKnownMachines(project);
  if (known !== undefined && (await isProjectRunning(project))) return known;
  throw new InfrastructureError(
    `the machines of ${project.file} are not running`,
    `start them with: lab up ${shellQuote(project.file)}`,
  );
}

async function healInjectedFaults(
  project: VagrantProject,
  { progress, signal }: ProjectCommand,
): Promise<void> {
  const known = readKnownMachines(project);
  if (known === undefined || !hasInjectedFaults(project) || (await existingMachines(project)) === undefined)
    return;
  await progress.step('heal the faults of lab inject', () => healProject(project, known, signal));
}

/**
 * Runs `vagrant up`, unless all machines run already: it would run some provisioners again, which no snapshot
 * undoes. The caller has taken the project.
 * @throws UsageError if lab cannot break these machines; HostError if Vagrant fails
 */
export async function startMachines(
  project: VagrantProject,
  provider: HypervisorName,
  command: ProjectCommand,
): Promise<{ known: KnownMachines; wereRunning: boolean }> {
  const { progress, signal } = command;
  await healInjectedFaults(project, command);
  const before = await progress.step('ask Vagrant for the machines', () => definedMachines(project, signal));
  ensureCluster(project, before);
  // A machine with `autostart: false` stays off.
  const seen = readKnownMachines(project)?.machines.map(({ name }) => name);
  const wereRunning = before.every(({ name, isRunning }) => isRunning || seen?.includes(name) === false);
  if (!wereRunning)
    await progress.step('vagrant up', (inner) =>
      runVagrant(project, upArguments(`--provider=${provider}`), { progress: inner, signal }),
    );
  const known = await progress.step('look at the machines', async () => {
    const running = (wereRunning ? before : await definedMachines(project, signal)).filter(
      (each) => each.isRunning,
    );
    ensureCluster(project, running);
    const created = await createdMachines(project);
    const ids = running.flatMap(({ name }) => created.find(({ node }) => node.name === name) ?? []);
    const providers = ids.map((each) => each.provider);
    return await surveyMachines(project, hypervisorNamed(commonHypervisor(providers, project)), ids, signal);
  });
  return { known, wereRunning };
}

function ensureCluster({ file }: VagrantProject, machines: readonly DefinedMachine[]): void {
  if (machines.length < 2)
    throw new UsageError(
      `${file} starts ${machines.length === 0 ? 'no machine' : 'a single machine'}, so nothing could take over`,
      'define at least two machines; docs/guides/own-vagrant.md has examples',
    );
  const odd = machines.find(({ name }) => !/^\w[\w.-]{0,62}$/.test(name));
  if (odd !== undefined)
    throw new UsageError(
      `ssh cannot use ${inQuotes(odd.name)} as the name of a machine`,
      `use only letters, digits, dots, hyphens and underscores in ${file}`,
    );
}

/** Shuts the machines down, as `vagrant halt` does. `purge` removes what lab has added, and no machine. */
export async function haltProject(
  project: VagrantProject,
  { purge }: { purge: boolean },
  command: ProjectCommand,
): Promise<void> {
  const { progress, signal } = command;
  {
    await using _lock = await takeProject(project, 'taking it down', command);
    await healInjectedFaults(project, command);
    if (await isProjectRunning(project))
      await progress.step('vagrant halt', (inner) =>
        runVagrant(project, ['halt'], { progress: inner, signal }),
      );
  }
  if (purge) await rm(stateFolderOf(project), { recursive: true, force: true });
}
