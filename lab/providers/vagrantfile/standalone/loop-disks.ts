import type { Plan, PlanStep } from '../../../stack/plans/plan.ts';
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

/** Replaces the disks' paths and sizes in a script with {{placeholders}}, which the lines from `diskDefinitions` fill in. */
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
