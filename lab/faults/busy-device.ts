import type { Fault } from '../fault.ts';
import type { FaultBounds } from './parts/bounds.ts';
import { keepOpen } from './parts/keep-open.ts';

/** The device of a file system stays open, as under a backup or a scan of LVM. It can be unmounted, but DRBD cannot demote it. */
export function busyDevice(mountPoint: string, bounds?: FaultBounds): Fault {
  const title = `busy device of ${mountPoint}`;
  return keepOpen({ name: 'busy-device', title }, mountPoint, 'SOURCE', bounds);
}
