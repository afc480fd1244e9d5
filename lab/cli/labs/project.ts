// The commands on a user's Vagrant project. Other commands load this file only when they meet one.
import type { Fault } from '../../fault.ts';
import {
  haltProject,
  runningMachines,
  takeProject,
  type ProjectCommand,
} from '../../own-vagrant/machines/life-cycle.ts';
import { healProject, injectOnProject } from '../../own-vagrant/machines/manual-faults.ts';
import { openSession, type ProjectSession } from '../../own-vagrant/run/session.ts';
import { proposalOf } from '../../own-vagrant/targets/propose.ts';
import { sum } from '../../results/figures.ts';
import { lossOf, worstOf, type RunRecord } from '../../results/record.ts';
import { labDirectory, labSchema, readLabJson, writeLabJson } from '../../run/cluster/lab-folder.ts';
import type { ProjectSpec, UpOutcome } from '../../run/cluster/spec.ts';
import type { FinishedRun } from '../../run/record/save-record.ts';
import type { RunOptions } from '../../run/run-once.ts';
import type { Scenario } from '../../scenario.ts';
import { resolveSettings } from '../../stack/settings.ts';
import type { VagrantProject } from '../../stack/vagrant-project.ts';
import { UsageError } from '../../util/errors.ts';
import { makeFolder } from '../../util/files/make-folder.ts';
import { silent, type Progress } from '../../util/progress.ts';
import { printNote } from '../output.ts';
import type { CliContext } from '../program.ts';
import { labPrefix } from '../../campaigns/nightly/lab-name.ts';
import { awaitAll } from '../../util/concurrent.ts';
import { providerOfProject } from '../../own-vagrant/provider.ts';

function commandOf(context: CliContext, progress: Progress, signal = context.signal): ProjectCommand {
  return { progress, signal, warn: printNote.bind(undefined, context) };
}

/**
 * Lets later commands in this folder find the project without its path. A night's lab has a name of its own,
 * and is not remembered.
 * @param settings what later commands keep; by default, an existing description stays as it is
 */
async function remember(spec: ProjectSpec, settings?: ProjectSpec['settings']): Promise<void> {
  const directory = labDirectory(spec.home, spec.name);
  const existing = await readLabJson(directory);
  if (existing !== undefined && settings === undefined) return;
  await makeFolder(directory, { mode: 0o700 });
  await writeLabJson(directory, {
    schema: labSchema,
    name: spec.name,
    stack: spec.stack.name,
    ownStack: { file: spec.stack.project.file, plan: '' },
    builtFrom: '',
    edition: 'current',
    provider: spec.provider.name,
    settings: settings ?? resolveSettings(spec.stack, {}),
    createdAt: existing?.createdAt ?? new Date().toISOString(),
    snapshot: null,
  });
}

export interface StartedLab extends Omit<UpOutcome, 'lab'> {
  nodes: string[];
  accelerator: string;
  /** For a project without targets: what lab.yaml could name. */
  proposal?: string;
}

/** `lab up`. */
export async function upProject(
  context: CliContext,
  spec: ProjectSpec,
  { progress, fresh }: { progress: Progress; fresh: boolean },
): Promise<StartedLab> {
  if (fresh) throw new UsageError('--fresh would destroy your machines', "run 'vagrant destroy' yourself");
  const { project } = spec.stack;
  const beganMs = performance.now();
  const command = commandOf(context, progress);
  const onStarted = (): Promise<void> => remember(spec, spec.settings);
  const session = await openSession(spec, { ...command, onStarted });
  const { known, wereRunning, health } = session;
  {
    await using cleanup = new AsyncDisposableStack();
    cleanup.defer(() => session.close(progress));
    if (project.targets.length > 0) await session.tryTargets(spec, command);
  }
  const what = 'the target works';
  return {
    how: wereRunning ? 'attached' : 'provisioned',
    seconds: (performance.now() - beganMs) / 1000,
    health: [...health, ...session.targets.map(({ text }) => ({ what, ok: true, found: text }))],
    nodes: known.machines.map(({ name }) => name),
    accelerator: known.accelerator,
    ...(project.targets.length === 0 && { proposal: proposalOf(known.machines) }),
  };
}

/** Makes the runs of one command, one at a time. Each project is put back once, at the end. */
export interface ProjectRunner {
  /** If it breaks each server in turn, it returns the worst run, with all of them in `each`. */
  run(spec: ProjectSpec, scenario: Scenario, options: RunOptions): Promise<FinishedRun>;
  close(progress: Progress): Promise<void>;
}

export function projectRunner(context: CliContext): ProjectRunner {
  const sessions = new Map<string, Promise<ProjectSession>>();
  let last: Promise<unknown> = Promise.resolve();

  const run: ProjectRunner['run'] = async (given, scenario, options) => {
    const { project } = given.stack;
    // The provider of a night may be meant for its other stacks.
    const { name } = given.provider;
    const asked = name === 'qemu' ? undefined : { name, why: 'as the other stacks do' };
    const spec = { ...given, provider: (await providerOfProject(project, asked, options.signal)).provider };
    const onStarted = async (): Promise<void> => {
      if (!spec.name.startsWith(labPrefix)) await remember(spec);
    };
    const command = { ...commandOf(context, options.progress, options.signal), onStarted };
    const session = await sessions.getOrInsertComputed(project.file, () => openSession(spec, command));
    const each = await session.run(spec, scenario, options);
    const worst = each.reduce((one, other) => (isWorse(other.record, one.record) ? other : one));
    return each.length === 1 ? worst : { ...worst, each };
  };
  return {
    run: (...args) => {
      const next = last.then(() => run(...args));
      last = next.catch(() => undefined);
      return next;
    },
    close: async (progress) => {
      await last;
      const opened = await Promise.allSettled(sessions.values());
      await awaitAll(
        opened.map((each) => (each.status === 'fulfilled' ? each.value.close(progress) : undefined)),
      );
    },
  };
}

function isWorse(one: RunRecord, other: RunRecord): boolean {
  const verdicts = ['pass', 'unknown', 'fail'];
  const differences = [
    ({ verdict }: RunRecord) => verdicts.indexOf(verdict),
    ({ clients }: RunRecord) => sum(clients.map(lossOf)),
    ({ windows }: RunRecord) => worstOf(windows)?.stallSeconds ?? 0,
  ].map((figureOf) => figureOf(one) - figureOf(other));
  return (differences.find((each) => each !== 0) ?? 0) > 0;
}

/** `lab inject`. Returns the proof. */
export async function injectFault(
  context: CliContext,
  project: VagrantProject,
  where: { fault: Fault; node: string },
  { progress, holdMs }: { progress: Progress; holdMs: number | undefined },
): Promise<string[]> {
  const command = commandOf(context, progress);
  await using _lock = await takeProject(project, `injecting ${where.fault.name}`, command);
  return await injectOnProject(project, await runningMachines(project), where, { ...command, holdMs });
}

/** `lab heal`. Returns a sentence for each fault. */
export async function healFaults(
  context: CliContext,
  project: VagrantProject,
  progress: Progress,
): Promise<string[]> {
  await using _lock = await takeProject(project, 'healing it', commandOf(context, progress));
  return await healProject(project, await runningMachines(project), context.signal);
}

/** `lab down`. */
export async function downProject(
  context: CliContext,
  project: VagrantProject,
  purge: boolean,
): Promise<void> {
  await haltProject(project, { purge }, commandOf(context, silent));
}
