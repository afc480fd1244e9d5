/** The device-mapper device on which faults act: under a DRBD device, or a shared disk. */
export const backingDisk = (minor: number): string => `lab-data${minor}`;

/** The file behind a device-mapper device. */
export const imageOf = (disk: string): string => `/var/lib/lab/${disk}.img`;

/** Returns the commands that make the nth disk of a machine, at each boot. */
export function diskCommands(name: string, mib: number, n: number): string[] {
  return [
    `mkdir -p /var/lib/lab; truncate -s ${mib}M ${imageOf(name)}`,
    `losetup /dev/loop${100 + n} ${imageOf(name)}`,
    `dmsetup create ${name} --table '0 ${mib * 2048} linear /dev/loop${100 + n} 0'`,
  ];
}
