import { addressesOf, type Topology } from '../../lab/machines/topology.ts';
import type { Plan } from '../../lab/stack/plans/plan.ts';
import { run } from '../parts/guest/steps.ts';

/** The parts of a plan that a stack writes itself. */
export type PlanContent = Pick<Plan, 'title' | 'introduction' | 'sections'>;

/** Turns a stack's `PlanContent` into a full plan by adding the stack's name, edition, settings and nodes. */
export function completePlan(
  { title, introduction, sections }: PlanContent,
  machines: Topology,
  { stack, edition, settings }: Pick<Plan, 'stack' | 'edition' | 'settings'>,
): Plan {
  const nodes = machines.nodes.map((node) => ({
    name: node.name,
    role: node.role,
    addresses: addressesOf(node).map(({ address }) => address),
  }));
  return { stack, edition, title, introduction, nodes, settings, sections, errata: [] };
}

/**
 * Adds a step that preallocates the disk images and logs, so that they can be written when the root file
 * system is full. An image stays sparse if allocating it would leave less than 256 MiB free.
 */
export function withReservedSpace(plan: Plan, logFilesToSave: readonly string[]): Plan {
  const logs = logFilesToSave.filter((path) => path.startsWith('/var/log/')).join(' ');
  const commands = [
    'for disk in $(losetup -nO BACK-FILE); do',
    `  bytes=$(stat -c %s $disk); [ $(($(stat -f -c '%a * %S' $disk) - bytes >> 20)) -lt 256 ] || fallocate -l $bytes $disk`,
    'done',
    `for log in ${logs}; do [ ! -d \${log%/*} ] || { touch $log; fallocate --keep-size -l 16M $log; }; done`,
  ];
  const nodes = plan.nodes.map(({ name }) => name);
  const steps = [run(nodes, 'Reserve space for the disks and the logs', commands, { forMeasuring: true })];
  return { ...plan, sections: [...plan.sections, { title: 'In case the root file system fills up', steps }] };
}
