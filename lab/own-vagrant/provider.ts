import type { Capability, Provider } from '../provider.ts';
import type { VagrantProject } from '../stack/vagrant-project.ts';
import { UsageError } from '../util/errors.ts';
import {
  commonHypervisor,
  createdMachines,
  definedMachines,
  type HypervisorName,
} from './machines/vagrant.ts';
import type { ProjectSpec } from '../run/cluster/spec.ts';
import type { ProviderChoice } from '../machines/host/candidates.ts';

const capabilities: ReadonlySet<Capability> = new Set([
  'power',
  'pause',
  'link',
  'snapshot',
  'network-rules',
]);

export const projectProvider = (name: Provider['name']): ProjectSpec['provider'] => ({ name, capabilities });

export async function providerOfProject(
  project: VagrantProject,
  asked: ProviderChoice | undefined,
  signal: AbortSignal,
): Promise<{ provider: ProjectSpec['provider']; choice: ProviderChoice }> {
  const choice = await hypervisorOf(project, asked, signal);
  return { provider: projectProvider(choice.name), choice };
}

/**
 * Returns the hypervisor of the existing machines, or else the one that the user has asked for, or else the
 * one that Vagrant chooses.
 * @throws UsageError if that is not VirtualBox or libvirt
 */
async function hypervisorOf(
  project: VagrantProject,
  asked: ProviderChoice | undefined,
  signal: AbortSignal,
): Promise<{ name: HypervisorName; why: string }> {
  const existing = (await createdMachines(project)).map(({ provider }) => provider);
  if (existing.length > 0) {
    const name = commonHypervisor(existing, project);
    if (asked === undefined || asked.name === name) return { name, why: 'the existing machines use it' };
    throw new UsageError(
      `the machines of ${project.file} exist in ${name}, so they cannot use ${asked.name} (${asked.why})`,
      `use --provider ${name}`,
    );
  }
  if (asked !== undefined) return { ...asked, name: commonHypervisor([asked.name], project) };
  const chosen = (await definedMachines(project, signal)).map(({ provider }) => provider);
  return { name: commonHypervisor(chosen, project), why: "Vagrant's choice" };
}
