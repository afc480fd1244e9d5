import type { PlanStep } from '../../../lab/stack/plans/plan.ts';
import { file, run, enableAndStart } from '../guest/steps.ts';
import { bootUnit } from './loop-disk.ts';

export interface Volume {
  physicalVolume: string;
  group: string;
  name: string;
  /** The unit that makes the physical volume appear. */
  after: string;
  /** Units that need the volume. */
  before: readonly string[];
}

/** The offset of the first extent on the physical volume, which is created with this --dataalignment. */
export const firstExtentMib = 1;

export function volumePath({ group, name }: Pick<Volume, 'group' | 'name'>): string {
  return `/dev/${group}/${name}`;
}

/**
 * Returns the steps that create a logical volume. It is the first in its group, so its data begins at
 * `firstExtentMib` on the physical volume. Some extents stay free for snapshots.
 */
export function volumeSteps(nodes: readonly string[], volume: Volume, sizeMib: number): PlanStep[] {
  const { physicalVolume, group, name, after, before } = volume;
  const unit = 'lab-volume-group.service';
  const unitText = bootUnit(
    [
      `Description=Volume group ${group}`,
      `Requires=${after}`,
      `After=${after}`,
      `Before=${before.join(' ')}`,
    ],
    [
      `ExecStart=/sbin/vgchange --quiet --activate y ${group}`,
      `ExecStop=-/sbin/vgchange --quiet --activate n ${group}`,
    ],
  );
  return [
    file(nodes, '/etc/lvm/lvm.conf', lvmConf(physicalVolume), {
      why: 'LVM must scan only its physical volume, so that it never opens a DRBD device, and must not activate volumes itself.',
    }),
    run(
      nodes,
      `Create the volume group ${group} and ${volumePath(volume)}`,
      [
        `pvcreate -q --dataalignment ${firstExtentMib}m ${physicalVolume}`,
        `vgcreate -q --physicalextentsize 1m ${group} ${physicalVolume}`,
        `lvcreate -q --yes --wipesignatures n --zero n --size ${sizeMib}m --name ${name} ${group}`,
      ],
      {
        why: 'The disk is new, so lvcreate need not wipe or zero it.',
      },
    ),
    file(nodes, `/etc/systemd/system/${unit}`, unitText, {
      why: 'After a reboot, the volume must be active before DRBD starts.',
    }),
    run(nodes, 'Activate it at every boot', enableAndStart(unit)),
  ];
}

export function lvmConf(physicalVolume: string): string {
  return `devices {
\tglobal_filter = [ "a|^${physicalVolume}$|", "r|.*|" ]
}
global {
\tevent_activation = 0
}
`;
}
