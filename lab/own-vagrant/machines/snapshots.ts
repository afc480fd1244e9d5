// lab's snapshot exists only while a command makes runs. So a command that finds one knows that the last one
// was killed.
import type { Hypervisor, MachineId } from '../../providers/vagrant/hypervisor.ts';
import type { VagrantProject } from '../../stack/vagrant-project.ts';
import { awaitAll } from '../../util/concurrent.ts';
import { hostFailure } from '../../util/errors.ts';
import { idTime } from '../../util/ids/id-time.ts';
import type { Progress } from '../../util/progress.ts';
import { guestScript } from '../../util/programs/guest-program.ts';
import { lagNotice, lagsOf } from './clocks.ts';
import { readKnownMachines } from './known-machines.ts';
import { openProjectLab, untilAllAnswer } from './project-lab.ts';

export const snapshotName = 'lab-before-runs';

export interface SnapshotMachines {
  hypervisor: Hypervisor;
  ids: readonly MachineId[];
}

export async function restoreMachines({ hypervisor, ids }: SnapshotMachines): Promise<void> {
  const restore = (): Promise<void> => hypervisor.restoreSnapshot(ids, snapshotName);
  // Ctrl-C also reaches the hypervisor's tool.
  await restore().catch(restore);
}

/**
 * Leaves the machines as they were before the runs, and deletes lab's snapshot. If only some of them have it,
 * it was still being taken or already being deleted, and no machine needs it.
 * @returns what the user must know about their clocks
 * @throws HostError; the snapshot then stays
 */
export async function putBack(
  project: VagrantProject,
  machines: SnapshotMachines,
): Promise<string | undefined> {
  const { hypervisor, ids } = machines;
  try {
    const isComplete = await hypervisor.hasSnapshot(ids, snapshotName);
    await (isComplete ? restoreMachines(machines) : resumePaused(machines));
    const notice = isComplete ? await handBack(project) : undefined;
    await hypervisor.deleteSnapshot(ids, snapshotName);
    return notice;
  } catch (error) {
    const hint = `they have the snapshot ${snapshotName}; 'lab heal' tries again`;
    throw hostFailure('the machines could not be put back as they were', error, hint);
  }
}

async function handBack(project: VagrantProject): Promise<string | undefined> {
  const known = readKnownMachines(project);
  if (known === undefined) return undefined;
  await using lab = openProjectLab(project, known);
  await untilAllAnswer(lab);
  const renewLeases = guestScript(new URL('renew-leases.sh', import.meta.url));
  await awaitAll(lab.machines.map((machine) => machine.exec(renewLeases)));
  return lagNotice(await lagsOf(lab));
}

async function resumePaused({ hypervisor, ids }: SnapshotMachines): Promise<void> {
  await awaitAll(
    ids.map(async ({ id }) => {
      if ((await hypervisor.state(id)) === 'paused') await hypervisor.resume(id);
    }),
  );
}

/**
 * Undoes the runs of a command that was killed. The user may have worked in the machines since, so their
 * present state is saved first.
 * @returns a sentence that names that snapshot; undefined if no command was killed
 */
export async function recoverFromKill(
  project: VagrantProject,
  machines: SnapshotMachines,
  progress: Progress,
): Promise<string | undefined> {
  const { hypervisor, ids } = machines;
  if (!(await hypervisor.hasAnySnapshot(ids, snapshotName))) return undefined;
  const name = `lab-saved-${idTime(new Date())}`;
  await progress.step(`save the present state as ${name}`, () => hypervisor.saveAsTheyAre(ids, name));
  const notice = await progress.step('undo the runs of the last command', () => putBack(project, machines));
  const saved =
    'The last command of lab did not end, so the machines are now as they were before it. ' +
    `What they had since is in the snapshot ${name}: 'vagrant snapshot restore ${name}' goes back to that.`;
  return notice === undefined ? saved : `${saved} ${notice}`;
}
