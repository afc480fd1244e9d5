import { join } from 'node:path';
import { processorId } from '../../machines/host/processor.ts';
import type { LabRequest, LabTime } from '../../provider.ts';
import { replaceFile } from '../../util/files/files.ts';
import { kvmChoice } from '../../machines/host/kvm.ts';
import { timeKindOf, type Accelerator } from './arguments.ts';
import { Machines } from './place.ts';
import { qemuVersion, savedStateVersion } from '../../machines/host/qemu-versions.ts';
import { withWanted, type VirtualHardware } from './virtual-time/hardware.ts';
import { readJson } from '../../util/input/strict-schema.ts';

/**
 * Where the machines of labs are kept, and the settings that they must have. An undefined setting accepts any
 * value.
 */
export interface WantedMachines {
  /** The folder that holds the labs' state folders. */
  home: string;
  time?: LabTime | undefined;
  /** Only in virtual time. */
  virtualTime?: VirtualHardware | undefined;
}

/**
 * Returns the format id that is stored with each lab. A machine state that was saved in a different format
 * cannot be loaded.
 */
export async function savedStateFormat({ name }: { name: 'kvm' | 'tcg' }): Promise<string> {
  // With KVM, the saved state depends on the host's CPU.
  const processor = name === 'kvm' ? `, processor ${processorId()}` : '';
  return `${savedStateVersion} on QEMU ${(await qemuVersion()).number}${processor}`;
}

function machinesFile(stateFolder: string): string {
  return join(stateFolder, 'machines.json');
}

export async function writeMachines(stateFolder: string, machines: Machines): Promise<void> {
  await replaceFile(machinesFile(stateFolder), JSON.stringify(machines), { mode: 0o600 });
}

export async function storedMachines(stateFolder: string): Promise<Machines | undefined> {
  return await readJson(machinesFile(stateFolder), Machines);
}

/**
 * Returns false if LAB_KVM asks for other machines than these. Virtual time, if it was asked for, always
 * emulates them.
 */
export function suitsKvmChoice(
  { name }: Pick<Accelerator, 'name'>,
  time: LabTime | undefined,
  choice = kvmChoice(),
): boolean {
  if (choice === undefined || time === 'virtual') return true;
  return (name === 'kvm') === (choice === 'on');
}

/**
 * Reads a lab's machines.json. Returns undefined if it is missing or unreadable, or does not match the wanted
 * settings.
 * @param restores true if QEMU will be restarted from a snapshot. Only then may the wanted `flushMs` differ
 *   from the stored one.
 */
export async function readMachines(
  { home, time, virtualTime }: WantedMachines,
  { name, topology }: Pick<LabRequest, 'name' | 'topology'>,
  { restores }: { restores: boolean },
): Promise<Machines | undefined> {
  const machines = await storedMachines(join(home, name));
  if (machines === undefined) return undefined;
  const { accelerator, hostKeys } = machines;
  if (topology.nodes.some((node) => hostKeys[node.name] === undefined)) return undefined;
  if (time !== undefined && time !== timeKindOf(accelerator)) return undefined;
  if (accelerator.gateVersion === undefined) return machines;
  const wanted = withWanted(accelerator, virtualTime);
  if (wanted.mips !== accelerator.mips) return undefined;
  if (wanted.flushMs !== accelerator.flushMs && !restores) return undefined;
  return { ...machines, accelerator: { ...accelerator, ...wanted } };
}
