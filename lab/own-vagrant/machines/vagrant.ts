// Runs the user's Vagrantfile. Nothing else in lab does.
import { readdir } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { libvirtHypervisor } from '../../providers/libvirt/hypervisor.ts';
import { vagrant, type VagrantMessage } from '../../providers/vagrant/command.ts';
import type { Hypervisor, MachineId } from '../../providers/vagrant/hypervisor.ts';
import { pauseLimitIn } from '../../providers/virtualbox/pause-limit.ts';
import { installedHypervisor } from '../../providers/virtualbox.ts';
import type { VagrantProject } from '../../stack/vagrant-project.ts';
import { HostError, UsageError } from '../../util/errors.ts';
import { readOrEmpty } from '../../util/files/files.ts';
import { silent, type Progress } from '../../util/progress.ts';
import { shellQuote } from '../../util/programs/shell-quote.ts';
import { listed } from '../../util/text/counted.ts';

type Project = Pick<VagrantProject, 'file'>;
export type HypervisorName = Hypervisor['name'];

const hypervisorNames = ['virtualbox', 'libvirt'] as const;
/** `vagrant up` may download a box, and run a long playbook. */
const timeoutMs = 2 * 3_600_000;

export function hypervisorNamed(name: HypervisorName): Hypervisor {
  return name === 'libvirt' ? libvirtHypervisor() : installedHypervisor(pauseLimitIn(process.env));
}

/** @throws HostError with Vagrant's reason */
export async function runVagrant(
  { file }: Project,
  args: readonly string[],
  { progress = silent, signal }: { progress?: Progress; signal?: AbortSignal | undefined },
): Promise<VagrantMessage[]> {
  const cwd = dirname(file);
  // If OSTYPE names MSYS or Cygwin, Vagrant prints paths in their style, which Node.js cannot open.
  const env = { VAGRANT_VAGRANTFILE: basename(file), OSTYPE: '' };
  try {
    return await vagrant(args, { cwd, env, progress, signal, timeoutMs });
  } catch (error) {
    if (!(error instanceof HostError) || error.message.endsWith('is not installed')) throw error;
    const hint = `make 'vagrant ${args[0] ?? ''}' work in ${shellQuote(cwd)}; lab has destroyed no machine`;
    throw new HostError(error.message, hint, error);
  }
}

/** Without it, Vagrant destroys a new machine if it fails or is interrupted. */
export const keepMachinesOption = '--no-destroy-on-error';

export const upArguments = (...more: string[]): string[] => ['up', keepMachinesOption, ...more];

export interface DefinedMachine {
  name: string;
  provider: string;
  isRunning: boolean;
}

export async function definedMachines(project: Project, signal: AbortSignal): Promise<DefinedMachine[]> {
  const messages = await runVagrant(project, ['status'], { signal });
  const valueOf = (name: string, type: string): string =>
    messages.find((each) => each.target === name && each.type === type)?.data[0] ?? '';
  return messages
    .filter(({ type }) => type === 'provider-name')
    .map(({ target: name, data: [provider = ''] }) => ({
      name,
      provider,
      isRunning: valueOf(name, 'state') === 'running',
    }));
}

/** @throws UsageError unless it is the same one for all machines, and one whose snapshots lab can use */
export function commonHypervisor(providers: readonly string[], { file }: Project): HypervisorName {
  const distinct = [...new Set(providers)];
  const name = hypervisorNames.find((each) => each === distinct[0]);
  if (name !== undefined && distinct.length === 1) return name;
  throw new UsageError(
    `${file} would run on ${listed(distinct)}, but lab can only undo its faults with the snapshots of VirtualBox or of libvirt`,
    'use --provider virtualbox or --provider libvirt for all machines; for others, see docs/guides/real-cluster.md',
  );
}

/** Returns the folder in which Vagrant keeps what it knows of each machine. */
function machinesFolder({ file }: Project): string {
  return resolve(dirname(file), process.env['VAGRANT_DOTFILE_PATH'] ?? '.vagrant', 'machines');
}

export function machineFile(project: Project, machine: string, provider: string, file: string): string {
  return join(machinesFolder(project), machine, provider, file);
}

export type CreatedMachine = MachineId & { provider: string };

/** Returns the machines that Vagrant has created, without running the Vagrantfile. */
export async function createdMachines(project: Project): Promise<CreatedMachine[]> {
  const paths = await readdir(machinesFolder(project), { recursive: true }).catch(() => []);
  return paths.toSorted().flatMap((path) => {
    const [name = '', provider = '', file] = path.split(/[/\\]/);
    if (file !== 'id') return [];
    const id = readOrEmpty(machineFile(project, name, provider, file)).trim();
    return { id, provider, node: { name, role: 'server', memoryMib: 0, cpus: 1, nics: [] } };
  });
}
