import type { Disk, Topology } from '../../machines/topology.ts';
import type { Plan, PlanStep } from '../../stack/plans/plan.ts';
import { UsageError } from '../../util/errors.ts';
import { rubyString } from '../ruby.ts';

/** A file on each server that the plan attaches as a loop device. */
export interface LoopDisk {
  /** The name of the loop device, e.g. `loop0`. */
  device: string;
  file: string;
  sizeMib: number;
}

/** Returns the disks whose files this step creates. */
export function loopDisksOf(step: PlanStep): LoopDisk[] {
  if (step.kind !== 'run') return [];
  return [...step.commands.join('\n').matchAll(/^truncate -s (\d+)M (\/[\w./-]+)$/gm)].map(
    ([, size, file = ''], i) => ({ device: `loop${i}`, file, sizeMib: Number(size) }),
  );
}

export function diskCreationStep({ sections }: Plan): PlanStep | undefined {
  return sections.flatMap(({ steps }) => steps).find((step) => loopDisksOf(step).length > 0);
}

export function diskDefinitions(disks: readonly LoopDisk[]): string[] {
  if (disks.length === 0) return [];
  return [
    '# The disks of DRBD on each server: sparse files behind loop devices.',
    ...disks.map(
      ({ device, file, sizeMib }) => `cluster.loop_disk "${device}", ${rubyString(file)}, mib: ${sizeMib}`,
    ),
    '',
  ];
}

/**
 * Replaces the disks' paths and sizes in a script with {{placeholders}}, which the lines from
 * `diskDefinitions` fill in.
 */
export function withDiskPlaceholders(script: string, disks: readonly LoopDisk[]): string {
  return disks.reduce(
    (text, { device, file, sizeMib }) =>
      text
        .replaceAll(
          `truncate -s ${sizeMib}M ${file}\n`,
          `truncate -s {{${device}.mib}}M {{${device}.file}}\n`,
        )
        .replaceAll(`/dev/${device} ${file}\n`, `/dev/${device} {{${device}.file}}\n`)
        .replaceAll(
          `0 ${sizeMib * 2048} linear /dev/${device} `,
          `0 {{${device}.sectors}} linear /dev/${device} `,
        ),
    script,
  );
}

const smallestDiskMib = 8;

/**
 * Gives the servers a disk for each loop device of the plan, and changes the plan to use it. Device names
 * differ between hypervisors, so a udev rule recognises each disk by its size and gives it a fixed name.
 * @throws UsageError if the plan has no such loop devices
 */
export function withRealDisks(plan: Plan, topology: Topology): { plan: Plan; topology: Topology } {
  const creation = diskCreationStep(plan);
  if (creation === undefined || plan.edition === 'period')
    throw new UsageError(
      `the ${plan.edition} edition of ${plan.stack} has no loop devices that --disk could replace`,
      'leave out --disk',
    );
  const disks: Disk[] = [];
  for (const loopDisk of loopDisksOf(creation)) {
    let sizeMib = Math.max(loopDisk.sizeMib, smallestDiskMib);
    while (disks.some((other) => other.sizeMib === sizeMib)) sizeMib++; // The udev rule needs a unique size.
    disks.push({ name: `disk${disks.length}`, sizeMib });
  }
  const sections = plan.sections.map((section) => ({
    ...section,
    steps: section.steps.flatMap((step) =>
      step === creation ? udevSteps(step, disks) : [replaceLoopDevices(step)],
    ),
  }));
  const nodes = topology.nodes.map((node) =>
    creation.nodes.includes(node.name) ? { ...node, disks } : node,
  );
  return { plan: { ...plan, sections }, topology: { ...topology, nodes } };
}

function udevSteps({ nodes }: PlanStep, disks: readonly Disk[]): PlanStep[] {
  const path = '/etc/udev/rules.d/90-cluster-disks.rules';
  const rule = ({ name, sizeMib }: Disk): string =>
    `KERNEL=="[sv]d?", ATTR{size}=="${sizeMib * 2048}", SYMLINK+="cluster-${name}"\n`;
  const commands = ['udevadm control --reload', 'udevadm trigger --subsystem-match=block'];
  return [
    { kind: 'file', title: `Write ${path}`, nodes, path, mode: 0o644, content: disks.map(rule).join('') },
    { kind: 'run', title: 'Name the disks', nodes, commands, timeoutMs: 60_000 },
  ];
}

function replaceLoopDevices(step: PlanStep): PlanStep {
  const rewrite = (text: string): string =>
    text
      .replace(/^Exec\w+=-?\/sbin\/(?:modprobe loop|losetup -d .*)\n/gm, '')
      .replace(/\/sbin\/losetup (\S+) .*/g, '/bin/udevadm wait --timeout=120 $1')
      .replace('Description=Loop devices', 'Description=Disks')
      .replace(/\/dev\/loop(?=\d)/g, '/dev/cluster-disk');
  if (step.kind === 'file') return { ...step, content: rewrite(step.content) };
  return step.kind === 'run' ? { ...step, commands: step.commands.map(rewrite) } : step;
}
