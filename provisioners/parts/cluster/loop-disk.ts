import { dirname } from 'node:path/posix';
import type { PlanStep } from '../../../lab/stack/plans/plan.ts';
import type { Settings } from '../../../lab/stack.ts';
import { numberSetting } from '../../../lab/stack/settings.ts';
import { file, run, enableAndStart } from '../guest/steps.ts';
import { common, servers } from './machines.ts';

export interface LoopDisk {
  device: string;
  image: string;
  sizeMib: number;
  /**
   * The name of a linear device-mapper device on top of the loop device. Faults make this device fail or
   * stall while it is in use.
   */
  mapperName?: string;
}

/** Returns DRBD's backing disk: a loop device of drbd.size MiB, with a device-mapper device on top. */
export function dataDisk(settings: Settings, image: string): LoopDisk {
  const sizeMib = numberSetting(settings, 'drbd.size');
  return { device: '/dev/loop0', image, sizeMib, mapperName: common.dataDisk };
}

/**
 * Creates the images, and attaches them now and at every boot.
 * @param before units that need the disks
 */
export function loopDiskSteps(
  disks: readonly LoopDisk[],
  before: readonly string[] = ['drbd.service', 'heartbeat.service'],
): PlanStep[] {
  return [
    createImagesStep(disks),
    file(servers, `/etc/systemd/system/${loopDiskService}`, loopDiskUnit(disks, before), {
      why: 'After a reboot, the disks must be attached before the cluster starts.',
    }),
    run(servers, 'Attach the loop devices, now and at every boot', enableAndStart(loopDiskService)),
  ];
}

export const loopDiskService = 'lab-loop-disks.service';

export function createImagesStep(disks: readonly LoopDisk[]): PlanStep {
  const commands = [
    `mkdir -p ${[...new Set(disks.map(({ image }) => dirname(image)))].join(' ')}`,
    ...disks.map(({ image, sizeMib }) => `truncate -s ${sizeMib}M ${image}`),
  ];
  return run(servers, 'Create the disk images', commands, {
    why: 'They are sparse files that read as zeroes, so the disks of both servers are equal from the start.',
  });
}

/**
 * Returns the path to use for I/O: the device-mapper device if the disk has one, otherwise the loop device.
 */
export function usedDevice({ device, mapperName }: Pick<LoopDisk, 'device' | 'mapperName'>): string {
  return mapperName === undefined ? device : `/dev/mapper/${mapperName}`;
}

/** systemd unit that attaches the images at every boot, before whatever uses them. */
export function loopDiskUnit(disks: readonly LoopDisk[], before: readonly string[]): string {
  const mapperNames = disks.flatMap(({ mapperName }) => mapperName ?? []);
  return bootUnit(
    [
      'Description=Loop devices of the replicated storage',
      'After=local-fs.target',
      `Before=${before.join(' ')}`,
    ],
    [
      'ExecStartPre=/sbin/modprobe loop',
      ...(mapperNames.length > 0 ? ['ExecStartPre=/sbin/modprobe dm-mod'] : []),
      ...disks.map((disk) => `ExecStart=/sbin/losetup ${disk.device} ${disk.image}`),
      ...mapperCommands(disks).map((command) => `ExecStart=/sbin/${command}`),
      ...mapperNames.map((name) => `ExecStop=-/sbin/dmsetup remove ${name}`),
      ...disks.map((disk) => `ExecStop=-/sbin/losetup -d ${disk.device}`),
    ],
  );
}

/** Returns a systemd unit that runs commands once at every boot. */
export function bootUnit(head: readonly string[], commands: readonly string[]): string {
  const service = ['[Service]', 'Type=oneshot', 'RemainAfterExit=yes', ...commands];
  return ['[Unit]', ...head, '', ...service, '', '[Install]', 'WantedBy=multi-user.target', ''].join('\n');
}

/**
 * Returns the commands that create the device-mapper devices on top of the disks. Sizes are in sectors of 512
 * bytes.
 */
export function mapperCommands(disks: readonly LoopDisk[]): string[] {
  return disks.flatMap(({ mapperName, device, sizeMib }) =>
    mapperName === undefined
      ? []
      : [`dmsetup create ${mapperName} --table "0 ${sizeMib * 2048} linear ${device} 0"`],
  );
}
