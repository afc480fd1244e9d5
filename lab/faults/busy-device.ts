import type { Fault, FaultTimeLimits } from '../fault.ts';
import { keepOpen } from './parts/keep-open.ts';

/**
 * A process keeps a file system's device open, as a backup or an LVM scan would. Unmounting works, but DRBD
 * cannot demote the device.
 */
export function busyDevice(mountPoint: string, limits?: FaultTimeLimits): Fault {
  const title = `busy device of ${mountPoint}`;
  return keepOpen({ name: 'busy-device', title }, mountPoint, 'SOURCE', limits);
}
