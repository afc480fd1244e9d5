import { parseMachines } from '../../real-cluster/targets.ts';
import type { Target } from '../../real-cluster/kinds/target.ts';
import type { VagrantProject } from '../../stack/vagrant-project.ts';
import { named } from '../../util/input/did-you-mean.ts';
import type { KnownMachine } from '../machines/known-machines.ts';

/** Returns the targets of lab.yaml. @throws UsageError for one that `lab measure` would not take */
export function targetsOf({ targets, file }: VagrantProject): Target[] {
  if (targets.length === 0) return [];
  return parseMachines(targets, [], { cwd: file, platform: process.platform }).targets;
}

/** Returns the machine on which a target is used; undefined for this host. */
export const machineOfTarget = ({ destination }: Pick<Target, 'destination'>): string | undefined =>
  destination?.split('@').at(-1);

/** By default, these are the machines that are not clients. If all are clients, all are servers too. */
export function serversOf(project: VagrantProject, machines: readonly KnownMachine[]): string[] {
  if (project.servers !== undefined) return project.servers;
  const names = machines.map(({ name }) => name);
  const clients = targetsOf(project).map(machineOfTarget);
  const others = names.filter((name) => !clients.includes(name));
  return others.length > 0 ? others : names;
}

/** @throws UsageError if lab.yaml names a machine that the project does not have */
export function ensureMachinesExist(project: VagrantProject, machines: readonly KnownMachine[]): void {
  const { servers = [], healthy } = project;
  const clients = targetsOf(project).flatMap((target) => machineOfTarget(target) ?? []);
  const asked = typeof healthy === 'object' ? Object.keys(healthy) : [];
  for (const name of [...clients, ...servers, ...asked]) named('machine', name, machines, 'lab.yaml: ');
}
