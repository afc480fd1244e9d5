import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Warning } from '../../machines/host/candidates.ts';
import { kvmDevice } from '../../machines/host/capacity.ts';
import { kvmChoice, kvmProblem } from '../../machines/host/kvm.ts';
import { HostError } from '../../util/errors.ts';
import { detectAccelerator } from './accelerator.ts';
import { storedMachines, type WantedMachines } from './kept-machines.ts';

/** @throws HostError if /dev/kvm cannot be opened, which the frozen cluster `name` needs */
export async function ensureKvmOpens(name: string): Promise<void> {
  const device = await kvmDevice();
  if (device !== 'usable') throw needsKvmError(name, kvmProblem(device));
}

/**
 * Keeps a cluster that was frozen with KVM from being replaced by an emulated one, only because KVM does not
 * work at the moment.
 * @throws HostError if that would happen
 */
export async function ensureKvmIsNotLost(
  { home, time }: WantedMachines,
  name: string,
  signal: AbortSignal,
): Promise<void> {
  const state = join(home, name);
  const machines = await storedMachines(state);
  const isFrozenWithKvm = machines?.accelerator.name === 'kvm' && existsSync(join(state, 'snapshots'));
  if (!isFrozenWithKvm || kvmChoice() === 'off') return;
  // Check this in virtual time too: a night chooses virtual time when it cannot open /dev/kvm.
  await ensureKvmOpens(name);
  if (time === 'virtual' || !existsSync(machines.kernel)) return;
  const { name: accelerator, why } = await detectAccelerator(machines.kernel, { again: true, signal });
  if (accelerator !== 'kvm')
    throw needsKvmError(name, {
      why,
      hint: 'if VirtualBox runs a machine, stop it; otherwise run lab doctor',
    });
}

function needsKvmError(name: string, { why, hint }: Warning): HostError {
  return new HostError(
    `the frozen cluster ${name} needs KVM: ${why}`,
    `${hint}\nhint: to replace the cluster with an emulated one, set LAB_KVM=off`,
  );
}
