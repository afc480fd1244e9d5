// `lab inject` takes no snapshot, so `lab heal` has to undo each thing.
import { existsSync } from 'node:fs';
import { appendFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { bootTimeoutMs, type Fault } from '../../fault.ts';
import { healLab } from '../../faults/parts/heal-lab.ts';
import { injectManually, type ManualFaultOptions } from '../../run/cluster/manual-fault.ts';
import type { VagrantProject } from '../../stack/vagrant-project.ts';
import { awaitAll } from '../../util/concurrent.ts';
import { InterruptedError, ignoring } from '../../util/errors.ts';
import { readOrEmpty } from '../../util/files/files.ts';
import { keepLagsOverReboots, releaseLags } from './clocks.ts';
import { stateFolderOf, ensurePrograms, type KnownMachines } from './known-machines.ts';
import { openProjectLab, type ProjectLab } from './project-lab.ts';
import { closeWayOut, ensureWayOutCloses, openWayOut } from './way-out.ts';

/** It has a line `<fault> <machine>` for each fault that is not healed yet. */
const injectedFile = (project: VagrantProject): string => join(stateFolderOf(project), 'injected');

export const hasInjectedFaults = (project: VagrantProject): boolean => existsSync(injectedFile(project));

/** The way out stays closed for as long as the fault lasts. Returns the proof. */
export async function injectOnProject(
  project: VagrantProject,
  known: KnownMachines,
  { fault, node }: { fault: Fault; node: string },
  options: ManualFaultOptions,
): Promise<string[]> {
  ensurePrograms(known.machines, fault.programs ?? [], fault.name);
  ensureWayOutCloses(project, known.machines);
  await using lab = openProjectLab(project, known);
  const isFirst = !hasInjectedFaults(project);
  await appendFile(injectedFile(project), `${fault.name} ${node}\n`);
  if (isFirst) {
    await closeWayOut(lab, project, known.machines, options.signal);
    await keepLagsOverReboots(lab, options.signal);
  }
  // Ctrl-C heals the fault.
  const proof = await injectManually(lab, fault, node, options).catch(ignoring(InterruptedError));
  if (isFirst && (proof === null || options.holdMs !== undefined)) await endFaults(project, lab);
  if (proof === null) throw new InterruptedError();
  return proof;
}

/** Returns a sentence for each fault that it has healed. */
export async function healProject(
  project: VagrantProject,
  known: KnownMachines,
  signal: AbortSignal,
): Promise<string[]> {
  await using lab = openProjectLab(project, known);
  const injected = readOrEmpty(injectedFile(project)).split('\n');
  const { hypervisor, ids } = lab;
  const healed: string[] = [];
  // These two come first, because lab cannot ask such a machine what is wrong with it.
  for (const each of ids) {
    const { name, nics } = each.node;
    if (nics[0]?.name === 'eth0' && (await hypervisor.linkState(each, 'eth0')) === 'down') {
      await lab.link(name, 'eth0', 'up');
      healed.push(`restored the link of ${nics[0].guestName ?? 'eth0'} on ${name}`);
    }
    if (injected.includes(`halt ${name}`) && !(await answers(lab, name, signal)))
      await lab.power(name, 'off');
  }
  healed.push(...(await healLab(lab, signal)));
  await awaitAll(ids.map(({ node }) => lab.reachable(node.name, bootTimeoutMs, signal)));
  await endFaults(project, lab);
  return healed;
}

function answers(lab: ProjectLab, node: string, signal: AbortSignal): Promise<boolean> {
  return lab
    .machine(node)
    .exec(':', { timeoutMs: 10_000, signal })
    .then(Boolean, () => false);
}

async function endFaults(project: VagrantProject, lab: ProjectLab): Promise<void> {
  await openWayOut(lab);
  await releaseLags(lab);
  await rm(injectedFile(project), { force: true });
}
